/* Linkerd: CM627 for a route that it ignores, and CM743 for a metric that misses requests for /. */
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/containers.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/linkerd_probes.h"
#include "adapters/metrics/queries/requests.h"
#include "tools/check/cross/cross.h"

#define PROFILE "ServiceProfile"
#define INJECT "linkerd.io/inject"

/* ---- reading ---- */

static const char *injection_of(const struct node *object)
{
    return node_text(node_at(object, "metadata", "annotations", INJECT, NULL));
}

void cross_read_linkerd_object(struct cross *x, struct check *c, const char *kind,
                               const struct node *root, struct compared o, uint32_t line_base)
{
    const bool is_profile = strcmp(kind, PROFILE) == 0 &&
                            node_length(node_at(root, "spec", "routes", NULL)) +
                                    node_length(node_at(root, "spec", "dstOverrides", NULL)) >
                                0;
    const char *name, *dot;

    if (!is_profile &&
        (strcmp(kind, "Namespace") != 0 || strcmp(injection_of(root), "enabled") != 0))
        return;
    name = node_text(node_at(root, "metadata", "name", NULL));
    dot = strchr(name, '.');
    o.name = o.service_ns = cross_name(x, name);
    o.key = cross_key(INJECT, "");
    if (is_profile) { /* it is called SERVICE.NAMESPACE.svc.DOMAIN, and may be in a caller's
                         namespace */
        if (dot == NULL || strstr(dot + 1, ".svc.") == NULL)
            return;
        o.key = cross_key(PROFILE, check_text(c, "%.*s", (int)(dot - name), name));
        o.service_ns = cross_name(x, check_text(c, "%.*s", (int)strcspn(dot + 1, "."), dot + 1));
    }
    o.root = cross_copy_node(x, root, line_base);
    cross_push(x, &x->compared, &o);
}

/* Does the query leave out all of Linkerd's route `probe`? `query` may be NULL. */
static bool drops_probe_path(const char *query)
{
    return query && strstr(query, LINKERD_NO_PROBE_PATH) && !strstr(query, "tls=");
}

void cross_read_linkerd(const struct canary_view *v, struct canary_record *cd)
{
    const struct spec *s = &v->said.spec;
    const struct requests *named = builtin_named_series(s);

    cd->reads_linkerd = named && is_same_text(named->family, "linkerd");
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) {
        const struct metric_spec *m = &s->analysis.metrics[i];

        cd->drops_probe_path |=
            !m->observe_only && drops_probe_path(m->series ? m->series : m->query);
    }
}

/* ---- probes ---- */

/* Does a metric that can fail a release leave out the probe's path? */
static bool misses_probe_path(struct pass *p, const struct canary_record *cd)
{
    const struct ref *refs = p->x->refs.items;

    for (uint32_t i = cd->refs; i < cd->refs + cd->ref_count; i++) {
        const struct summary *template =
            refs[i].kind == REF_TEMPLATE && !refs[i].is_observed
                ? cross_meant(p->x, cd, KIND_METRIC_TEMPLATE, refs[i].ns, refs[i].name)
                : NULL;

        if (template && drops_probe_path(template->source.query))
            return true;
    }
    return cd->drops_probe_path;
}

/* Does a probe ask for / on a port that users call? Linkerd knows probes by port and path. */
static bool probes_root(struct pass *p, const struct canary_record *cd,
                        const struct summary *target)
{
    for (struct probe_walk w = {0}; containers_next_probe(cross_pod_spec(target), &w);)
        if (is_same_text(containers_probe_path(check_scratch(p->c), w.probe), "/") &&
            cross_may_serve_port(p, cd, target, node_at(w.probe, "httpGet", "port", NULL)))
            return true;
    return false;
}

