#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tools/check/check.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/in_place.h"
#include "adapters/manifest/judge_spec.h"
#include "adapters/manifest/template_queries.h"
#include "adapters/yaml/yaml_out.h"
#include "tests/claims/attack.h"

#define WEIGHT_BY ANNOTATION_PREFIX "weight-by"

static const struct template_query counted_template = {
    .ns = "",
    .name = COUNTED_TEMPLATE,
    .promql =
        "100 * sum(rate(http_requests_total{app=\"{{ target }}\",code!~\"5..\"}[{{ interval }}]))"
        " / sum(rate(http_requests_total{app=\"{{ target }}\"}[{{ interval }}]))"};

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

/* A metric's template has the same name, so that must be a valid one. */
static char *with_dashes(char *name)
{
    for (char *c = name; c && *c; c++)
        if (*c == '_' || *c == ' ')
            *c = '-';
    return name;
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
        with_dashes(cJSON_GetStringValue(json_get(entry, "name")));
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

/* A life has one namespace, and judges get the queries that it can answer. */
static bool can_live_with(const char *key)
{
    return is_policy_annotation(key) && !strstr(key, "/judge-") && !strstr(key, "/group-");
}

static void add_judge_queries(cJSON *annotations, const char *metric, int index)
{
    char key[200];
    const char *judge;

    snprintf(key, sizeof key, JUDGE_ANNOTATIONS ".%s", metric);
    judge = json_text(annotations, key);
    snprintf(key, sizeof key, JUDGE_ANNOTATIONS "-requests.%s", metric);
    if (strstr(judge, "anytime") || strstr(judge, "min-samples") || strstr(judge, "gather"))
        build_set(annotations, key, build_str("sum(increase(calls{app=\"{{ target }}\"}[1m]))"));
    snprintf(key, sizeof key, JUDGE_ANNOTATIONS "-errors.%s", metric);
    if (strstr(judge, "anytime"))
        build_set(annotations, key,
                  build_str("sum(increase(calls{app=\"{{ target }}\",code=~\"5..\"}[1m]))"));
    snprintf(key, sizeof key, JUDGE_ANNOTATIONS "-primary.%s", metric);
    if (strstr(judge, "mann-whitney") || strstr(judge, "if-primary-fails"))
        build_set(annotations, key, build_strf("metric_%d_of_" TARGET_NAME "-primary", index));
}

static bool can_split_pods(const cJSON *analysis)
{
    return !json_get(analysis, "match") && !json_get(analysis, "mirror") &&
           !json_get(analysis, "sessionAffinity");
}

static void vary_annotations(cJSON *annotations, const cJSON *analysis, struct rng *vary)
{
    if (one_in(vary, 4))
        build_set(annotations, ANNOTATION_PREFIX "group", build_str("checkout"));
    if (one_in(vary, 5) && json_count(json_get(analysis, "metrics")) > 0)
        build_set(annotations, JUDGE_ANNOTATIONS ".request-success-rate",
                  build_str(one_in(vary, 2) ? "threshold min-samples=50"
                                            : "threshold gather=40 max-wait=20m"));
    if (one_in(vary, 4)) {
        build_set(annotations, ANNOTATION_PREFIX "git-secret", build_str("git"));
        build_set(annotations, ANNOTATION_PREFIX "git-path", build_str("apps/shop"));
    }
    if (one_in(vary, 6) && can_split_pods(analysis))
        build_set(annotations, WEIGHT_BY, build_str("pods"));
}

static cJSON *annotations_like(const cJSON *original, const cJSON *analysis, struct rng *vary)
{
    cJSON *annotations = build_object(NULL);
    const cJSON *metric;
    int index = 0;

    for (const cJSON *a = build_members(json_at(original, "metadata", "annotations", NULL)); a;
         a = a->next) {
        char key[200];

        snprintf(key, sizeof key, "%s", a->string);
        if (can_live_with(key))
            build_set(annotations, with_dashes(key), build_copy(a));
    }
    if (vary)
        vary_annotations(annotations, analysis, vary);
    cJSON_ArrayForEach(metric, json_get(analysis, "metrics"))
    {
        if (!is_built_in(json_text(metric, "name")))
            add_judge_queries(annotations, json_text(metric, "name"), index);
        index++;
    }
    return annotations;
}

/* Those whose routes a life can read (testbed/story/users.c). */
static const char *const providers[] = {"istio",   "gatewayapi:v1", "contour",
                                        "traefik", "nginx",         "skipper"};
#define PROVIDER_COUNT (sizeof providers / sizeof *providers)

static const char *provider_like(const char *original)
{
    for (size_t i = 0; i < PROVIDER_COUNT; i++)
        if (strcmp(original, providers[i]) == 0)
            return providers[i];
    return strcmp(original, "kubernetes") == 0 ? "kubernetes" : "istio";
}

static void set_provider(cJSON *spec, const char *provider)
{
    cJSON *service = build_object("port", build_int(80), NULL);

    if (strcmp(provider, "gatewayapi:v1") == 0)
        build_set(service, "gatewayRefs",
                  build_list(build_object("name", build_str("gateway"), NULL), NULL));
    build_set(spec, "provider", build_str(provider));
    build_set(spec, "service", service);
    json_remove(spec, "ingressRef");
    if (strcmp(provider, "nginx") == 0 || strcmp(provider, "skipper") == 0)
        build_set(spec, "ingressRef",
                  reference("networking.k8s.io/v1", "Ingress",
                            json_text(json_get(spec, "targetRef"), "name")));
}

static cJSON *canary_like(const cJSON *original, struct rng *vary)
{
    const cJSON *from = json_get(original, "spec");
    cJSON *analysis = build_copy(json_get(from, "analysis")), *annotations, *spec;

    adapt_checks(analysis, vary);
    annotations = annotations_like(original, analysis, vary);
    spec = build_object(
        "targetRef", reference("apps/v1", "Deployment", TARGET_NAME), "autoscalerRef",
        json_get(from, "autoscalerRef")
            ? reference("autoscaling/v2", "HorizontalPodAutoscaler", TARGET_NAME)
            : NULL,
        "skipAnalysis", build_copy(json_get(from, "skipAnalysis")), "progressDeadlineSeconds",
        build_copy(json_get(from, "progressDeadlineSeconds")), "analysis", analysis, NULL);
    set_provider(spec, json_get(annotations, WEIGHT_BY)
                           ? "kubernetes"
                           : provider_like(json_text(from, "provider")));
    return build_object("apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"),
                        "metadata",
                        build_object("name", build_str(TARGET_NAME), "namespace",
                                     build_str(STORY_NS), "annotations", annotations, NULL),
                        "spec", spec, NULL);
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

static bool read_target(struct target *t)
{
    struct canary_options options = {.deviations = PROFILE_DEFAULT, .templates = &counted_template};
    struct diags diags;
    bool ok;

    t->arena = arena_new(0);
    if (json_at(t->object, "metadata", "annotations", WEIGHT_BY, NULL) ||
        canary_asks_in_place(t->object))
        options.pods = (struct pod_total){.replicas = SPLIT_PODS, .no_surge = t->no_surge};
    diags_init(&diags, t->arena);
    ok = passes_check(t->object) &&
         canary_read(t->arena, &diags, document_of_json(t->arena, "-", t->object), &options,
                     &t->canary) == 0;
    diags_release(&diags);
    return ok;
}

bool target_open(struct target *t, const cJSON *original, struct rng *vary)
{
    *t = (struct target){.object = canary_like(original, vary)};
    if (read_target(t))
        return true;
    if (strcmp(json_text(json_get(t->object, "spec"), "provider"), "kubernetes") == 0)
        return false;
    arena_free(t->arena);
    set_provider(json_get(t->object, "spec"), "istio"); /* it can run most policies */
    return read_target(t);
}

bool target_move(struct target *t, const struct target *from, struct rng *rng)
{
    *t = (struct target){.object = build_copy(from->object)};
    if (from->canary.spec.provider_is_kubernetes)
        t->no_surge = from->canary.spec.weight_by_pods && one_in(rng, 2);
    else
        set_provider(json_get(t->object, "spec"), providers[rng_below(rng, PROVIDER_COUNT)]);
    return read_target(t);
}

void target_close(struct target *t)
{
    json_free(t->object);
    arena_free(t->arena);
}

/* ---- the documents ---- */

static int replicas_of(const struct target *t)
{
    return t->canary.spec.weight_by_pods ? SPLIT_PODS : MESH_PODS;
}

static void write_canary(struct strbuf *out, const struct target *t, const cJSON *canary)
{
    const char *name = json_text(json_get(canary, "metadata"), "name");

    strbuf_addf(
        out,
        "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\n"
        "spec:\n  replicas: %d\n  selector: {matchLabels: {app: %s}}\n%s"
        "  template: {metadata: {labels: {app: %s}}, "
        "spec: {containers: [{name: app, image: \"app:v1\"}]}}\n---\n",
        name, replicas_of(t), name,
        t->no_surge ? "  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}\n" : "", name);
    if (json_at(canary, "spec", "ingressRef", NULL))
        strbuf_addf(out,
                    "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: %s}\n"
                    "spec: {rules: [{host: %s.test, http: {paths: [{path: /, pathType: Prefix, "
                    "backend: {service: {name: %s, port: {number: 80}}}}]}}]}\n---\n",
                    name, name, name);
    yaml_write(out, canary);
}

/* It has the same steps, and one plain metric. */
static void write_partner(const struct target *t, bool slower, struct strbuf *out)
{
    static const char metrics[] = "[{\"name\":\"request-success-rate\",\"interval\":\"1m\","
                                  "\"thresholdRange\":{\"min\":99}}]";
    cJSON *partner = build_copy(t->object), *spec = json_get(partner, "spec");
    cJSON *analysis = json_get(spec, "analysis"), *annotations = build_object(NULL);

    build_set(annotations, ANNOTATION_PREFIX "group", build_str(t->canary.spec.group));
    build_set(annotations, WEIGHT_BY,
              build_copy(json_at(t->object, "metadata", "annotations", WEIGHT_BY, NULL)));
    if (t->canary.spec.in_place)
        build_set(annotations, IN_PLACE_ANNOTATION, build_str("true"));
    build_set(partner, "metadata",
              build_object("name", build_str(PARTNER_NAME), "annotations", annotations, NULL));
    build_set(spec, "targetRef", reference("apps/v1", "Deployment", PARTNER_NAME));
    set_provider(spec, t->canary.spec.provider);
    json_remove(spec, "autoscalerRef");
    json_remove(analysis, "webhooks");
    build_set(analysis, "metrics", json_parse(metrics, strlen(metrics), NULL));
    if (slower)
        build_set(analysis, "interval",
                  build_strf("%llds", (long long)(3 * t->canary.spec.analysis.interval_ms / 1000)));
    write_canary(out, t, partner);
    json_free(partner);
}

void target_write(const struct target *t, const struct plot *plot, struct strbuf *out)
{
    const struct spec *s = &t->canary.spec;

    write_canary(out, t, t->object);
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) {
        const char *name = s->analysis.metrics[i].template_name;

        if (!name)
            continue;
        strbuf_addf(out,
                    "---\napiVersion: flagger.app/v1beta1\nkind: MetricTemplate\n"
                    "metadata: {name: %s}\nspec:\n"
                    "  provider: {type: prometheus, address: \"http://prometheus\"}\n",
                    name);
        if (strcmp(name, COUNTED_TEMPLATE) == 0)
            strbuf_addf(out, "  query: '%s'\n", counted_template.promql);
        else
            strbuf_addf(out, "  query: metric_%u_of_" TARGET_NAME "\n", i);
    }
    if (s->has_autoscaler)
        strbuf_addf(out,
                    "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\n"
                    "metadata: {name: " TARGET_NAME "}\nspec:\n"
                    "  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, "
                    "name: " TARGET_NAME "}\n  minReplicas: %d\n  maxReplicas: 8\n",
                    replicas_of(t));
    if (s->git_secret)
        strbuf_addf(out,
                    "---\napiVersion: v1\nkind: Secret\nmetadata: {name: %s}\n"
                    "stringData: {token: any, provider: github, "
                    "repository: \"https://git.test/acme/" TARGET_NAME "\"}\n",
                    s->git_secret);
    if (s->group || plot->has_rival)
        write_partner(t, plot->partner_is_slower, out);
}
