#include "adapters/router/balancing.h"

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/manifest/pod_total.h"
#include "adapters/router/route_view.h"

#define RULE_KIND "DestinationRule"
#define DISTRIBUTION_KEY "networking.istio.io/traffic-distribution"
#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"

struct balancing_rule {
    const struct node *spec;
    const void *origin;
    size_t precision; /* of its host; Istio applies only the most precise rules */
    struct balancing_rule *next;
};

/* A subset of the Service that a route uses. */
struct balancing_subset {
    const char *name;
    struct balancing_subset *next;
};

static void add_skew(struct balancing *b, struct skew skew)
{
    struct skew **end = &b->skews;

    for (; *end; end = &(*end)->next)
        if ((*end)->setting == skew.setting && (*end)->kind == skew.kind)
            return;
    *end = skew.path ? arena_alloc(b->arena, sizeof skew) : NULL;
    if (*end)
        **end = skew;
}

/* ---- the objects ---- */

static bool is_service(const struct balancing *b, const char *name, const char *ns)
{
    return strcmp(name, b->name) == 0 && (!*ns || !*b->ns || strcmp(ns, b->ns) == 0);
}

/*
 * Rank how precisely a rule's `host` names the Service; higher is more precise. Returns 0 if the
 * host does not cover the Service. A short name is in the rule's namespace `ns`.
 */
static size_t precision_of(const struct balancing *b, const char *host, const char *ns)
{
    struct route_backend named;

    if (*host == '*') {
        const char *full =
            arena_printf(b->arena, "%s.%s.svc.cluster.local", b->name, or_default(b->ns, ns));

        return full && ends_with(full, host + 1) ? strlen(host) : 0;
    }
    named = route_view_host(b->arena, host);
    return named.kind == BACKEND_SERVICE && named.name &&
                   is_service(b, named.name, or_default(named.ns, ns))
               ? SIZE_MAX
               : 0;
}

static bool add_rule(struct balancing *b, const struct node *spec, const char *ns,
                     const void *origin)
{
    const size_t precision = precision_of(b, node_text(node_get(spec, "host")), ns);
    struct balancing_rule *rule = precision > 0 ? arena_alloc(b->arena, sizeof *rule) : NULL;

    if (rule == NULL || (b->rules && b->rules->precision > precision))
        return false;
    *rule = (struct balancing_rule){spec, origin, precision, NULL};
    if (b->rules && b->rules->precision == precision)
        rule->next = b->rules;
    b->rules = rule;
    return true;
}

static bool is_used(const struct balancing *b, const char *subset)
{
    const struct balancing_subset *used = b->subsets;

    while (used && !is_same_text(used->name, subset))
        used = used->next;
    return used != NULL;
}

static void add_destination(struct balancing *b, const struct route_backend *to, const char *ns)
{
    const char *name = node_scalar(node_get(to->node, "subset"));
    struct balancing_subset *used;

    if (!name || to->kind != BACKEND_SERVICE || !is_service(b, to->name, or_default(to->ns, ns)))
        return;
    used = arena_alloc(b->arena, sizeof *used);
    if (used == NULL)
        return;
    *used = (struct balancing_subset){name, b->subsets};
    b->subsets = used;
}

const struct member *balancing_namespace_setting(const struct node *root)
{
    struct nearby_setting all[NEARBY_SETTINGS_MAX];
    size_t count = 0;

    if (node_is(node_get(root, "kind"), "Namespace"))
        count = service_nearby_settings(NULL, node_at(root, "metadata", "annotations", NULL), all);
    for (size_t i = 0; i < count; i++)
        if (strcmp(all[i].member->key, DISTRIBUTION_KEY) == 0)
            return all[i].member;
    return NULL;
}

/*
 * Record a cause of uneven load (a skew) if `root` is the Service's Namespace and prefers nearby
 * pods. The Service's own annotation overrides the Namespace's. Returns whether the setting
 * applies.
 */
static bool add_namespace(struct balancing *b, const struct node *root, const void *origin)
{
    const struct member *setting = balancing_namespace_setting(root);

    if (!setting || !is_service(b, b->name, node_text(node_at(root, "metadata", "name", NULL))) ||
        node_at(b->service, "metadata", "annotations", DISTRIBUTION_KEY, NULL))
        return false;
    add_skew(b, (struct skew){SKEW_NAMESPACE, setting, ".metadata.annotations", .origin = origin});
    return true;
}

bool balancing_add(struct balancing *b, const struct node *root, const char *ns, const void *origin)
{
    const char *kind = node_text(node_get(root, "kind"));

    if (strcmp(kind, RULE_KIND) == 0)
        return add_rule(b, node_get(root, "spec"), ns, origin);
    if (route_kind_of(node_text(node_get(root, "apiVersion")), kind) != ROUTE_ISTIO)
        return add_namespace(b, root, origin);
    for (const struct route_rule *r = route_view_read(b->arena, ROUTE_ISTIO, root).rules; r;
         r = r->next)
        for (const struct route_backend *to = r->backends; to; to = to->next)
            add_destination(b, to, ns);
    return true;
}

