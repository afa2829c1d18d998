/* coalmine.dev/weight-by: steps without a mesh, as shares of the pods. */
#include <string.h>

#include "adapters/manifest/annotations.h"
#include "adapters/manifest/pod_total.h"
#include "adapters/manifest/spelling.h"
#include "engine/pace.h"

static bool is_zero(const cJSON *amount)
{
    int64_t n;

    if (cJSON_IsString(amount))
        return strcmp(amount->valuestring, "0%") == 0;
    return json_as_int(amount, &n) && n == 0;
}

struct pod_total pod_total_of(const cJSON *deployment)
{
    const cJSON *spec = json_get(deployment, "spec");
    int64_t replicas = json_int(spec, "replicas", 0);

    return (struct pod_total){
        .replicas = replicas < 0 || replicas > INT32_MAX ? 0 : (int32_t)replicas,
        .no_surge = is_zero(json_at(spec, "strategy", "rollingUpdate", "maxSurge", NULL)),
        .recreates = strcmp(json_str_or(json_get(spec, "strategy"), "type", ""), "Recreate") == 0};
}

static bool can_split_pods(const struct annotation *a, const struct spec *s)
{
    const struct analysis_spec *an = &s->analysis;
    const char *field = an->match_count > 0        ? "match"
                        : an->mirror               ? "mirror"
                        : an->has_session_affinity ? "sessionAffinity"
                                                   : NULL;

    if (!s->provider_is_kubernetes)
        return annotation_wrong(a, "set spec.provider to kubernetes, or remove the annotation",
                                "provider %.60s splits requests, not pods", s->provider);
    if (s->lacks_replicas)
        return annotation_wrong(a, NULL, "only the pods of a Deployment can be split, not a %.60s",
                                s->target_kind_name);
    return !field || annotation_wrong(a, "remove it, or use a mesh or gateway",
                                      "a Service cannot do analysis.%s", field);
}

/* No Service can keep work from a pod, so neither side of a worker can stand by. */
static void check_worker(const struct annotation *a, const struct spec *s)
{
    int32_t last = 0;

    for (int32_t w = pace_next_weight(s, 0); w > 0; w = pace_next_weight(s, w))
        last = w;
    if (s->analysis.iterations > 0)
        annotation_wrong(a, "use stepWeights instead of iterations, or add spec.service",
                         "without spec.service every pod works, so there is no blue/green");
    else if (last == WEIGHT_TOTAL)
        annotation_wrong(a, "end the steps below 100: the promotion replaces the other pods",
                         "without spec.service every pod works, so no step can be 100");
}

void annotation_read_weight_by(const struct annotation *a, struct spec *s)
{
    static const char *const words[] = {"pods", "requests", NULL};
    const char *text = spelling_plain(a->reader->arena, a->text);

    if (text && spelling_is(text, words[1]))
        return;
    if (!text || !spelling_is(text, words[0])) {
        reader_unknown_word(a->reader, a->node, a->at, "unit of weights", words);
        return;
    }
    s->weight_by_pods = can_split_pods(a, s);
    s->is_worker = s->weight_by_pods && s->lacks_service;
    if (s->is_worker)
        check_worker(a, s);
}
