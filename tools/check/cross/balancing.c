/* Routing that starves or floods the new pods behind a shared Service: CM766 to CM769. */
#include "adapters/router/balancing.h"
#include "adapters/base/words.h"
#include "adapters/manifest/pod_total.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/probe_filter.h"
#include "adapters/metrics/queries/query_probes.h"
#include "adapters/router/reach.h"
#include "tools/check/cross/cross.h"
#include "tools/check/state.h"

#define RULE_KIND "DestinationRule"
#define OR_ROUTER ", or use copy mode with a router"

/* The query of a metric that can fail a release and has no MetricTemplate. */
struct own_query {
    const char *metric, *text;
    const struct node *variables;
    struct own_query *next;
    bool drops_usual_probes; /* the operator leaves them out (probe_filter.h) */
};

/* ---- reading ---- */

void cross_read_wide_setting(struct cross *x, const struct node *root, struct compared o,
                             uint32_t line_base)
{
    const char *kind = node_text(node_get(root, "kind"));
    const bool is_namespace = balancing_namespace_setting(root) != NULL;

    if (!is_namespace &&
        (strcmp(kind, RULE_KIND) != 0 || *node_text(node_at(root, "spec", "host", NULL)) != '*'))
        return;
    o.key = cross_key(kind, ANY_HOST);
    o.name = cross_name(x, node_text(node_at(root, "metadata", "name", NULL)));
    o.service_ns = is_namespace ? o.name : 0;
    o.root = cross_copy_node(x, root, line_base);
    cross_push(x, &x->compared, &o);
}

static const char *own_text(const struct spec *s, const struct metric_spec *m)
{
    if (m->series || (m->query && *m->query))
        return m->series ? m->series : m->query;
    if ((metric_is_success_rate(m) || metric_is_duration(m)) &&
        builtin_reads_application(builtin_of(s)))
        return LIBRARY_REQUESTS;
    return NULL;
}

void cross_read_balanced(struct cross *x, struct check *c, const struct canary_view *v,
                         struct canary_record *cd)
{
    const struct spec *s = &v->said.spec;

    cd->is_balanced = s->weight_by_pods && !s->is_worker && spec_strategy(s) == STRATEGY_CANARY;
    cd->skips_analysis = v->skip_analysis;
    for (uint32_t i = s->analysis.metric_count; cd->is_balanced && i-- > 0;) {
        const struct metric_spec *m = &s->analysis.metrics[i];
        const char *text = m->observe_only || m->template_name ? NULL : own_text(s, m);
        struct own_query *q = text ? arena_alloc(c->keep, sizeof *q) : NULL;

        if (q == NULL)
            continue;
        *q = (struct own_query){
            check_text(c, "%.80s", m->name), check_text(c, "%s", text),
            cross_copy_node(x, node_get(node_item(v->metrics, i), "templateVariables"), 0),
            cd->own_queries, probe_filter_applies(s, m)};
        cd->own_queries = q;
    }
}

/* ---- what is around the Service ---- */

struct shared_service {
    struct pass *p;
    const struct canary_record *cd;
    const struct summary *service; /* or NULL */
    struct balancing balancing;
};

static void add_objects(struct shared_service *s, const char *kind, const char *name)
{
    struct cross *x = s->p->x;
    const void *const *list = cross_around(s->p, &s->p->compared, s->cd, cross_key(kind, name));

    for (const struct compared *o; (o = *list++) != NULL;)
        if (cross_belongs(x, s->cd, &o->seat) &&
            balancing_add(&s->balancing, o->root, cross_text(x, o->ns), o) && s->cd->is_balanced)
            cross_use(x, kind, &o->seat, o->ns, o->name);
}

static struct shared_service shared_service_of(struct pass *p, const struct canary_record *cd)
{
    const struct summary *service =
        p->have[KIND_SERVICE] ? cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cd->apex) : NULL;
    const struct summary *target = p->x->compared.count > 0 ? cross_target(p->x, cd) : NULL;
    struct shared_service s = {
        p,
        cd,
        service,
        {.arena = check_scratch(p->c),
         .ns = cross_text(p->x, cd->ns == 0 && service ? service->ns : cd->ns),
         .name = cross_text(p->x, cd->apex),
         .service = service ? service->root : NULL,
         .deployment = target ? target->root : NULL}};

    if (target && cd->is_balanced && !cd->in_place)
        s.balancing.renamed_label = cross_version_label(target).key;
    if (p->x->compared.count > 0) {
        add_objects(&s, RULE_KIND, s.balancing.name);
        add_objects(&s, RULE_KIND, ANY_HOST);
        add_objects(&s, "Namespace", ANY_HOST);
        add_objects(&s, "VirtualService", s.balancing.name);
    }
    return s;
}

