#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/check/check.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/judge_spec.h"
#include "adapters/yaml/yaml_out.h"
#include "tests/claims/attack.h"

static cJSON *reference(const char *version, const char *kind, const char *name)
{
    return build_object("apiVersion", build_str(version), "kind", build_str(kind), "name",
                        build_str(name), NULL);
}

static bool is_built_in(const char *name)
{
    const struct metric_spec m = {.name = name};

    return metric_is_success_rate(&m) || metric_is_duration(&m);
}

/* A life tells metrics apart by their templates, and webhooks by their URLs. */
static void adapt_checks(cJSON *analysis, struct rng *vary)
{
    static const char *const timeouts[] = {"5s", "25s", "90s", "4m"};
    cJSON *entry;
    int n = 0;

    json_remove(analysis, "alerts");
    cJSON_ArrayForEach(entry, json_get(analysis, "metrics"))
    {
        for (char *c = cJSON_GetStringValue(json_get(entry, "name")); c && *c; c++)
            *c = *c == '_' || *c == ' ' ? '-' : *c; /* its template has the same name */
        json_remove(entry, "query");
        json_remove(entry, "templateRef");
        json_remove(entry, "templateVariables");
        if (!is_built_in(json_text(entry, "name")))
            build_set(entry, "templateRef",
                      build_object("name", build_copy(json_get(entry, "name")), NULL));
    }
    cJSON_ArrayForEach(entry, json_get(analysis, "webhooks"))
    {
        build_set(entry, "url", build_strf("http://hooks.test/%d", n++));
        if (vary && !one_in(vary, 4))
            build_set(entry, "timeout", build_str(timeouts[rng_below(vary, 4)]));
        if (vary && one_in(vary, 4))
            build_set(entry, "retries", build_int(1 + (int64_t)rng_below(vary, 2)));
    }
}

/* A life has no Git host, no other namespace, and no series for a judge's samples or queries. */
static bool can_live_with(const cJSON *annotation)
{
    const char *key = annotation->string, *value = cJSON_GetStringValue(annotation);

    if (strncmp(key, JUDGE_ANNOTATIONS, strlen(JUDGE_ANNOTATIONS)) == 0)
        return value && !strstr(value, "mann-whitney") &&
               (strcmp(key, JUDGE_ANNOTATIONS ".request-success-rate") == 0 ||
                (key[strlen(JUDGE_ANNOTATIONS)] == '.' && !strstr(value, "anytime") &&
                 !strstr(value, "min-samples")));
    return is_policy_annotation(key) && !strstr(key, "/git-") && !strstr(key, "/group-");
}

static cJSON *canary_like(const cJSON *original, struct rng *vary)
{
    const cJSON *from = json_get(original, "spec");
    bool routed = strcmp(json_text(from, "provider"), "kubernetes") != 0;
    cJSON *annotations = build_object(NULL), *analysis = build_copy(json_get(from, "analysis"));

    for (const cJSON *a = build_members(json_at(original, "metadata", "annotations", NULL)); a;
         a = a->next)
        if (can_live_with(a))
            build_set(annotations, a->string, build_copy(a));
    if (vary && one_in(vary, 4))
        build_set(annotations, ANNOTATION_PREFIX "group", build_str("checkout"));
    if (vary && one_in(vary, 5) && json_count(json_get(analysis, "metrics")) > 0)
        build_set(annotations, JUDGE_ANNOTATIONS ".request-success-rate",
                  build_str("threshold min-samples=50"));
    adapt_checks(analysis, vary);
    return build_object(
        "apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"), "metadata",
        build_object("name", build_str(TARGET_NAME), "namespace", build_str(STORY_NS),
                     "annotations", annotations, NULL),
        "spec",
        build_object("provider", build_str(routed ? "istio" : "kubernetes"), "targetRef",
                     reference("apps/v1", "Deployment", TARGET_NAME), "autoscalerRef",
                     json_get(from, "autoscalerRef")
                         ? reference("autoscaling/v2", "HorizontalPodAutoscaler", TARGET_NAME)
                         : NULL,
                     "service", build_object("port", build_int(80), NULL), "skipAnalysis",
                     build_copy(json_get(from, "skipAnalysis")), "progressDeadlineSeconds",
                     build_copy(json_get(from, "progressDeadlineSeconds")), "analysis", analysis,
                     NULL),
        NULL);
}

