/*
 * A Rollout and the objects around it: CM901, CM915 and CM916. A Service, an Ingress or a
 * VirtualService is judged only if it is among the files.
 */
#include "adapters/manifest/labels.h"
#include "adapters/router/route_view.h"
#include "adapters/yaml/node.h"
#include "tools/check/argo/argo.h"
#include "tools/check/state.h"

enum { SERVICES_MAX = 4 };

struct around {
    struct check *c;
    const struct argo_objects *all;
    const struct argo_rollout *r;
    const struct node *labels;                 /* of the pods; NULL = unknown */
    const struct node *services[SERVICES_MAX]; /* the names in the Rollout; NULL = not named */
};

static struct argo_at in(const struct around *a, const struct node *n)
{
    return (struct argo_at){a->r->object, n};
}

/* Mark an object as used, for the summary of the check. Returns `o`, which may be NULL. */
static const struct object *use(const struct around *a, const struct object *o)
{
    if (o)
        cross_add_use(a->c->cross, o->kind, o->file_number, o->ns ? o->ns : "", o->name);
    return o;
}

static const struct object *find(const struct around *a, const char *kind, const struct node *name)
{
    return use(a, argo_find(a->all, a->r->object, kind, argo_text(name), NULL));
}

/* Check whether two texts may be equal. A text with a variable may become anything. */
static bool may_equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0 || argo_has_variable(a) || argo_has_variable(b);
}

/* ---- Services ---- */

static bool may_hold(struct label_term term, const char *value)
{
    if (node_length(term.values) > 0) /* a Service cannot select by a list of values */
        return false;
    return label_term_holds(term, value) || argo_has_variable(value) ||
           argo_has_variable(argo_text(term.values));
}

static void selector(const struct around *a, const struct object *service)
{
    const struct label_selector wanted = {.labels =
                                              node_at(service->root, "spec", "selector", NULL)};

    for (size_t i = 0; i < label_term_count(wanted); i++) {
        const struct label_term term = label_term_at(wanted, i);
        const struct node *own = node_get(a->labels, term.key);

        if (strcmp(term.key, ARGO_HASH_LABEL) == 0 || (own && may_hold(term, argo_text(own))))
            continue;
        argo_find_at(a->c, CM901, (struct argo_at){service, term.values},
                     "remove it from the selector, or add it to the pod template",
                     "the pods of %.80s do not have the label %.80s=%.80s, so Argo refuses the "
                     "Rollout",
                     a->r->object->name, term.key, argo_text(term.values));
    }
}

static bool is_named(const struct around *a, const char *service)
{
    for (size_t i = 0; i < SERVICES_MAX; i++)
        if (a->services[i] && may_equal(argo_text(a->services[i]), service))
            return true;
    return node_is(node_at(a->r->routing, "alb", "rootService", NULL), service) ||
           node_is(node_at(a->r->routing, "smi", "rootService", NULL), service);
}

/*
 * Find the Service whose name is nearest to `name`, among those that select the Rollout's pods and
 * that the Rollout does not use. Returns NULL if there is none.
 */
static const struct object *spare_service(const struct around *a, const char *name)
{
    const struct argo_list *s = argo_services(check_scratch(a->c), a->all, a->r->object, a->labels);
    const struct object *best = NULL;
    size_t least = SIZE_MAX;

    for (; s; s = s->next) {
        const char *other = s->object->name;
        const size_t far =
            name_distance(name, strlen(name), other, strlen(other), NAME_DISTANCE_MAX);

        if (far < least && !is_named(a, other)) {
            best = s->object;
            least = far;
        }
    }
    return best;
}

static void service(const struct around *a, const struct node *name)
{
    bool several;
    const struct object *o = argo_find(a->all, a->r->object, "Service", argo_text(name), &several);

    if (o) {
        selector(a, use(a, o));
    } else if (!several && a->c->result.charts == 0 && !argo_has_variable(argo_text(name)) &&
               (o = spare_service(a, argo_text(name))) != NULL) {
        argo_find_at(
            a->c, CM915, in(a, name),
            check_text(a->c, "did you mean %.80s? If not, check the other file, too", o->name),
            "Service %.80s is not among the given files, and without it Argo refuses the "
            "Rollout",
            argo_text(name));
    }
}

