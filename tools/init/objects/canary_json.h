/* tools/init/objects/canary_json.h — find the parts of a Canary, and init's metrics among them. */
#ifndef COALMINE_INIT_CANARY_JSON_H
#define COALMINE_INIT_CANARY_JSON_H

#include "adapters/base/json.h"
#include "tools/init/objects/objects.h"

#define JUDGE_ANNOTATION "coalmine.dev/judge"
#define BUILT_IN "request-"

static inline cJSON *annotations_of(const cJSON *canary)
{
    return json_at(canary, "metadata", "annotations", NULL);
}

static inline cJSON *spec_of(const cJSON *canary)
{
    return json_get(canary, "spec");
}

static inline cJSON *analysis_of(const cJSON *canary)
{
    cJSON *analysis = json_get(spec_of(canary), "analysis");

    return analysis ? analysis : json_get(spec_of(canary), "canaryAnalysis");
}

static inline bool has_query(const cJSON *metric)
{
    return json_get(metric, "query") || json_get(metric, "templateRef");
}

cJSON *canary_json_metrics(const cJSON *canary);
/* The entry of a list with this name, or NULL. */
cJSON *canary_json_named(const cJSON *list, const char *name);
/*
 * Return the built-in metric `name`, or the query that `init` wrote in its place, or NULL. `name`
 * begins with BUILT_IN.
 */
cJSON *canary_json_metric(const cJSON *canary, const char *name);
/* Has `init --queries` written this Canary? */
bool canary_json_has_queries(const struct object *canary);

#endif