bool cross_suits_in_place(struct pass *p, const struct canary_record *cd)
{
    struct shared_service s = shared_service_of(p, cd);

    s.balancing.renamed_label = NULL;
    return balancing_skews(&s.balancing) == NULL;
}

const char *cross_suitable_hint(struct pass *p, const struct canary_record *cd, const char *hint)
{
    static const char *const offers[] = {REACH_OR_IN_PLACE, REACH_ALL_IN_PLACE};

    for (size_t i = 0; hint && cd && i < sizeof offers / sizeof *offers; i++) {
        const char *at = strstr(hint, offers[i]);

        if (at && !cross_suits_in_place(p, cd))
            return check_text(p->c, "%.*s%s", (int)(at - hint), hint, at + strlen(offers[i]));
    }
    return hint;
}

/* ---- probes ---- */

/* Render the query for this Canary. Returns NULL on failure, which other rules report. */
static const char *rendered(const struct shared_service *s, const struct own_query *q)
{
    const struct metric_model model = cross_model(s->p, s->cd, q->variables);

    return query_fill(s->balancing.arena, q->text, &model, FILL_NAMES).text;
}

/* Describe a probe whose requests the query may count, for a message. NULL if there is none. */
static const char *counted_probe(const struct shared_service *s, const struct own_query *q,
                                 bool is_promql)
{
    struct arena *arena = s->balancing.arena;
    const char *query = rendered(s, q);

    if (query && s->balancing.deployment == NULL)
        return !q->drops_usual_probes && query_may_count_probe(arena, query, is_promql, NULL)
                   ? "probes"
                   : NULL;
    for (struct probe_walk w = {0}; query && balancing_next_probe(s->balancing.deployment, &w);) {
        const char *path = or_default(containers_probe_path(arena, w.probe), GRPC_PROBE_PATH);

        if (!(q->drops_usual_probes && probe_filter_has_path(path)) &&
            query_may_count_probe(arena, query, is_promql, path))
            return arena_printf(arena, "the probe %.100s", path);
    }
    return NULL;
}

struct doubt {
    const char *metric, *probe; /* NULL = no metric counts a probe */
    const char *hint;
};

static struct doubt doubt_of_template(const struct shared_service *s, const struct ref *r)
{
    const struct summary *o = cross_meant(s->p->x, s->cd, KIND_METRIC_TEMPLATE, r->ns, r->name);
    const struct own_query q = {node_text(node_get(r->metric, "name")), o ? o->source.query : NULL,
                                node_get(r->metric, "templateVariables"), NULL, false};

    if (o == NULL)
        return (struct doubt){q.metric, "probes",
                              "give the file of its MetricTemplate too, and leave the probes out "
                              "of that query"};
    return (struct doubt){q.metric, counted_probe(s, &q, o->source.is_promql),
                          "leave the probes out of its query, as with path!~\"/healthz|/readyz\"; "
                          "or use a sidecar's series, or TCP or exec probes"};
}

static struct doubt first_doubt(const struct shared_service *s)
{
    const struct ref *refs = (const struct ref *)s->p->x->refs.items;
    struct doubt d = {0};

    for (const struct own_query *q = s->cd->own_queries; q && !d.probe; q = q->next)
        d = (struct doubt){q->metric, counted_probe(s, q, true),
                           "leave the probes out, as with ignore.path=/healthz,/readyz in "
                           "coalmine.dev/series or a matcher in the query; or use a sidecar's "
                           "series, or TCP or exec probes"};
    for (uint32_t i = s->cd->refs; i < s->cd->refs + s->cd->ref_count && !d.probe; i++)
        if (refs[i].kind == REF_TEMPLATE && !refs[i].is_observed)
            d = doubt_of_template(s, &refs[i]);
    return d;
}

/* ---- findings ---- */

static void report(const struct shared_service *s, enum rule_id rule, const struct skew *skew,
                   const char *what, const char *hint)
{
    const struct compared *o = skew->origin;
    const struct seat *seat = o ? &o->seat : s->service ? &s->service->seat : &s->cd->seat;
    struct check *c = s->p->c;

    check_find_about(c, caused_by(cross_text(s->p->x, s->cd->name)), check_rules[rule].severity,
                     rule, seat->file, skew->setting->line, skew->setting->col,
                     check_text(c, "%s.%s", skew->path, skew->setting->key), hint, what);
}