/* ---- routes ---- */

/* Check whether a rule of the Ingress leads to `service`. Argo ignores the default backend. */
static bool leads_to(const struct around *a, const struct object *ingress, const char *service)
{
    const struct route_view view = route_view_read(check_scratch(a->c), ROUTE_INGRESS, ingress->root);

    for (const struct route_rule *rule = view.rules; rule && !rule->is_default; rule = rule->next)
        if (may_equal(rule->backends ? rule->backends->name : "", service))
            return true;
    return false;
}

static void ingress(const struct around *a, const struct node *name, const char *service)
{
    const struct object *o = find(a, "Ingress", name);

    if (o && *service && !leads_to(a, o, service))
        argo_find_at(a->c, CM901, in(a, name), "make it the backend of a rule",
                     "no rule of Ingress %.80s leads to Service %.80s, so Argo refuses the Rollout",
                     o->name, service);
}

static void ingresses(const struct around *a, const char *router, const char *one,
                      const char *several)
{
    const struct node *settings = node_get(a->r->routing, router), *name;
    const char *root = argo_text(node_get(settings, "rootService"));
    const char *service = *root ? root : a->r->stable_service;

    ingress(a, node_get(settings, one), service);
    for (size_t i = 0; (name = node_item(node_get(settings, several), i)) != NULL; i++)
        ingress(a, name, service);
}

/*
 * Report a VirtualService route that has no destination whose `field` is `wanted`. `field` is
 * "subset" or "host". In a host, only the part before the first dot counts.
 */
static void destination(const struct around *a, const struct object *o,
                        const struct route_rule *rule, const char *field, const char *wanted)
{
    for (const struct route_backend *to = rule->backends; to != NULL; to = to->next) {
        const char *own = argo_text(node_get(to->node, field));

        if (may_equal(own, wanted) ||
            (strncmp(own, wanted, strlen(wanted)) == 0 && own[strlen(wanted)] == '.'))
            return;
    }
    if (*wanted)
        argo_find_at(
            a->c, CM901, (struct argo_at){o, rule->node},
            "add it, with the weight 0 for the new version",
            "this route has no destination with the %s %.80s, so Argo refuses Rollout %.80s", field,
            wanted, a->r->object->name);
}

static void destinations(const struct around *a, const struct object *o,
                         const struct route_rule *rule)
{
    const struct node *subsets = argo_get(node_get(a->r->routing, "istio"), "destinationRule");

    if (subsets) {
        destination(a, o, rule, "subset", argo_text(node_get(subsets, "stableSubsetName")));
        destination(a, o, rule, "subset", argo_text(node_get(subsets, "canarySubsetName")));
    } else if (!argo_get(a->r->canary, "pingPong")) {
        destination(a, o, rule, "host", a->r->stable_service);
        destination(a, o, rule, "host", a->r->new_service);
    }
}

/* Check whether `rule` exists and is an HTTP rule. In a list of rules, the TCP rules come last. */
static bool is_http(const struct route_rule *rule)
{
    return rule != NULL && !rule->is_tcp;
}

static const struct route_rule *rule_named(const struct route_rule *rule, const char *name)
{
    for (; is_http(rule); rule = rule->next)
        if (may_equal(argo_text(node_get(rule->node, "name")), name))
            return rule;
    return NULL;
}

