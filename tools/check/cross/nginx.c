/*
 * Ingresses that defeat a release with ingress-nginx: CM629 for a host without series, CM742 for
 * one that leads to NAME-canary, CM735 for one that spells the port differently, and CM774 for one
 * of another controller.
 */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/router/ingress_class.h"
#include "adapters/router/route_view.h"
#include "tools/check/cross/cross.h"

#define CLASS_KIND "IngressClass"

struct search {
    struct pass *p;
    struct cross_index by_backend;
    const struct canary_record *cd;
    const struct summary *source;
    struct route_view view; /* of the source */
    const char *apex;
};

void cross_read_ingress_class(struct cross *x, const struct node *root, struct seat seat)
{
    const char *name = node_text(node_at(root, "metadata", "name", NULL));
    struct compared o = {.seat = seat};

    if (!node_is(node_get(root, "kind"), CLASS_KIND) || *name == '\0')
        return;
    o.key = cross_key(CLASS_KIND, name);
    o.name = cross_name(x, name);
    o.root = cross_copy_node(x, root, 0);
    cross_push(x, &x->compared, &o);
}

bool cross_reads_nginx(const struct spec *s)
{
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) {
        const struct metric_spec *m = &s->analysis.metrics[i];

        if (m->series || metric_is_success_rate(m) || metric_is_duration(m)
                ? strcmp(builtin_name(builtin_of(s)), "nginx") == 0
                : m->query && strstr(m->query, "nginx_ingress_"))
            return true;
    }
    return false;
}

static struct route_view view_of(const struct search *s, const struct summary *ingress)
{
    return route_view_read(check_scratch(s->p->c), ROUTE_INGRESS, ingress->root);
}

static bool leads_to(const struct route_rule *r, const char *service)
{
    return r->backends && r->backends->kind == BACKEND_SERVICE &&
           strcmp(r->backends->name, service) == 0;
}

static void index_ingresses(struct search *s)
{
    struct cross *x = s->p->x;
    const struct summary *o = x->objects.items;

    for (size_t i = 0; i < x->objects.count; i++, o++) {
        if (o->kind != KIND_INGRESS)
            continue;
        for (const struct route_rule *r = view_of(s, o).rules; r != NULL; r = r->next)
            if (r->backends)
                cross_index_add(x, &s->by_backend, cross_key("", r->backends->name), o->ns,
                                &o->seat, o);
        arena_clear(check_scratch(s->p->c));
    }
}

static void report(const struct search *s, enum rule_id rule, const struct summary *o,
                   const char *hint, const char *what)
{
    struct cross *x = s->p->x;

    cross_use(x, "Ingress", &o->seat, o->ns, o->name);
    check_find_about(
        s->p->c, caused_by(cross_text(x, s->cd->name)), check_rules[rule].severity, rule,
        o->seat.file, o->line, o->col, ".spec.rules", hint,
        check_text(s->p->c, "Ingress %s %s", cross_full_name(s->p, o->ns, o->name), what));
}

/* Find the IngressClass of the Canary's Ingress, or return NULL. */
static const struct node *find_class(const struct search *s)
{
    const void *const *list =
        cross_around(s->p, &s->p->compared, s->cd, cross_key(CLASS_KIND, s->view.ingress_class));

    for (const struct compared *o; (o = *list++) != NULL;) {
        if (cross_belongs(s->p->x, s->cd, &o->seat)) {
            cross_use(s->p->x, CLASS_KIND, &o->seat, 0, o->name);
            return o->root;
        }
    }
    return NULL;
}

static void check_controller(const struct search *s)
{
    const char *other =
        ingress_other_controller(s->source->root, s->view.ingress_class, find_class(s));

    if (other != NULL)
        report(s, CM774, s->source,
               "use a class whose controller reads the annotations of ingress-nginx, or change to "
               "replica-based steps or the Gateway API",
               check_text(s->p->c,
                          "belongs to %s, which ignores the weights of provider nginx, so a new "
                          "version gets all requests or none",
                          other));
}

static void check_hosts(const struct search *s)
{
    for (const struct route_rule *r = s->view.rules; r != NULL && !r->is_default; r = r->next) {
        const char *host = r->matches->host;

        if (!leads_to(r, s->apex) || (*host != '\0' && *host != '*'))
            continue;
        report(
            s, CM629, s->source,
            "start the controller with --metrics-per-undefined-host, or name each host",
            check_text(
                s->p->c,
                "has %s%s, whose requests ingress-nginx does not count by default, so a good release may fail",
                *host ? "the wildcard host " : "a rule without a host", host));
        return;
    }
}