void balancing_add_all(struct balancing *b, const struct objects *all, const struct object *from)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct object *o = &all->items[i];
        const struct object_query namesakes = {o->kind, o->name, o->ns, NULL, from};

        if ((is_same_text(o->kind, RULE_KIND) || is_same_text(o->kind, "Namespace") ||
             is_same_text(o->kind, route_kind_name(ROUTE_ISTIO))) &&
            objects_find(all, namesakes).object == o)
            (void)balancing_add(b, o->root, or_default(o->ns, ""), o);
    }
}

const struct node *balancing_next_probe(const struct node *deployment, struct probe_walk *w)
{
    static const char *const of_meshes[] = {"istio-proxy", "linkerd-proxy", NULL};

    while (containers_next_probe(node_at(deployment, "spec", "template", "spec", NULL), w))
        if (!w->is_startup && !node_is(node_get(w->container, "restartPolicy"), "Always") &&
            (node_member_count(node_get(w->probe, "httpGet")) > 0 ||
             node_member_count(node_get(w->probe, "grpc")) > 0) &&
            !is_one_of(node_text(node_get(w->container, "name")), of_meshes))
            return w->probe;
    return NULL;
}

/* ---- subsets ---- */

/* Does `key` contain one of `words` as a whole word? "git-sha" has "sha", but "shard" does not. */
static bool has_word(const char *key, const char *words)
{
    for (size_t len; *key; key += len + (key[len] != '\0')) {
        len = strspn(key, LOWER_CASE);
        if (len > 0 && part_is_listed(key, len, words))
            return true;
    }
    return false;
}

/*
 * Guess whether a label changes with each release. The files show only one version, so the guess
 * uses the label's name and value.
 */
static bool names_a_release(const struct member *label)
{
    const char *slash = strrchr(label->key, '/'), *key = slash ? slash + 1 : label->key;

    if (strstr(key, "ersion") ||
        has_word(key, "ver rev revision hash commit sha build tag image chart color colour slot"))
        return true;
    return strpbrk(or_default(node_scalar(label->value), ""), "0123456789") &&
           !has_word(key, "app name instance component part role tier team tenant env environment "
                          "cluster region zone locality shard arch");
}

/*
 * Does this label of a subset differ between the old and the new pods? A selector cannot change, so
 * every version has the selector's labels, even one called `version`.
 */
static bool tells_versions_apart(const struct balancing *b, const struct member *label)
{
    const struct node *spec = node_get(b->deployment, "spec");

    if (is_same_text(label->key, b->renamed_label) || strcmp(label->key, "pod-template-hash") == 0)
        return true;
    if (spec && (node_get(node_at(spec, "selector", "matchLabels", NULL), label->key) ||
                 !node_get(node_at(spec, "template", "metadata", "labels", NULL), label->key)))
        return false;
    return names_a_release(label);
}

/*
 * Do a subset's `labels` contradict the Deployment's selector? Then the subset belongs to another
 * workload.
 */
static bool is_of_others(const struct balancing *b, const struct node *labels)
{
    const struct node *selector = node_at(b->deployment, "spec", "selector", "matchLabels", NULL);

    for (size_t i = 0; i < node_member_count(labels); i++) {
        const struct member *label = &labels->u.map.members[i];
        const char *own = node_scalar(node_get(selector, label->key));

        if (own && !is_same_text(own, node_scalar(label->value)))
            return !is_same_text(label->key, b->renamed_label);
    }
    return false;
}

/* ---- traffic policies ---- */

/* A map in a DestinationRule that may have loadBalancer and outlierDetection. */
struct policy {
    const struct node *node;
    const char *path;
};

static bool is_boolean(const struct node *n, bool value)
{
    return n && n->kind == NODE_BOOL && n->u.boolean == value;
}

static const struct member *map_in(struct policy p, const char *key)
{
    const struct member *m = node_member(p.node, key);

    return m && m->value->kind == NODE_MAP ? m : NULL;
}

/*
 * Record in `b` the settings of the traffic policy `own` that spread requests unevenly over pods.
 * Fields that `own` lacks come from `inherited`.
 */
static void read_settings(struct balancing *b, const void *origin, struct policy own,
                          struct policy inherited)
{
    const struct policy balances = map_in(own, "loadBalancer") ? own : inherited;
    const struct policy ejects = map_in(own, "outlierDetection") ? own : inherited;
    const struct member *outliers = map_in(ejects, "outlierDetection");
    const struct node *balancer = node_get(balances.node, "loadBalancer");
    const struct node *locality = node_get(balancer, "localityLbSetting");
    const struct member *hash = node_member(node_get(balancer, "consistentHash"), "useSourceIp");
    const struct member *aware = map_in((struct policy){balancer, NULL}, "zoneAwareLbSetting");
    const bool knows_zones =
        !is_boolean(node_get(aware ? aware->value : locality, "enabled"), false);

