/*
 * Compares what the two providers make of each field of a Canary. A field is carried over if both
 * read it, or neither does. Every other field is reported.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/istio_ports.h"
#include "adapters/router/service_fields.h"
#include "tools/convert/rewriting.h"

/* Fields of spec.service that describe the Services, and so mean the same to every provider. */
#define NEUTRAL_FIELDS                                                                             \
    "name port portName targetPort appProtocol portDiscovery headless trafficDistribution apex "   \
    "primary canary unmanagedMetadata meshName"
/* Fields that ways_compare() covers. */
#define HOST_FIELDS "hosts gateways gatewayRefs match"
/* Fields that provider_ignores_service_field() knows. */
#define ROUTE_FIELDS                                                                               \
    "rewrite retries timeout backendTimeout headers corsPolicy trafficPolicy mirror delegation "   \
    "backends"

static bool is_listed(const char *name, const char *names)
{
    return part_is_listed(name, strlen(name), names);
}

static bool is_set(const struct node *n)
{
    if (n->kind == NODE_BOOL)
        return n->u.boolean;
    return node_length(n) > 0 || node_member_count(n) > 0 || *convert_text(n) != '\0';
}

/* Has a finding of `check` been reported for `path`, or for a field above or below it? */
static bool is_reported(const struct rewriting *r, const char *path)
{
    for (const struct reported *s = r->reported; s != NULL; s = s->next) {
        const size_t a = strlen(s->path), b = strlen(path), len = a < b ? a : b;

        if (strncmp(s->path, path, len) == 0 && strchr(".[", a < b ? path[len] : s->path[len]))
            return true;
    }
    return false;
}

/* Report the member `m` of the map at `parent`, unless it is absent, empty or reported already. */
static void report(const struct rewriting *r, const char *kind, const char *parent,
                   const struct member *m, const char *what, const char *hint)
{
    const char *path = m && parent ? arena_printf(r->arena, "%s.%s", parent, m->key) : NULL;

    if (path != NULL && is_set(m->value) && !is_reported(r, path)) {
        const struct node key = node_of_key(m);

        convert_say_at(r, kind, &key, path, or_no_memory(what), hint);
    }
}

/* Report the member `m` if only one of the two providers reads it. */
static void compare(const struct rewriting *r, const char *parent, const struct member *m,
                    bool was_read, bool is_read)
{
    if (m == NULL || was_read == is_read)
        return;
    if (was_read)
        report(r, LOST, parent, m,
               arena_printf(r->arena, "provider %s cannot use this %s", r->c->provider, m->key),
               "see whether the new provider has a policy for it");
    else
        report(r, CHANGED, parent, m,
               arena_printf(r->arena, "provider %s ignored %s, and now it applies", r->from,
                            m->key),
               "remove it to serve requests as before");
}

/* ---- conditions ---- */

/* Does the matcher use only forms of `forms`, a set of enum match_form? */
static bool has_forms(const struct node *matcher, unsigned forms)
{
    return forms != 0 && (!node_get(matcher, "exact") || (forms & MATCH_EXACT)) &&
           (!node_get(matcher, "prefix") || (forms & MATCH_PREFIX)) &&
           (!node_get(matcher, "suffix") || (forms & MATCH_SUFFIX)) &&
           (!node_get(matcher, "regex") || (forms & MATCH_REGEX));
}

static bool have_forms(const struct node *matchers, unsigned forms)
{
    for (size_t i = 0; i < node_member_count(matchers); i++) {
        if (!has_forms(matchers->u.map.members[i].value, forms))
            return false;
    }
    return true;
}

/* Does the provider apply the condition `m` of an entry of spec.service.match? */
static bool reads_service_condition(const struct provider_features *f, const struct member *m)
{
    if (f == &features_istio || strcmp(m->key, "uri") == 0) /* ways_compare() covers paths */
        return true;
    if (strcmp(m->key, "headers") == 0)
        return have_forms(m->value, f->service_headers);
    if (strcmp(m->key, "queryParams") == 0)
        return have_forms(m->value, f->service_query_params);
    return strcmp(m->key, "method") == 0 && f->service_method && has_forms(m->value, MATCH_EXACT);
}

/* Does the provider apply the condition `m` of an entry of spec.analysis.match? */
static bool reads_ab_condition(const struct provider_features *f, const struct member *m)
{
    if (strcmp(m->key, "headers") == 0)
        return have_forms(m->value, f->ab_headers);
    if (strcmp(m->key, "queryParams") == 0)
        return have_forms(m->value, f->ab_query_params);
    return strcmp(m->key, "sourceLabels") == 0 ? f->ab_source_labels : f == &features_istio;
}

