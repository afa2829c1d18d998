/* tools/prove/policy.h — a Canary for the prover, and its stories as scenario files. */
#ifndef COALMINE_PROVE_POLICY_H
#define COALMINE_PROVE_POLICY_H

#include "adapters/base/json.h"
#include "sim/prove/against.h"
#include "sim/prove/delays.h"

/* All are borrowed. */
struct proved_canary {
    const cJSON *object;
    const struct spec *spec;
    const cJSON *templates; /* manifests_templates(), or NULL */
};

/* A copy with what decides its releases: no status, no `suspend`, no annotations of others. */
cJSON *policy_of_canary(const cJSON *object);

/* Append the names of what differs although the prover cannot see it, with commas between. */
void canaries_unseen_changes(const struct proved_canary *a, const struct proved_canary *b,
                             struct strbuf *out);
/* As prove_against(), but the claim never holds beside an unseen change. */
void canaries_compare(const struct proved_canary *new_canary,
                      const struct proved_canary *old_canary, const struct prove_options *options,
                      struct policy_verdict *ret_verdict);

/* A scenario that needs no other file, and expects the end that the story has. */
void story_as_scenario(struct strbuf *out, const struct proved_canary *canary, const char *title,
                       const struct prove_story *story);
/* One line: "1m 10%; 2m 20%; 3m a check fails". */
void story_in_short(struct strbuf *out, const struct spec *spec, const struct prove_story *story);
/* The words of a set of exceptions, with commas between. */
void strbuf_add_exceptions(struct strbuf *out, uint32_t exceptions);
cJSON *claim_exception_ids(const struct claim *c); /* a list */
void strbuf_add_time(struct strbuf *out, ms_t time_ms);

#endif
