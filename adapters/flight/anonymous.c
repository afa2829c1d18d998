/*
 * A Canary that can be shown to strangers. What is known to be a number or a word of Flagger's own
 * is kept; all else gets a name of ours, or goes.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/flight/scenario_of.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/defaults.h"
#include "adapters/manifest/judge_spec.h"
#include "adapters/metrics/queries/builtin.h"
#include "engine/duration.h"

#define OBSERVE_ONLY ANNOTATION_PREFIX "observe-only"
#define WARM_UP ANNOTATION_PREFIX "warm-up"

#define SOME_QUERY "vector(1)"
#define TEMPLATE_NAME "template-%u"

static const char *const kept_of_spec[] = {"progressDeadlineSeconds", "skipAnalysis",
                                           "revertOnDeletion", NULL};
static const char *const kept_of_analysis[] = {"interval",
                                               "threshold",
                                               "maxWeight",
                                               "stepWeight",
                                               "stepWeights",
                                               "mirror",
                                               "iterations",
                                               "mirrorWeight",
                                               "stepWeightPromotion",
                                               "primaryReadyThreshold",
                                               "canaryReadyThreshold",
                                               NULL};
static const char *const kept_of_metric[] = {"thresholdRange", "threshold", "interval", NULL};
static const char *const kept_of_hook[] = {"type",      "timeout",    "retries",
                                           "muteAlert", "disableTLS", NULL};

static void keep(cJSON *to, const cJSON *from, const char *const *names)
{
    for (; *names; names++)
        build_set(to, *names, build_copy(json_get(from, *names)));
}

static void keep_annotations(cJSON *to, const cJSON *from)
{
#define KEY_IF_ANONYMOUS(name, id, anonymous) (anonymous) ? ANNOTATION_PREFIX name : NULL,
    static const char *const keys[] = {POLICY_ANNOTATIONS(KEY_IF_ANONYMOUS)};

    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (keys[i])
            build_set(to, keys[i], build_copy(json_get(from, keys[i])));
    if (json_get(from, ANNOTATION_PREFIX "series"))
        build_set(to, ANNOTATION_PREFIX "series", build_str("requests_seconds_count"));
}

static bool is_builtin(const char *name)
{
    const struct metric_spec m = {.name = name};

    return metric_is_success_rate(&m) || metric_is_duration(&m) ||
           strcmp(name, METRIC_MEAN_DURATION) == 0 || strcmp(name, METRIC_REFUSAL_RATE) == 0;
}

const char *anonymous_metric(struct arena *arena, const struct metric_spec *m, uint32_t index)
{
    return is_builtin(m->name) ? m->name : arena_printf(arena, "metric-%u", index + 1);
}

const char *anonymous_hook(struct arena *arena, uint32_t index)
{
    return arena_printf(arena, "hook-%u", index + 1);
}

const char *anonymous_template(struct arena *arena, uint32_t index)
{
    return arena_printf(arena, TEMPLATE_NAME, index + 1);
}

/*
 * Copy the annotations of one metric's statistical test under its new name, with a dummy for each
 * query.
 */
static void keep_judge(cJSON *to, const cJSON *annotations, const char *name, const char *new_name)
{
    for (const cJSON *a = annotations ? annotations->child : NULL; a; a = a->next) {
        const char *of = strncmp(a->string, JUDGE_ANNOTATIONS, strlen(JUDGE_ANNOTATIONS)) == 0
                             ? strchr(a->string + strlen(JUDGE_ANNOTATIONS), '.')
                             : NULL;
        bool is_query = of != a->string + strlen(JUDGE_ANNOTATIONS);
        struct strbuf key = STRBUF_INIT;

        if (!of || strcmp(of + 1, name) != 0)
            continue;
        strbuf_add(&key, a->string, (size_t)(of + 1 - a->string));
        strbuf_adds(&key, new_name);
        build_set(to, strbuf_str(&key), is_query ? build_str(SOME_QUERY) : build_copy(a));
        strbuf_release(&key);
    }
}

static void add_to_list(cJSON *annotations, const char *key, const char *entry)
{
    const char *before = json_text(annotations, key);

    build_set(annotations, key, build_strf("%s%s%s", before, *before ? ", " : "", entry));
}

