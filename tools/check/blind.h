/*
 * tools/check/blind.h — can any check of a Canary see that the new version answers wrongly?
 *
 * Restarts, memory and latency cannot, nor can a load test whose result nobody reads. Each answer
 * here is true only if it is certain.
 */
#ifndef COALMINE_CHECK_BLIND_H
#define COALMINE_CHECK_BLIND_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/spec.h"

#define CANARY_BLIND_TEXT                                                                          \
    "no check can see a wrong answer: a version that returns only errors passes them all"
#define CANARY_BLIND_HINT                                                                          \
    "add a success rate or a smoke test; coalmine init --prometheus URL finds the series"

/* `templates` are as manifests_templates() gives them, or NULL. */
bool canary_is_blind(const struct spec *spec, const cJSON *templates);
/* The same if the queries of its MetricTemplates all miss wrong answers. */
bool canary_is_blind_without_templates(const struct spec *spec);
/* Does somebody have to approve the start or a step? Later gates count as checks. */
bool canary_needs_approval(const struct spec *spec);
/* `query` is a template of PromQL. */
bool query_misses_wrong_answers(const char *query);

/*
 * A request whose caller has given up has no status from 500 to 599. Returns a sentence about that
 * if the built-in success rate is the only metric that decides, or else NULL.
 */
const char *canary_hung_requests(const struct spec *spec);

#endif
