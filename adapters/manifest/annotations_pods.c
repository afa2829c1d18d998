/* The annotations about pods: coalmine.dev/weight-by and coalmine.dev/replicas. */
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/pod_total.h"
#include "adapters/manifest/spelling.h"
#include "engine/num.h"
#include "engine/pace.h"

/* Parse maxSurge or maxUnavailable. A value that the API server would refuse gives the default. */
static struct pod_amount amount_of(const cJSON *value)
{
    const char *text = cJSON_IsString(value) ? value->valuestring : "";
    size_t len = strlen(text);
    bool is_percent = len > 1 && text[len - 1] == '%';
    int64_t n = -1;

    if (is_percent)
        (void)num_parse_int(text, len - 1, &n);
    else
        (void)json_as_int(value, &n);
    if (n < 0 || n > INT32_MAX)
        return (struct pod_amount){AMOUNT_DEFAULT, 0};
    return (struct pod_amount){is_percent ? AMOUNT_PERCENT : AMOUNT_PODS, (int32_t)n};
}

struct pod_total pod_total_of(const cJSON *deployment)
{
    const cJSON *spec = json_get(deployment, "spec"), *strategy = json_get(spec, "strategy");
    int64_t replicas = json_int(spec, "replicas", 0);
    int64_t min_ready_s = json_int(spec, "minReadySeconds", 0);
    struct pod_total pods = {
        .min_ready_s = min_ready_s < 0 || min_ready_s > INT32_MAX ? 0 : (int32_t)min_ready_s,
        .replicas = replicas < 0 || replicas > INT32_MAX ? 0 : (int32_t)replicas,
        .recreates = strcmp(json_str_or(strategy, "type", ""), "Recreate") == 0,
        .surge = amount_of(json_at(strategy, "rollingUpdate", "maxSurge", NULL)),
        .unavailable = amount_of(json_at(strategy, "rollingUpdate", "maxUnavailable", NULL))};

    pods.no_surge = pods.surge.unit != AMOUNT_DEFAULT && pods.surge.value == 0;
    return pods;
}

size_t service_nearby_settings(const struct node *spec, const struct node *annotations,
                               struct nearby_setting ret_all[NEARBY_SETTINGS_MAX])
{
    /* clang-format off */
    static const struct { bool is_annotation; const char *key, *values; } known[] = {
        {false, "trafficDistribution", NULL}, /* with any value */
        {false, "internalTrafficPolicy", "Local"},
        {true, "service.kubernetes.io/topology-mode", "Auto auto"},
        {true, "service.kubernetes.io/topology-aware-hints", "Auto auto"},
        {true, "networking.istio.io/traffic-distribution", "PreferClose PreferSameZone PreferSameNode"}};
    /* clang-format on */
    size_t count = 0;

    _Static_assert(sizeof known / sizeof *known == NEARBY_SETTINGS_MAX, "all may be set");
    for (size_t i = 0; i < NEARBY_SETTINGS_MAX; i++) {
        const struct member *m =
            node_member(known[i].is_annotation ? annotations : spec, known[i].key);
        const char *value = m ? node_text(m->value) : "";

        if (*value && (!known[i].values || part_is_listed(value, strlen(value), known[i].values)))
            ret_all[count++] = (struct nearby_setting){m, known[i].is_annotation};
    }
    return count;
}

bool service_prefers_nearby(const struct node *spec, const struct node *annotations)
{
    struct nearby_setting unused[NEARBY_SETTINGS_MAX];

    return service_nearby_settings(spec, annotations, unused) > 0;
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

/*
 * Report an error if a Canary without a Service uses blue/green or a step of 100. Both need one
 * version to be idle, and without a Service every running pod takes work.
 */
static void check_worker(const struct annotation *a, const struct spec *s)
{
    if (s->analysis.iterations > 0)
        annotation_wrong(a, "use stepWeights instead of iterations, or add spec.service",
                         "without spec.service every pod works, so there is no blue/green");
    else if (pace_last_weight(s) == WEIGHT_TOTAL)
        annotation_wrong(a, "end the steps below 100: the promotion replaces the other pods",
                         "without spec.service every pod works, so no step can be 100");
}

void annotation_read_weight_by(const struct annotation *a, struct spec *s)
{
    static const char *const words[] = {"pods", "requests", NULL};
    const char *text = spelling_plain(a->reader->arena, a->text);

    if (text && spelling_is(text, words[1])) {
        (void)annotation_needs_copy(a, s, "weights by requests");
        return;
    }
    if (!text || !spelling_is(text, words[0])) {
        reader_unknown_word(a->reader, a->node, a->at, "unit of weights", words);
        return;
    }
    if (s->in_place)
        return;
    s->weight_by_pods = can_split_pods(a, s);
    s->is_worker = s->weight_by_pods && s->lacks_service;
    if (s->is_worker)
        check_worker(a, s);
}

void annotation_read_replicas(const struct annotation *a, struct spec *s)
{
    const char *text = spelling_plain(a->reader->arena, a->text);
    int64_t pods = -1;

    if (text)
        (void)num_parse_int(text, strlen(text), &pods);
    if (pods < 0 || pods > INT32_MAX) {
        annotation_wrong(a, "write a whole number in quotes, such as \"4\"",
                         "'%.60s' is not a number of pods", a->text);
    } else if (s->lacks_replicas) {
        annotation_wrong(a, "remove the annotation", "only a Deployment has replicas, not a %.60s",
                         s->target_kind_name);
    } else if (s->in_place) {
        annotation_wrong(a, "remove the annotation, and set spec.replicas of the Deployment",
                         "in place, the Deployment decides the number of pods");
    } else if (s->has_autoscaler) {
        annotation_wrong(a, "remove the annotation, and set the autoscaler's minimum instead",
                         "spec.autoscalerRef already decides the number of pods");
    } else {
        s->declares_replicas = true;
        s->replicas = (int32_t)pods;
    }
}