static void report_zones(const struct shared_service *s, const struct skew *skew, const char *cause,
                         const char *cure)
{
    report(s, CM767, skew,
           check_text(s->p->c,
                      "%s, so the new pods of Canary %s may get no request, or far more than "
                      "their share",
                      cause, cross_text(s->p->x, s->cd->name)),
           check_text(s->p->c,
                      "%s" OR_ROUTER "; with one zone, or callers in every zone, write "
                      "`# coalmine: ignore CM767 REASON` above this line",
                      cure));
}

/*
 * List the settings in the Canary's spec.service that prefer nearby pods, and return their count.
 * In copy mode, the operator gives them to the Service that both versions share.
 */
static size_t own_nearby_settings(const struct canary_record *cd, struct nearby_setting *ret_all)
{
    return cd->in_place ? 0
                        : service_nearby_settings(cd->service,
                                                  node_at(cd->service, "apex", "annotations", NULL),
                                                  ret_all);
}

static void report_nearby(const struct shared_service *s, const struct skew *skew)
{
    struct nearby_setting own[NEARBY_SETTINGS_MAX];
    const bool is_repeated = s->service && own_nearby_settings(s->cd, own) > 0;

    report_zones(s, skew, check_text(s->p->c, "Service %s prefers nearby pods", s->balancing.name),
                 check_text(s->p->c, "remove %s%s", skew->setting->key,
                            is_repeated ? " here and from the Canary's spec.service" : ""));
}

static void report_ejection(const struct shared_service *s, const struct skew *skew)
{
    const struct doubt d = first_doubt(s);

    if (d.probe)
        report(s, CM769, skew,
               check_text(s->p->c,
                          "outlier detection ejects a failing pod, and metric %.80s of Canary %s "
                          "may count %s, so a version that fails every request can be promoted",
                          d.metric, cross_text(s->p->x, s->cd->name), d.probe),
               d.hint);
}

static void report_skew(const struct shared_service *s, const struct skew *skew)
{
    const char *canary = cross_text(s->p->x, s->cd->name);
    struct check *c = s->p->c;

    switch (skew->kind) {
    case SKEW_SUBSET:
        report(s, CM766, skew,
               check_text(c,
                          "a route uses subset %.63s, whose label %.100s tells the versions of "
                          "Canary %s apart: one of them gets all requests, and a rollback or a "
                          "promotion can leave the subset without pods",
                          skew->subset, skew->setting->key, canary),
               "route to the Service without the subset, or remove this label from it" OR_ROUTER);
        break;
    case SKEW_NEARBY:
        report_nearby(s, skew);
        break;
    case SKEW_FAILOVER:
        report_zones(s, skew, "outlier detection makes Istio prefer the caller's zone",
                     "set loadBalancer.localityLbSetting.enabled to false beside it");
        break;
    case SKEW_DISTRIBUTE:
        report_zones(s, skew, "Istio splits the requests by zone",
                     "set localityLbSetting.enabled to false");
        break;
    case SKEW_ZONE_AWARE:
        report_zones(s, skew, "Istio prefers the caller's zone",
                     "set zoneAwareLbSetting.enabled to false");
        break;
    case SKEW_NAMESPACE:
        report_zones(s, skew, "Istio prefers nearby pods in this namespace",
                     "move this annotation to the other Services");
        break;
    case SKEW_SOURCE_HASH:
        report(s, CM768, skew,
               check_text(c,
                          "%s chooses the pod by the source address, so with few callers the "
                          "new pods of Canary %s may get no request, or all of them",
                          skew->origin ? "Istio" : "kube-proxy", canary),
               skew->origin
                   ? "hash a header (httpHeaderName) or a cookie (httpCookie) instead" OR_ROUTER
                   : "remove sessionAffinity" OR_ROUTER);
        break;
    case SKEW_EJECTION:
        report_ejection(s, skew);
        break;
    }
}

void cross_check_balancing(struct pass *p, const struct canary_record *cd)
{
    struct nearby_setting own[NEARBY_SETTINGS_MAX];
    struct shared_service s;
    size_t own_count;

    if (!cd->is_balanced)
        return;
    s = shared_service_of(p, cd);
    own_count = cd->skips_analysis ? 0 : own_nearby_settings(cd, own);
    for (const struct skew *skew = balancing_skews(&s.balancing); skew; skew = skew->next) {
        if (!cd->skips_analysis || skew->kind == SKEW_SUBSET)
            report_skew(&s, skew);
        own_count = skew->kind == SKEW_NEARBY ? 0 : own_count; /* that hint names both places */
    }
    s.service = NULL;
    for (size_t i = 0; i < own_count; i++)
        report_nearby(&s,
                      &(struct skew){SKEW_NEARBY, own[i].member,
                                     .path = own[i].is_annotation ? ".spec.service.apex.annotations"
                                                                  : ".spec.service"});
}