/* Is `o` another Ingress of the source's controller, and no canary Ingress? */
static bool is_neighbour(const struct search *s, const struct summary *o)
{
    const char *own = s->view.ingress_class, *other = view_of(s, o).ingress_class;

    return o->name != s->source->name && (!*own || !*other || strcmp(own, other) == 0) &&
           !node_is(node_at(o->root, "metadata", "annotations",
                            "nginx.ingress.kubernetes.io/canary", NULL),
                    "true") &&
           cross_belongs(s->p->x, s->cd, &o->seat);
}

/* Is `port` the number or the name of the Canary's port? */
static bool is_own_port(const struct search *s, const char *port)
{
    const struct summary *service =
        cross_meant(s->p->x, s->cd, KIND_SERVICE, s->cd->ns, s->cd->apex);
    const struct node *ports = service ? node_at(service->root, "spec", "ports", NULL) : NULL;

    for (size_t i = 0; i < node_length(ports); i++)
        if (node_is(node_get(node_item(ports, i), "name"), port))
            port = or_default(node_scalar(node_get(node_item(ports, i), "port")), "");
    return strtoll(port, NULL, 10) == json_int(s->cd->reach, "port", -1) ||
           strcmp(port, json_str_or(s->cd->reach, "portName", "http")) == 0;
}

/* Return how the source writes the Canary's port, or NULL if it also writes it as `port`. */
static const char *other_spelling(const struct search *s, const char *port)
{
    const char *found = NULL;

    for (const struct route_rule *r = s->view.rules; r != NULL && !r->is_default; r = r->next) {
        if (leads_to(r, s->apex) && strcmp(r->backends->port, port) == 0)
            return NULL;
        if (found == NULL && leads_to(r, s->apex) && is_own_port(s, r->backends->port))
            found = r->backends->port;
    }
    return found;
}

/* Report a port that is spelt differently, because the controller keys its backends by that text.
 */
static void check_spelling(const struct search *s, const struct summary *o)
{
    for (const struct route_rule *r = view_of(s, o).rules; r != NULL; r = r->next) {
        const char *own = leads_to(r, s->apex) && is_own_port(s, r->backends->port)
                              ? other_spelling(s, r->backends->port)
                              : NULL;

        if (own == NULL)
            continue;
        report(
            s, CM735, o, check_text(s->p->c, "write the port as %s in both", own),
            check_text(
                s->p->c,
                "calls the port %s, and Ingress %s calls it %s, so its requests never reach the new version",
                r->backends->port, cross_text(s->p->x, s->source->name), own));
        return;
    }
}

static void check_neighbours(struct search *s)
{
    const char *canary = or_abort(arena_printf(check_scratch(s->p->c), "%s-canary", s->apex));
    const void *const *list = cross_around(s->p, &s->by_backend, s->cd, cross_key("", canary));

    for (const struct summary *o; (o = *list++) != NULL;)
        if (is_neighbour(s, o))
            report(
                s, CM742, o, "remove that rule",
                check_text(
                    s->p->c,
                    "leads to Service %s, so ingress-nginx either ignores the Canary's weights or answers that Ingress with 404",
                    canary));
    list = cross_around(s->p, &s->by_backend, s->cd, cross_key("", s->apex));
    for (const struct summary *o; (o = *list++) != NULL;)
        if (is_neighbour(s, o))
            check_spelling(s, o);
}

void cross_check_nginx(struct pass *p)
{
    struct search s = {.p = p, .cd = p->x->canaries.items};
    bool is_indexed = false;

    for (size_t i = 0; p->have[KIND_INGRESS] && i < p->x->canaries.count; i++, s.cd++) {
        s.source = json_bool(s.cd->reach, "nginx", false) ? cross_source_ingress(p->x, s.cd) : NULL;
        if (s.source == NULL)
            continue;
        if (!is_indexed)
            index_ingresses(&s);
        is_indexed = true;
        s.view = view_of(&s, s.source);
        s.apex = cross_text(p->x, s.cd->apex);
        check_controller(&s);
        if (s.cd->reads_nginx)
            check_hosts(&s);
        check_neighbours(&s);
        arena_clear(check_scratch(p->c));
    }
    free(s.by_backend.entries.items);
}
