/*
 * tools/scenario/expect/pods_retry.h — repeats a run that has failed with simple pods, for which a
 * scenario of an earlier release was written. If the Deployment's pods change only messages, the
 * scenario still passes.
 */
#ifndef COALMINE_SCENARIO_PODS_RETRY_H
#define COALMINE_SCENARIO_PODS_RETRY_H

#include "tools/scenario/scenario.h"

/* What the Deployment's pods change in a run. */
enum pods_effect {
    PODS_CHANGE_MESSAGES, /* at most the texts, such as the numbers of pods */
    PODS_CHANGE_TIMES, /* the weights and outcomes are the same, and the end is within an interval
                        */
    PODS_CHANGE_RESULT,
};

struct pods_retry {
    struct record record;          /* of the run with simple pods */
    struct canary_result *results; /* likewise; in the arena */
    bool meets_expect;
    enum pods_effect effect;
};

/*
 * Simulate run->simple, which must not be NULL, and compare it with `record` and `results`, which
 * are those of `run`. Returns 0 or -ENOMEM. Call pods_retry_release() in any case.
 */
int pods_retry_run(struct arena *arena, const struct scenario_run *run, const struct record *record,
                   const struct canary_result *results, struct pods_retry *ret_retry);
void pods_retry_release(struct pods_retry *r);

/* Does a Canary have the same weights, outages and outcomes in both records, at whatever times? */
bool pods_have_same_steps(const struct record *a, const struct record *b, uint32_t canary);
/* Append a Canary's weights and outages in order, as in "10, 50, an outage, 0". */
void pods_say_steps(struct strbuf *out, const struct record *record, uint32_t canary);

/*
 * Do what scenario_judge() does, but drop the mismatches if the run passes with simple pods, and
 * only messages differ. Returns whether it has dropped any.
 */
bool pods_retry_judge(const struct scenario_run *run, const struct record *record,
                      const struct canary_result *results, struct mismatches *out);

#endif