static cJSON *metrics(const cJSON *list, const struct analysis_spec *decoded,
                      const cJSON *annotations, cJSON *new_annotations)
{
    cJSON *out = build_list(NULL);
    int index = 0;

    for (const cJSON *m = list && cJSON_IsArray(list) ? list->child : NULL; m; m = m->next) {
        const char *name = json_text(m, "name");
        cJSON *metric = build_object(
            "name", is_builtin(name) ? build_str(name) : build_strf("metric-%d", index + 1), NULL);

        keep(metric, m, kept_of_metric);
        if (json_get(m, "templateRef"))
            build_set(metric, "templateRef",
                      build_object("name", build_strf(TEMPLATE_NAME, (unsigned)index + 1), NULL));
        else if (json_get(m, "query"))
            build_set(metric, "query", build_str(SOME_QUERY));
        keep_judge(new_annotations, annotations, name, json_text(metric, "name"));
        if ((uint32_t)index < decoded->metric_count && decoded->metrics[index].observe_only)
            add_to_list(new_annotations, OBSERVE_ONLY, json_text(metric, "name"));
        if ((uint32_t)index < decoded->metric_count && decoded->metrics[index].warms_up)
            add_to_list(new_annotations, WARM_UP, json_text(metric, "name"));
        build_append(out, metric);
        index++;
    }
    return out;
}

static cJSON *webhooks(const cJSON *list)
{
    cJSON *out = build_list(NULL);
    int index = 0;

    for (const cJSON *h = list && cJSON_IsArray(list) ? list->child : NULL; h; h = h->next) {
        cJSON *hook = build_object("name", build_strf("hook-%d", ++index), "url",
                                   build_str("http://hook.test/"), NULL);

        keep(hook, h, kept_of_hook);
        build_append(out, hook);
    }
    return out;
}

/* Build a dummy condition for each entry of analysis.match, because the real ones are private. */
static cJSON *match(const cJSON *list)
{
    cJSON *out = build_list(NULL);

    for (size_t i = 0; i < json_count(list); i++)
        build_append(out,
                     build_object("headers",
                                  build_object("x-canary",
                                               build_object("exact", build_str("yes"), NULL), NULL),
                                  NULL));
    return out;
}

cJSON *anonymous_canary(const cJSON *canary, const struct spec *decoded)
{
    const cJSON *spec = json_get(canary, "spec"), *was = json_get(spec, CANARY_ANALYSIS),
                *target = json_get(spec, "targetRef"), *scaler = json_get(spec, "autoscalerRef"),
                *annotations = json_at(canary, "metadata", "annotations", NULL);
    cJSON *policy = build_object(NULL), *analysis = build_object(NULL), *metadata,
          *out = build_object("provider", build_copy(json_get(spec, "provider")), "targetRef",
                              build_object("apiVersion", build_copy(json_get(target, "apiVersion")),
                                           "kind", build_copy(json_get(target, "kind")), "name",
                                           build_str("app"), NULL),
                              "service", build_object("port", build_int(80), NULL), NULL);

    keep_annotations(policy, annotations);
    if (decoded->warm_up_ms > 0)
        add_to_list(policy, WARM_UP, duration_text(decoded->warm_up_ms).text);
    keep(out, spec, kept_of_spec);
    if (scaler)
        build_set(out, "autoscalerRef",
                  build_object("apiVersion", build_copy(json_get(scaler, "apiVersion")), "kind",
                               build_copy(json_get(scaler, "kind")), "name", build_str("app"),
                               NULL));
    keep(analysis, was, kept_of_analysis);
    if (json_get(was, "metrics"))
        build_set(analysis, "metrics",
                  metrics(json_get(was, "metrics"), &decoded->analysis, annotations, policy));
    if (json_get(was, "webhooks"))
        build_set(analysis, "webhooks", webhooks(json_get(was, "webhooks")));
    if (json_count(json_get(was, "match")) > 0)
        build_set(analysis, "match", match(json_get(was, "match")));
    if (json_get(was, "sessionAffinity"))
        build_set(analysis, "sessionAffinity",
                  build_object("cookieName", build_str("app-cookie"), NULL));
    build_set(out, "analysis", analysis);
    metadata = build_object("name", build_str("app"), "namespace", build_str(ANONYMOUS_NS), NULL);
    if (policy->child)
        build_set(metadata, "annotations", policy);
    else
        json_free(policy);
    return build_object("apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"),
                        "metadata", metadata, "spec", out, NULL);
}