    if (knows_zones && aware) /* Istio refuses localityLbSetting beside it */
        add_skew(b, (struct skew){SKEW_ZONE_AWARE, aware,
                                  arena_printf(b->arena, "%s.loadBalancer", balances.path),
                                  .origin = origin});
    else if (knows_zones && node_length(node_get(locality, "distribute")) > 0)
        add_skew(b, (struct skew){
                        SKEW_DISTRIBUTE, node_member(locality, "distribute"),
                        arena_printf(b->arena, "%s.loadBalancer.localityLbSetting", balances.path),
                        .origin = origin});
    else if (knows_zones && outliers)
        add_skew(b, (struct skew){SKEW_FAILOVER, outliers, ejects.path, .origin = origin});
    if (hash && is_boolean(hash->value, true))
        add_skew(b, (struct skew){
                        SKEW_SOURCE_HASH, hash,
                        arena_printf(b->arena, "%s.loadBalancer.consistentHash", balances.path),
                        .origin = origin});
    if (outliers &&
        (!b->deployment || balancing_next_probe(b->deployment, &(struct probe_walk){0})))
        add_skew(b, (struct skew){SKEW_EJECTION, outliers, ejects.path, .origin = origin});
}

/*
 * Point `p` at its item of portLevelSettings for `port`, which replaces the whole policy. Returns
 * false if there is no such item.
 */
static bool find_port(const struct balancing *b, struct policy *p, const char *port)
{
    const struct node *list = node_get(p->node, "portLevelSettings");

    for (size_t i = 0; port && i < node_length(list); i++) {
        if (!is_same_text(node_scalar(node_at(node_item(list, i), "port", "number", NULL)), port))
            continue;
        p->node = node_item(list, i);
        p->path = arena_printf(b->arena, "%s.portLevelSettings[%zu]", p->path, i);
        return true;
    }
    return false;
}

static void read_port(struct balancing *b, const void *origin, struct policy own,
                      struct policy inherited, const struct node *port)
{
    if (find_port(b, &own, node_scalar(port)))
        inherited = own;
    else
        (void)find_port(b, &inherited, node_scalar(port));
    if (own.path && inherited.path)
        read_settings(b, origin, own, inherited);
}

/*
 * Record in `b` the settings of a traffic policy that spread requests unevenly, for each port of
 * the Service. If its ports are unknown, check the general settings and each port that `own` lists.
 */
static void read_policy(struct balancing *b, const void *origin, struct policy own,
                        struct policy inherited)
{
    const struct node *ports = node_at(b->service, "spec", "ports", NULL);
    const struct node *listed = node_get(own.node, "portLevelSettings");

    for (size_t i = 0; i < node_length(ports); i++)
        read_port(b, origin, own, inherited, node_get(node_item(ports, i), "port"));
    for (size_t i = 0; node_length(ports) == 0 && i <= node_length(listed); i++)
        read_port(b, origin, own, inherited, node_at(node_item(listed, i), "port", "number", NULL));
}

static void read_rule(struct balancing *b, const struct balancing_rule *rule)
{
    const struct policy top = {node_get(rule->spec, "trafficPolicy"), ".spec.trafficPolicy"};
    const struct node *subsets = node_get(rule->spec, "subsets");

    read_policy(b, rule->origin, top, top);
    for (size_t i = 0; i < node_length(subsets); i++) {
        const struct node *subset = node_item(subsets, i), *labels = node_get(subset, "labels");
        const char *name = node_scalar(node_get(subset, "name"));

        if (!is_used(b, name) || is_of_others(b, labels))
            continue;
        for (size_t k = 0; k < node_member_count(labels); k++)
            if (tells_versions_apart(b, &labels->u.map.members[k]))
                add_skew(b, (struct skew){SKEW_SUBSET, &labels->u.map.members[k],
                                          arena_printf(b->arena, ".spec.subsets[%zu].labels", i),
                                          name, .origin = rule->origin});
        read_policy(b, rule->origin,
                    (struct policy){node_get(subset, "trafficPolicy"),
                                    arena_printf(b->arena, ".spec.subsets[%zu].trafficPolicy", i)},
                    top);
    }
}

const struct skew *balancing_skews(struct balancing *b)
{
    struct nearby_setting nearby[NEARBY_SETTINGS_MAX];
    const size_t count = service_nearby_settings(
        node_get(b->service, "spec"), node_at(b->service, "metadata", "annotations", NULL), nearby);
    const struct member *affinity = node_member(node_get(b->service, "spec"), "sessionAffinity");

    if (affinity && node_is(affinity->value, "ClientIP"))
        add_skew(b, (struct skew){SKEW_SOURCE_HASH, affinity, .path = ".spec"});
    for (size_t i = 0; i < count; i++)
        add_skew(
            b, (struct skew){SKEW_NEARBY, nearby[i].member,
                             .path = nearby[i].is_annotation ? ".metadata.annotations" : ".spec"});
    for (const struct balancing_rule *rule = b->rules; rule; rule = rule->next)
        read_rule(b, rule);
    return b->skews;
}

unsigned balancing_skew_bits(struct balancing *b)
{
    unsigned bits = 0;

    for (const struct skew *s = balancing_skews(b); s; s = s->next)
        bits |= SKEW_BIT(s->kind);
    return bits;
}
