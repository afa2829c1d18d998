/* tools/prove/policy.h — a Canary for the prover, and its stories as scenario files. */
#ifndef COALMINE_PROVE_POLICY_H
#define COALMINE_PROVE_POLICY_H

#include "adapters/base/json.h"
#include "sim/prove/against.h"
#include "sim/prove/delays.h"

/* A Canary as input for the prover. All members are borrowed. */
struct proved_canary {
    const cJSON *object;
    const struct spec *spec;
    const cJSON *templates; /* manifests_templates(), or NULL */
};

/*
 * Copy the parts of a Canary that decide its releases, without its status, `suspend` and other
 * tools' annotations. The caller frees the copy.
 */
cJSON *policy_of_canary(const cJSON *object);

/* Find the webhook of `spec` that has the name and type of `hook`, or return NULL. */
const struct hook_spec *hook_with_same_name(const struct spec *spec, const struct hook_spec *hook);
/* Check whether a webhook has the load tester start a command, and does not wait for its result. */
bool hook_only_starts_command(const struct hook_spec *hook);

/* Check whether the bounds `is` allow a value that `was` do not. */
bool change_loosens(struct threshold_range was, struct threshold_range is);
/*
 * Find a new `rollout` test beside a judge with `disaster`, or return NULL. If the test fails, the
 * check ends before that judge sees its metric.
 */
const struct hook_spec *change_hides_disaster(const struct spec *was, const struct spec *is);
/* Find the first weight of `is` at which its pods get more traffic than those of `was`, or 0. */
int32_t change_enlarges_step(const struct spec *was, const struct spec *is);

/*
 * Append the names of the settings that differ between the new Canary `a` and the old one `b`, and
 * that the prover cannot see, separated by commas. After five names, the rest are only counted.
 * `allows_later_timeout` omits a stricter bound that can only delay a rollback.
 */
void canaries_unseen_changes(const struct proved_canary *a, const struct proved_canary *b,
                             const struct prove_options *options, struct strbuf *out);
/*
 * Try to prove that the new Canary exposes no more traffic to a bad version than the old one. The
 * claim is never reported as true if they differ in something that the prover cannot see.
 */
void canaries_compare(const struct proved_canary *new_canary,
                      const struct proved_canary *old_canary, const struct prove_options *options,
                      struct policy_verdict *ret_verdict);

/* Write a counterexample as a scenario that needs no other file and expects the same ending. */
void story_as_scenario(struct strbuf *out, const struct proved_canary *canary, const char *title,
                       const struct prove_story *story);
/* Check whether the counterexample in `scenario` reaches `percent` of the traffic in a replay. */
bool story_reaches(const char *scenario, int32_t percent);
/* Summarise a counterexample in one line: "0s deploy; 1m 10%; 2m a check fails at 10%". */
void story_in_short(struct strbuf *out, const struct spec *spec, const struct prove_story *story);
/*
 * Describe the cases that a proof does not cover, separated by commas. `exceptions` has one bit for
 * each case.
 */
void strbuf_add_exceptions(struct strbuf *out, uint32_t exceptions);
cJSON *claim_exception_ids(const struct claim *c); /* a list */
void strbuf_add_time(struct strbuf *out, ms_t time_ms);

#endif
