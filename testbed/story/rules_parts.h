/*
 * testbed/story/rules_parts.h — what the three files that hold a life to its rules share:
 *
 *     rules_time.c    how long something has been so
 *     rules_write.c   what one write has changed
 *     rules_people.c  what people and metrics have said
 */
#ifndef COALMINE_STORY_RULES_PARTS_H
#define COALMINE_STORY_RULES_PARTS_H

#include "testbed/story/watch.h"

/* What requests take, and an operator that looks a moment later. */
#define SLACK_MS 10000
#define SAVE_MS 100       /* from reading the target to storing its revision */
#define TICK_MS 3000      /* a tick that has begun goes by what it has read */
#define UNREAD_MS 600000  /* the least time that metrics may be unread */
#define UPDATE_MS 600000  /* a rolling update has the deadline of its Deployment */
#define PATIENCE_MS 60000 /* for pods before users come back, for a write that was refused */

/* Report that a rule is broken, once in a life. */
void rule_broken(struct stage *s, enum story_rule rule, const struct watched *w, const char *text);

/* ---- what the Canary asks for: rules_spec.c ---- */

struct asked {
    ms_t interval_ms, deadline_ms;
    int64_t threshold;
    int64_t step;         /* 0 = it has no equal steps */
    int64_t weight_max;   /* the last step may overshoot maxWeight */
    unsigned checks;      /* at least, before a promotion */
    unsigned more_checks; /* that a long first step and a watch add */
    bool watches, at_once;
    const cJSON *metrics, *webhooks;
    bool skips;
};

const cJSON *annotations_of(const struct stage *s, const struct watched *w);
struct asked asked_by(const struct stage *s, const struct watched *w);
bool reading_is_bad(const struct story_reading *r, const cJSON *metric);
const char *asked_metric_name(const cJSON *metric);
bool is_only_observed(const struct stage *s, const struct watched *w, const cJSON *metric);
/* Does a metric that can be read say that this version fails? */
bool is_failing(const struct stage *s, const struct watched *w, const struct asked *a);
/* What the newest answer of the gates of this type is: open or not. */
bool has_gate(const struct stage *s, const struct asked *a, const char *type, bool open);

/* ---- what is so, and what has happened: rules_past.c ---- */

bool is_rest(const char *phase);
/* Users are on a version that is not the primary's. */
bool serves_new(const struct seen *seen);
/* Has a request been refused that users may depend on? */
bool met_refusal(const struct stage *s);
/* Restarts, and refusals that pass. Each may have taken a tick. Lasting ones excuse nothing. */
int64_t lost_ticks(const struct stage *s);
/* Can users not be moved just now? A frozen primary keeps nobody from going back. */
bool is_blocked(const struct stage *s);
/* Does the server refuse every change of the routes but that of their weights? */
bool only_weights_change(const struct stage *s);
bool has_happened(const struct stage *s, enum story_deed deed);
bool happened_between(const struct stage *s, enum story_deed deed, ms_t from_ms, ms_t to_ms);
/*
 * Did the operator restart before a tick could follow this deed? After a replaced manifest, its
 * notes are then lost. After foreign routes, it does not know who wrote them.
 */
bool restart_hid(const struct stage *s, const struct watched *w, enum story_deed deed);
/* Is it paused or suspended? */
bool is_halted(const struct stage *s, const struct watched *w);
/* Was a request refused without which no users come back? */
bool was_refused(const struct stage *s);
/* Can it be that no check is made? Then the clock of those without one ends the release. */
bool is_hindered(const struct stage *s);
/* Has nothing happened but releases, and what metrics say? */
bool is_plain(const struct stage *s);
/* Have pods fallen, or has somebody else moved users? Then steps and the watch may be skipped. */
bool is_disturbed(const struct stage *s);
bool is_analysing(const struct seen *seen);
const char *group_of(const struct stage *s, const struct watched *w);
/* Is `other` another member of the group of `w`? */
bool is_partner(const struct stage *s, const struct watched *w, const struct watched *other);
/* The place of this revision in w->checked; it gets one if it has none. */
size_t checked_index(struct watched *w, uint64_t revision);
/* The checks of the target, as it was seen last, count for this revision too. */
void checks_carry_over(struct watched *w, uint64_t revision);
ms_t longer_ms(ms_t a, ms_t b);

#endif
