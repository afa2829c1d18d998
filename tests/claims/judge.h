/* tests/claims/judge.h — what the files that judge a life share. */
#ifndef COALMINE_TEST_CLAIMS_JUDGE_H
#define COALMINE_TEST_CLAIMS_JUDGE_H

#include "tests/claims/attack.h"

#define SLACK_MS 2000 /* for the API calls of the ticks */
#define NOT_YET MS_NEVER

/* What is known of the release of one version. */
struct release {
    ms_t fails_from_ms; /* from then on every check of it fails */
    ms_t started_ms;    /* its analysis */
    ms_t step_ms;       /* since when it has had its weight */
    int32_t failed;     /* checks */
    bool is_first;      /* v2 */
    bool must_be_quick; /* a quick revert */
    bool was_copied;
    bool is_late; /* its promotion has missed the deadline, and may go on */
    bool met_closed_gate, is_at_closed_gate;
    bool has_failed, asked_git; /* a check, before its rollback; for a revert */
};

/* How a Canary stands, and since when its status has been the same. */
struct standing_still {
    char phase[24];
    int weight;
    uint64_t status;
    ms_t since_ms;
};

struct judge {
    const struct spec *spec;
    const struct plot *plot;
    const struct claim *claims[ATTACK_COUNT]; /* those with a ✓ */
    struct trial *trial;
    ms_t now_ms;
    uint32_t happened; /* a bit for each enum claim_exception */
    int share, weight; /* they differ with weight by pods */
    bool under_way, analysing;
    ms_t succeeded_ms, partner_failed_ms;
    struct release release, pushed;
    bool push_is_unseen;
    struct timer {
        ms_t since_ms, limit_ms;
    } timers[ATTACK_COUNT];
    /* for judge_rules.c */
    struct standing_still own, rival;
    ms_t unexplained_ms; /* since when it has stood still without naming a wait */
    bool paused, may_start, owes_repair;
    bool limits_new_pods; /* the life keeps pods of the new version from getting ready */
};

/* The claim is broken unless `holds`, or unless one of its exceptions has happened. */
void judge_hold(struct judge *j, enum attacked claim, bool holds, const char *what, int64_t seen);
int64_t judge_value(const struct judge *j, enum attacked claim);
/* The claim is broken if its timer is not stopped within the limit. One that runs keeps its start.
 */
void judge_start(struct judge *j, enum attacked claim, ms_t since_ms, ms_t limit_ms);
void judge_stop(struct judge *j, enum attacked claim);
/* How long users may wait for the primary's pods on their way back. */
ms_t judge_pods_wait(const struct judge *j);
/* The weight of the step that gives the canary this share. */
int judge_weight(const struct spec *spec, int share);
bool text_begins(const char *text, const char *start);
bool text_tells_promotion(const char *text);
bool phase_is_under_way(const char *phase);

/* judge_rules.c: the rules of the engine, reverts in Git, and turns. They see a moment first. */
void rules_see(struct judge *j, const struct story_moment *m);
void rules_see_rival(struct judge *j, const struct story_moment *m);
void rules_see_end(struct judge *j);

#endif
