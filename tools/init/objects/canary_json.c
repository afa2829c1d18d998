#include "tools/init/objects/canary_json.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

cJSON *canary_json_metrics(const cJSON *canary)
{
    cJSON *metrics = json_get(analysis_of(canary), "metrics");

    return cJSON_IsArray(metrics) ? metrics : NULL;
}

cJSON *canary_json_named(const cJSON *list, const char *name)
{
    cJSON *item;

    cJSON_ArrayForEach(item, list)
    {
        if (text_is(json_str(item, "name"), name))
            return item;
    }
    return NULL;
}

/*
 * Did `init` write this metric's query? People use the same names for their queries, but `init` has
 * its own way to count requests.
 */
static bool is_query_of_init(const cJSON *canary, const cJSON *metric)
{
    static const char *const counts[] = {"last_over_time(", "histogram_count(", NULL};
    const char *template = json_str(json_get(metric, "templateRef"), "name");
    const char *target = json_text(json_get(spec_of(canary), "targetRef"), "name");
    char key[64];

    (void)snprintf(key, sizeof key, JUDGE_ANNOTATION "-requests.%s", json_text(metric, "name"));
    return contains_one_of(json_text(annotations_of(canary), key), counts) &&
           (!template || starts_with(template, target));
}

cJSON *canary_json_metric(const cJSON *canary, const char *name)
{
    cJSON *built_in = canary_json_named(canary_json_metrics(canary), name);
    cJSON *query = canary_json_named(canary_json_metrics(canary), name + strlen(BUILT_IN));

    if (built_in && !has_query(built_in))
        return built_in;
    return is_query_of_init(canary, query) ? query : NULL;
}

bool canary_json_has_queries(const struct object *canary)
{
    cJSON *json = node_to_json(canary->root);
    const bool has = has_query(canary_json_metric(json, BUILT_IN "success-rate"));

    json_free(json);
    return has;
}