static bool passes_check(const cJSON *object)
{
    struct check *c = check_new(&(struct check_options){.objects_only = true});
    struct strbuf text = STRBUF_INIT;
    bool passes;

    json_add_to(&text, object);
    passes = c && check_add(c, "-", strbuf_str(&text), text.len) == 0;
    if (passes)
        check_finish(c);
    for (size_t i = 0; passes && i < check_findings(c)->count; i++)
        passes = check_findings(c)->items[i].severity != SEVERITY_ERROR;
    strbuf_release(&text);
    check_free(c);
    return passes;
}

bool target_open(struct target *t, const cJSON *original, struct rng *vary)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct diags diags;
    bool ok;

    t->arena = arena_new(0);
    t->object = canary_like(original, vary);
    diags_init(&diags, t->arena);
    ok = passes_check(t->object) &&
         canary_read(t->arena, &diags, document_of_json(t->arena, "-", t->object), &options,
                     &t->canary) == 0;
    diags_release(&diags);
    return ok;
}

void target_close(struct target *t)
{
    json_free(t->object);
    arena_free(t->arena);
}

/* ---- the documents ---- */

static void write_canary(struct strbuf *out, const cJSON *canary)
{
    const char *name = json_text(json_get(canary, "metadata"), "name");

    strbuf_addf(out,
                "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\n"
                "spec:\n  replicas: 2\n  selector: {matchLabels: {app: %s}}\n"
                "  template: {metadata: {labels: {app: %s}}, "
                "spec: {containers: [{name: app, image: \"app:v1\"}]}}\n---\n",
                name, name, name);
    yaml_write(out, canary);
}

/* It has the same steps and the same watch, and one plain metric. */
static void write_partner(const struct target *t, bool slower, struct strbuf *out)
{
    static const char metrics[] = "[{\"name\":\"request-success-rate\",\"interval\":\"1m\","
                                  "\"thresholdRange\":{\"min\":99}}]";
    cJSON *partner = build_copy(t->object), *spec = json_get(partner, "spec");
    cJSON *analysis = json_get(spec, "analysis"), *annotations = build_object(NULL);

    build_set(annotations, ANNOTATION_PREFIX "group", build_str(t->canary.spec.group));
    build_set(partner, "metadata",
              build_object("name", build_str(PARTNER_NAME), "annotations", annotations, NULL));
    build_set(spec, "targetRef", reference("apps/v1", "Deployment", PARTNER_NAME));
    json_remove(spec, "autoscalerRef");
    json_remove(analysis, "webhooks");
    build_set(analysis, "metrics", json_parse(metrics, strlen(metrics), NULL));
    if (slower)
        build_set(analysis, "interval",
                  build_strf("%llds", (long long)(3 * t->canary.spec.analysis.interval_ms / 1000)));
    write_canary(out, partner);
    json_free(partner);
}

void target_write(const struct target *t, bool partner_is_slower, struct strbuf *out)
{
    const struct spec *s = &t->canary.spec;

    write_canary(out, t->object);
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) {
        const char *name = s->analysis.metrics[i].template_name;

        if (name)
            strbuf_addf(out,
                        "---\napiVersion: flagger.app/v1beta1\nkind: MetricTemplate\n"
                        "metadata: {name: %s}\nspec:\n"
                        "  provider: {type: prometheus, address: \"http://prometheus\"}\n"
                        "  query: metric_%u_of_" TARGET_NAME "\n",
                        name, i);
    }
    if (s->has_autoscaler)
        strbuf_adds(out, "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\n"
                         "metadata: {name: " TARGET_NAME "}\nspec:\n"
                         "  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, "
                         "name: " TARGET_NAME "}\n  minReplicas: 2\n  maxReplicas: 8\n");
    if (s->group)
        write_partner(t, partner_is_slower, out);
}
