#include "tools/argo/fields.h"

#include "adapters/base/words.h"
#include "adapters/yaml/node.h"

enum { FIELDS_MAX = 24 };

/*
 * Each field is NAME, for a string, or NAME:TYPE. TYPE is int, bool, any, map or a row of this
 * table; [] before it makes a list, and ! behind it makes the field required.
 */
/* clang-format off */
static const struct type {
    const char *name;
    const char *place; /* for hints; NULL = it stands in several */
    const char *fields;
} types[] = {
    {"rollout", NULL, "apiVersion kind metadata:map spec:rolloutSpec! status:any"},
    {"rolloutSpec", "spec",
     "analysis:history minReadySeconds:int paused:bool progressDeadlineAbort:bool "
     "progressDeadlineSeconds:int replicas:int restartAt revisionHistoryLimit:int "
     "rollbackWindow:window selector:map strategy:strategy template:map workloadRef:workload"},
    {"history", "spec.analysis", "successfulRunHistoryLimit:int unsuccessfulRunHistoryLimit:int"},
    {"window", NULL, "revisions:int"},
    {"workload", NULL, "apiVersion kind name scaleDown"},
    {"strategy", "spec.strategy", "blueGreen:blueGreen canary:canary"},
    {"canary", "spec.strategy.canary",
     "abortScaleDownDelaySeconds:int analysis:background antiAffinity:map canaryMetadata:podMetadata "
     "canaryService dynamicStableScale:bool maxSurge:any maxUnavailable:any minPodsPerReplicaSet:int "
     "pingPong:map replicaProgressThreshold:map scaleDownDelayRevisionLimit:int "
     "scaleDownDelaySeconds:int stableMetadata:podMetadata stableService steps:[]step "
     "trafficRouting:routing"},
    {"blueGreen", "spec.strategy.blueGreen",
     "abortScaleDownDelaySeconds:int activeMetadata:podMetadata activeService:string! antiAffinity:map "
     "autoPromotionEnabled:bool autoPromotionSeconds:int maxUnavailable:any "
     "postPromotionAnalysis:analysis prePromotionAnalysis:analysis previewMetadata:podMetadata "
     "previewReplicaCount:int previewService scaleDownDelayRevisionLimit:int scaleDownDelaySeconds:int"},
    {"podMetadata", NULL, "annotations:map labels:map"},
    {"step", "an item of steps",
     "analysis:analysis experiment:map pause:pause plugin:map setCanaryScale:scale "
     "setHeaderRoute:map setMirrorRoute:map setWeight:int"},
    {"pause", "pause", "duration:any"},
    {"scale", NULL, "matchTrafficWeight:bool replicas:int weight:int"},
    {"analysis", "analysis",
     "analysisRunMetadata:podMetadata args:[]given dryRun:[]dryRun measurementRetention:[]map "
     "templates:[]reference"},
    {"background", "spec.strategy.canary.analysis",
     "analysisRunMetadata:podMetadata args:[]given dryRun:[]dryRun measurementRetention:[]map "
     "startingStep:int templates:[]reference"},
    {"given", NULL, "name:string! value valueFrom:givenFrom"},
    {"givenFrom", "valueFrom", "fieldRef:map podTemplateHashValue"},
    {"dryRun", NULL, "metricName:string!"},
    {"reference", "an item of templates", "clusterScope:bool templateName"},
    {"routing", "trafficRouting",
     "alb:alb ambassador:map apisix:map appMesh:map istio:istio managedRoutes:[]map "
     "maxTrafficWeight:int nginx:nginx plugins:map smi:smi traefik:traefik"},
    {"alb", NULL,
     "annotationPrefix ingress ingresses:[]string rootService servicePort:int! stickinessConfig:map"},
    {"istio", NULL, "destinationRule:subsets virtualService:routes virtualServices:[]routes"},
    {"subsets", NULL,
     "additionalSubsetNames:[]string canarySubsetName:string! name:string! stableSubsetName:string!"},
    {"routes", NULL, "name:string! routes:[]string tcpRoutes:[]map tlsRoutes:[]map"},
    {"nginx", "trafficRouting.nginx",
     "additionalIngressAnnotations:map annotationPrefix canaryIngressAnnotations:map stableIngress "
     "stableIngresses:[]string"},
    {"smi", NULL, "rootService trafficSplitName"},
    {"traefik", NULL, "weightedTraefikServiceName:string!"},

    {"template", NULL, "apiVersion kind metadata:map spec:templateSpec! status:any"},
    {"templateSpec", "spec of a template",
     "args:[]declared dryRun:[]dryRun measurementRetention:[]map metrics:[]metric templates:[]reference"},
    {"declared", NULL, "name:string! value valueFrom:declaredFrom"},
    {"declaredFrom", "valueFrom in a template", "fieldRef:map secretKeyRef:map"},
    {"metric", "a metric of a template",
     "consecutiveErrorLimit:any consecutiveSuccessLimit:any count:any failureCondition failureLimit:any "
     "inconclusiveLimit:any initialDelay interval name:string! provider:provider! successCondition"},
    {"provider", "provider",
     "cloudWatch:map datadog:datadog graphite:map influxdb:map job:map kayenta:map newRelic:map "
     "plugin:map prometheus:prometheus skywalking:map wavefront:map web:web"},
    {"prometheus", "provider.prometheus",
     "address authentication:map headers:[]map insecure:bool query rangeQuery:map timeout:int"},
    {"datadog", NULL,
     "aggregator apiVersion formula interval queries:map query requestTimeout secretRef:map"},
    {"web", NULL,
     "authentication:map body headers:[]map insecure:bool jsonBody:any jsonPath method "
     "timeoutSeconds:int url:string!"},
};
/* clang-format on */