static void virtual_service(const struct around *a, const struct node *reference)
{
    const struct object *o = find(a, "VirtualService", node_get(reference, "name"));
    const struct node *names = node_get(reference, "routes"), *name;
    const struct route_rule *first =
        route_view_read(check_scratch(a->c), ROUTE_ISTIO, o ? o->root : NULL).rules, *rule;

    if (!is_http(first))
        return;
    if (node_length(names) == 0 && !is_http(first->next))
        destinations(a, o, first);
    else if (node_length(names) == 0 && !argo_get(a->r->routing, "managedRoutes"))
        argo_find_at(a->c, CM901, in(a, reference), "list the names of those to shift under routes",
                     "VirtualService %.80s has several HTTP routes, so Argo refuses the Rollout",
                     o->name);
    for (size_t i = 0; (name = node_item(names, i)) != NULL; i++) {
        if ((rule = rule_named(first, argo_text(name))) != NULL)
            destinations(a, o, rule);
        else
            argo_find_at(
                a->c, CM901, in(a, name), NULL,
                "VirtualService %.80s has no HTTP route '%.80s', so Argo refuses the Rollout",
                o->name, argo_text(name));
    }
}

static void routes(const struct around *a)
{
    const struct node *istio = node_get(a->r->routing, "istio"), *reference;

    ingresses(a, "nginx", "stableIngress", "stableIngresses");
    ingresses(a, "alb", "ingress", "ingresses");
    virtual_service(a, node_get(istio, "virtualService"));
    for (size_t i = 0; (reference = node_item(node_get(istio, "virtualServices"), i)) != NULL; i++)
        virtual_service(a, reference);
}

/* ---- the autoscaler ---- */

/* Find an autoscaler that still scales the Deployment which the Rollout has replaced, or NULL. */
static const struct object *left_behind(const struct around *a)
{
    const struct object *rollout = a->r->object;
    const char *referred = argo_text(node_at(a->r->spec, "workloadRef", "name", NULL));
    bool several;

    if (*referred)
        return argo_scaler_of(a->all, rollout, "Deployment", referred, false);
    if (argo_find(a->all, rollout, "Deployment", rollout->name, &several) || several)
        return NULL;
    return argo_scaler_of(a->all, rollout, "Deployment", rollout->name, false);
}

static void autoscaler(const struct around *a)
{
    const struct object *o = use(a, a->r->autoscaler ? a->r->autoscaler : left_behind(a));
    const struct node *target = o ? argo_scale_target(o) : NULL;
    const char *version = argo_text(node_get(target, "apiVersion"));

    if (!o || (a->r->autoscaler && may_equal(version, ARGO_API_VERSION)))
        return;
    argo_find_at(a->c, CM916,
                 argo_member((struct argo_at){o, target}, a->r->autoscaler ? "apiVersion" : "kind"),
                 check_text(a->c,
                            "write {apiVersion: " ARGO_API_VERSION ", kind: Rollout, name: %.80s}",
                            a->r->object->name),
                 "this does not scale Rollout %.80s, which stays at %s", a->r->object->name,
                 argo_get(a->r->spec, "replicas") ? "its replicas" : "one pod");
}

void argo_rules_around(struct check *c, const struct argo_objects *all,
                       const struct argo_rollout *r)
{
    const struct node *own = r->canary ? r->canary : r->blue_green;
    const struct node *ping_pong = node_get(r->canary, "pingPong");
    struct around a = {c, all, r,
                       .services = {argo_get(own, r->canary ? "stableService" : "activeService"),
                                    argo_get(own, r->canary ? "canaryService" : "previewService"),
                                    argo_get(ping_pong, "pingService"),
                                    argo_get(ping_pong, "pongService")}};
    const struct object *workload =
        find(&a, "Deployment", node_at(r->spec, "workloadRef", "name", NULL));

    if (c->result.patches > 0)
        return; /* an overlay may change any of these objects */
    a.labels = node_at(workload ? workload->root : r->object->root, "spec", "template", "metadata",
                       "labels", NULL);
    for (size_t i = 0; i < SERVICES_MAX; i++)
        if (a.labels && a.labels->kind == NODE_MAP && *argo_text(a.services[i]))
            service(&a, a.services[i]);
    routes(&a);
    autoscaler(&a);
}