static void check_probe(struct pass *p, const struct canary_record *cd,
                        const struct summary *target)
{
    if (target && misses_probe_path(p, cd) && probes_root(p, cd, target))
        check_find_at(
            p->c, check_rules[CM743].severity, CM743, cd->seat.file, cd->line, cd->col,
            ".spec.analysis.metrics",
            "give the probes a path of their own, such as /healthz; or use the built-in metrics "
            "with coalmine.dev/series: linkerd-root" NOT_IN_FLAGGER("that"),
            check_text(
                p->c,
                "a probe of %s asks for /, so Linkerd takes every GET of / for a probe, and the metrics of Canary %s leave those requests out",
                cross_text(p->x, cd->target), cross_text(p->x, cd->name)));
}

/* ---- the route ---- */

static const struct compared *first_around(struct pass *p, const struct canary_record *cd,
                                           uint64_t key)
{
    const void *const *list = cross_around(p, &p->compared, cd, key);
    const struct compared *o = *list;

    while (o != NULL && !cross_belongs(p->x, cd, &o->seat))
        o = *++list;
    return o;
}

static void check_profile(struct pass *p, const struct canary_record *cd, const char *service)
{
    const struct compared *o = first_around(p, cd, cross_key(PROFILE, service));
    const struct node *name = o ? node_at(o->root, "metadata", "name", NULL) : NULL;

    if (name == NULL)
        return;
    cross_use(p->x, PROFILE, &o->seat, o->ns, o->name);
    check_find_about(
        p->c, caused_by(cross_text(p->x, cd->name)), check_rules[CM627].severity, CM627,
        o->seat.file, name->line, name->col, ".spec",
        "delete the profile, which ends its retries and timeouts, and then restart the callers; until then they keep ignoring the route",
        check_text(p->c,
                   PROFILE
                   " %s has routes or dstOverrides, so Linkerd ignores the route of Canary %s",
                   cross_text(p->x, o->name), cross_text(p->x, cd->name)));
}

/* Do the pods, their namespace or the Canary's metrics show that the mesh is Linkerd? */
static bool is_in_linkerd(struct pass *p, const struct canary_record *cd,
                          const struct summary *target)
{
    const char *own = target ? injection_of(node_at(target->root, "spec", "template", NULL)) : "";

    if (*own != '\0')
        return strcmp(own, "disabled") != 0;
    return cd->reads_linkerd || misses_probe_path(p, cd) ||
           first_around(p, cd, cross_key(INJECT, ""));
}

static void report_filter(struct pass *p, const struct canary_record *cd, const char *path)
{
    check_find_at(
        p->c, check_rules[CM627].severity, CM627, cd->seat.file, cd->line, cd->col, path,
        "remove it",
        check_text(
            p->c,
            "Linkerd does not support %s, and ignores the route of Canary %s while it has that filter",
            path + 1, cross_text(p->x, cd->name)));
}

static void check_filters(struct pass *p, const struct canary_record *cd)
{
    static const char *const paths[] = {".spec.service.mirror", ".spec.service.rewrite",
                                        ".spec.service.corsPolicy"};

    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
        if (json_at(cd->reach, "says", strrchr(paths[i], '.') + 1, NULL))
            report_filter(p, cd, paths[i]);
    if (json_bool(cd->reach, "mirrors", false))
        report_filter(p, cd, ".spec.analysis.mirror");
}

void cross_check_linkerd(struct pass *p, const struct canary_record *cd)
{
    const struct summary *target = check_has_template(cd->target_kind) && p->have[cd->target_kind]
                                       ? cross_target(p->x, cd)
                                       : NULL;
    const struct node *parents = node_get(cd->service, "gatewayRefs");
    bool is_in_mesh = false;

    check_probe(p, cd, target);
    if (parents == NULL || !starts_with(cross_text(p->x, cd->provider), "gatewayapi"))
        return;
    for (size_t i = 0; i < node_length(parents); i++) {
        if (!node_is(node_get(node_item(parents, i), "kind"), "Service"))
            continue;
        is_in_mesh = true;
        check_profile(p, cd, node_text(node_get(node_item(parents, i), "name")));
    }
    if (is_in_mesh && is_in_linkerd(p, cd, target))
        check_filters(p, cd);
}