static void compare_conditions(const struct rewriting *r, const struct node *list, const char *path,
                               bool (*reads)(const struct provider_features *,
                                             const struct member *))
{
    for (size_t i = 0; i < node_length(list); i++) {
        const struct node *entry = node_item(list, i);

        for (size_t k = 0; k < node_member_count(entry); k++) {
            const struct member *m = &entry->u.map.members[k];

            if (strcmp(m->key, "name") != 0)
                compare(r, arena_printf(r->arena, "%s[%zu]", path, i), m, reads(r->old, m),
                        reads(r->new, m));
        }
    }
}

/* ---- spec.service ---- */

/* Report a list of parents that names several gateways, because the new list names one. */
static void compare_gateways(const struct rewriting *r, const char *name, bool was_read,
                             bool is_read)
{
    const struct node *list = node_get(r->service, name);
    size_t count = 0;

    for (size_t i = 0; i < node_length(list); i++)
        count += !node_is(node_item(list, i), "mesh") &&
                 !node_is(node_get(node_item(list, i), "kind"), "Service");
    if (count > 1 && was_read && !is_read)
        report(r, LOST, ".spec.service", node_member(r->service, name),
               "the route had several gateways, and only one is replaced",
               "attach the new route to the others too");
}

static void compare_service(const struct rewriting *r)
{
    const struct provider_features *old = r->old, *new = r->new;
    const struct service_spec *s = &r->before.objects.service;

    for (size_t i = 0; i < node_member_count(r->service); i++) {
        const struct member *m = &r->service->u.map.members[i];

        if (is_listed(m->key, ROUTE_FIELDS))
            compare(r, ".spec.service", m, !provider_ignores_service_field(old, m->key),
                    !provider_ignores_service_field(new, m->key));
        else if (!is_listed(m->key, NEUTRAL_FIELDS " " HOST_FIELDS))
            report(r, LOST, ".spec.service", m, "convert does not know this field",
                   "'coalmine check' names the nearest valid one");
    }
    if (old->cors_policy && new->cors_policy)
        compare(r, ".spec.service.corsPolicy",
                node_member(node_get(r->service, "corsPolicy"), "allowOrigins"),
                old->cors_allow_origins, new->cors_allow_origins);
    if (old->tcp && new->gateway_refs && istio_is_opaque(s->app_protocol, s->port_name))
        report(r, CHANGED, ".spec.service",
               node_member(r->service, *s->app_protocol ? "appProtocol" : "portName"),
               "Istio passed connections on, and an HTTPRoute carries only HTTP", NULL);
    compare_gateways(r, "gateways", old == &features_istio, new->gateways);
    compare_gateways(r, "gatewayRefs", old->gateway_refs, new->gateway_refs);
    compare_conditions(r, node_get(r->service, "match"), ".spec.service.match",
                       reads_service_condition);
}

/* ---- spec.analysis ---- */

static void compare_analysis(const struct rewriting *r)
{
    const struct provider_features *old = r->old, *new = r->new;
    const struct member *match = node_member(r->analysis, "match");

    compare(r, ".spec.analysis", node_member(r->analysis, "mirror"), old->mirror != MIRROR_NONE,
            new->mirror != MIRROR_NONE);
    compare(r, ".spec.analysis", node_member(r->analysis, "sessionAffinity"),
            old->affinity != AFFINITY_NONE, new->affinity != AFFINITY_NONE);
    if (old->affinity != AFFINITY_NONE && new->affinity != AFFINITY_NONE)
        compare(r, ".spec.analysis.sessionAffinity",
                node_member(node_get(r->analysis, "sessionAffinity"), "primaryCookieName"),
                old->affinity == AFFINITY_CANARY_AND_PRIMARY,
                new->affinity == AFFINITY_CANARY_AND_PRIMARY);
    /* matches.c translates the matches of ingress-nginx, and reports what it leaves out. */
    if (match == NULL || r->after.spec.analysis.match_count == 0 || old->ab == MATCH_LOGIC_NGINX)
        return;
    if (old->ab == MATCH_LOGIC_NONE || new->ab == MATCH_LOGIC_NONE)
        compare(r, ".spec.analysis", match, old->ab != MATCH_LOGIC_NONE,
                new->ab != MATCH_LOGIC_NONE);
    else if (old->ab == MATCH_LOGIC_ALL_AND && new->ab != old->ab && node_length(match->value) > 1)
        report(r, CHANGED, ".spec.analysis", match,
               "a request had to match all entries, and now one is enough",
               "put the conditions into one entry");
    else
        compare_conditions(r, match->value, ".spec.analysis.match", reads_ab_condition);
}

void fields_compare(const struct rewriting *r)
{
    if (r->old == r->new)
        return;
    compare_service(r);
    compare_analysis(r);
}