struct field {
    const char *name, *type; /* not terminated */
    size_t name_len, type_len;
    bool required;
};

struct walk {
    struct arena *arena;
    argo_on_field *on_problem;
    void *ctx;
};

static bool next_field(const char **fields, struct field *ret_field)
{
    const char *s = *fields;
    const size_t len = strcspn(s, " ");
    struct field f = {s, "string", strcspn(s, ": "), strlen("string"), false};

    if (len == 0)
        return false;
    if (f.name_len < len) {
        f.required = s[len - 1] == '!';
        f.type = s + f.name_len + 1;
        f.type_len = len - f.name_len - 1 - f.required;
    }
    *fields = s + len + (s[len] == ' ');
    *ret_field = f;
    return true;
}

static bool find_field(const struct type *t, const char *name, struct field *ret_field)
{
    for (const char *fields = t->fields; next_field(&fields, ret_field);)
        if (part_is(ret_field->name, ret_field->name_len, name))
            return true;
    return false;
}

static const char *hint_for(struct walk *w, const struct type *t, const struct member *m)
{
    const char *names[FIELDS_MAX + 1] = {0}, *fields = t->fields, *near;
    struct field f;

    for (size_t i = 0; i < FIELDS_MAX && next_field(&fields, &f); i++)
        names[i] = arena_strndup(w->arena, f.name, f.name_len);
    near = nearest_name(m->key, m->key_len, names);
    if (near && name_distance(m->key, m->key_len, near, strlen(near), 2) <= 2)
        return arena_printf(w->arena, "did you mean '%s'?", near);
    for (size_t i = 0; i < sizeof types / sizeof *types; i++)
        if (types[i].place && find_field(&types[i], m->key, &f))
            return arena_printf(w->arena, "it belongs below %s", types[i].place);
    return near ? arena_printf(w->arena, "did you mean '%s'?", near) : NULL;
}

static void walk_value(struct walk *w, const struct node *n, const char *type, size_t len);

static void report(struct walk *w, struct argo_field_problem p)
{
    if (p.what)
        w->on_problem(w->ctx, &p);
}

static void walk_object(struct walk *w, const struct node *n, const struct type *t)
{
    struct field f;

    for (size_t i = 0; i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];

        if (find_field(t, m->key, &f))
            walk_value(w, m->value, f.type, f.type_len);
        else
            report(w, (struct argo_field_problem){
                          FIELD_UNKNOWN, m->value, m,
                          arena_printf(w->arena, "Argo Rollouts has no field '%.60s' here", m->key),
                          hint_for(w, t, m)});
    }
    for (const char *fields = t->fields; next_field(&fields, &f);) {
        const struct member *m = node_find(n, f.name, f.name_len);

        if (f.required && (!m || m->value->kind == NODE_NULL))
            report(w,
                   (struct argo_field_problem){
                       FIELD_MISSING, n, NULL,
                       arena_printf(w->arena, "'%.*s' is missing", (int)f.name_len, f.name), NULL});
    }
}

static void walk_value(struct walk *w, const struct node *n, const char *type, size_t len)
{
    const enum node_kind kind = *type == '['              ? NODE_LIST
                                : part_is(type, len, "string") ? NODE_STRING
                                : part_is(type, len, "int")    ? NODE_INT
                                : part_is(type, len, "bool")   ? NODE_BOOL
                                                          : NODE_MAP;

    if (n->kind == NODE_NULL || part_is(type, len, "any"))
        return;
    if (n->kind != kind) {
        report(w, (struct argo_field_problem){
                      FIELD_WRONG_TYPE, n, NULL,
                      arena_printf(w->arena, "%s is expected here, not %s", node_kind_name(kind),
                                   node_kind_name(n->kind)),
                      kind == NODE_STRING && *argo_text(n) ? "put it in quotes" : NULL});
        return;
    }
    for (size_t i = 0; i < node_length(n); i++)
        walk_value(w, n->u.list.items[i], type + 2, len - 2);
    for (size_t i = 0; kind == NODE_MAP && i < sizeof types / sizeof *types; i++)
        if (part_is(type, len, types[i].name))
            walk_object(w, n, &types[i]);
}

void argo_fields_check(struct arena *arena, const struct node *root, argo_on_field *on_problem,
                       void *ctx)
{
    const char *type = argo_kind_of(root) == ARGO_ROLLOUT ? "rollout" : "template";

    walk_value(&(struct walk){arena, on_problem, ctx}, root, type, strlen(type));
}
