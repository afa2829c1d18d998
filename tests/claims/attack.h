/*
 * tests/claims/attack.h — the real operator against the claims of `coalmine prove`.
 *
 *   target.c   a Canary as a life can run it
 *   plot.c     what happens in a life, drawn from a seed and written as a life file
 *   judge*.c   each claim that holds, as a rule for such a life
 *   attack.c   the program
 */
#ifndef COALMINE_TEST_CLAIMS_ATTACK_H
#define COALMINE_TEST_CLAIMS_ATTACK_H

#include "adapters/manifest/canary.h"
#include "tools/prove/policy.h"
#include "sim/rng.h"
#include "testbed/story/story.h"

#define TARGET_NAME "shop"
#define PARTNER_NAME "partner"
/* A metric of this name gets a template with a count. A life answers it as the success rate. */
#define COUNTED_TEMPLATE "success-share"
#define MESH_PODS 2  /* of the Deployment */
#define SPLIT_PODS 5 /* the same with weight by pods */

static inline bool one_in(struct rng *rng, unsigned n)
{
    return rng_below(rng, n) == 0;
}

/* ---- target.c ---- */

struct target {
    struct arena *arena;
    cJSON *object;
    struct canary canary;
    bool no_surge;
};

/*
 * Take over the policy of `original` for the Deployment TARGET_NAME. With `vary`, webhooks get
 * other timeouts, and the Canary may get a judge, a group, reverts in Git or weight by pods.
 * False = `prove` would refuse it. Close it in any case.
 */
bool target_open(struct target *t, const cJSON *original, struct rng *vary);
/* The same policy with another provider, or with or without a surge of pods. As above. */
bool target_move(struct target *t, const struct target *from, struct rng *rng);
void target_close(struct target *t);
/* The documents that follow a life: the Canary, and all that it needs. */
struct plot;
void target_write(const struct target *t, const struct plot *plot, struct strbuf *out);

/* ---- plot.c ---- */

/* What is wrong with version v2. */
enum fault {
    FAULT_NONE,
    FAULT_BAD,      /* from fault_ms on; 0 = from the start */
    FAULT_FLICKERS, /* bad for a while */
    FAULT_STARVES,  /* too few requests, from fault_ms on */
    FAULT_UNREAD,   /* unreadable metrics, from fault_ms on */
    FAULT_BLINKS,   /* those two by turns */
    FAULT_WORSE,    /* within its bounds, but worse than the primary */
    FAULT_RECALLED, /* a rollback webhook says yes, from fault_ms on */
    FAULT_GATE,     /* one gate never opens */
    FAULT_QUIET,    /* healthy, but the last check waits for its requests, from fault_ms on */
    FAULT_LINGERS,  /* as quiet, and checks fail just before their waits end */
    FAULT_COUNT
};

struct plot {
    enum fault fault;
    ms_t deploy_ms, fault_ms, until_ms;
    const struct hook_spec *closed_gate, *rollback_hook;
    ms_t takes_ms[PROVE_CALLS_MAX]; /* each attempt of a webhook */
    ms_t hooks_ms;                  /* all of them together, with their retries */
    bool hooks_are_slow;
    bool v3_is_bad;
    bool partner_is_bad, partner_is_slower;
    bool has_rival; /* the partner is in no group, and both share one turn */
};

void plot_draw(const struct target *t, const struct proof *proof, struct rng *rng,
               struct plot *ret_plot, struct strbuf *out);

/* ---- judge.c ---- */

/* X(enumerator, the id of its claim) */
#define ATTACKED_CLAIMS(X)                                                                         \
    X(WEIGHT, "max-weight")                                                                        \
    X(GONE, "gone-within")                                                                         \
    X(PROMOTION, "promotion")                                                                      \
    X(DONE, "done-within")                                                                         \
    X(ENDS, "ends")                                                                                \
    X(UNJUDGED, "judged-or-ended")                                                                 \
    X(UNREAD, "unread")                                                                            \
    X(AT_ONCE, "at-once")                                                                          \
    X(LENGTHS, "step-lengths")                                                                     \
    X(MANUAL, "manual-steps")                                                                      \
    X(OBSERVED, "observe-only")                                                                    \
    X(WATCH, "watch")                                                                              \
    X(REVERT, "quick-revert")                                                                      \
    X(WINDOW, "window")                                                                            \
    X(GROUP, "group")                                                                              \
    X(TURNS, "turns")                                                                              \
    X(GIT, "git-revert")                                                                           \
    X(CLOCK, "clock-runs")                                                                         \
    X(CHECKED, "checked-steps")                                                                    \
    X(STEPS, "step-by-step")                                                                       \
    X(FORWARD, "only-forward")                                                                     \
    X(REPAIR, "revert-works")                                                                      \
    X(WAITS, "waits-end")                                                                          \
    X(FOLLOW, "users-follow-pods")                                                                 \
    X(PODS_FIRST, "pods-first")                                                                    \
    X(CAPACITY, "capacity-first")                                                                  \
    X(WAY_BACK, "way-back")                                                                        \
    X(SWITCH, "rollback-switch")                                                                   \
    X(GATE, "gate-kept")                                                                           \
    X(PAUSE, "pause-kept")                                                                         \
    X(COMMAND, "command-kept")                                                                     \
    X(REST, "rest")

enum attacked {
#define ATTACKED_ID(name, id) ATTACK_##name,
    ATTACKED_CLAIMS(ATTACKED_ID)
#undef ATTACKED_ID
        ATTACK_COUNT
};
extern const char *const attacked_ids[ATTACK_COUNT];

/* One life against the claims of a proof that have a ✓. */
struct trial {
    const struct proof *proof;
    bool tested[ATTACK_COUNT];         /* the life came to a point where the claim had to hold */
    char broken[ATTACK_COUNT][160];    /* how; "" = it was not */
    uint32_t excused_by[ATTACK_COUNT]; /* exceptions that had happened when it did not hold */
    ms_t lasted_ms;                    /* the longest release to which `ends` applied */
    bool has_compared;                 /* a judge that compares the sides has failed a check */
};
#define TRIALS_MAX 2

/* Play a life, and fill in the trials. 0 or -ENOMEM. */
int judge_life(struct swarm *from, const struct story *story, const struct spec *spec,
               const struct plot *plot, struct trial *trials, size_t count,
               struct story_result *ret_result);

#endif
