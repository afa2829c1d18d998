#include "tools/init/policy/built_in.h"

#include "adapters/base/words.h"
#include "adapters/manifest/containers.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/probe_names.h"
#include "adapters/yaml/node.h"
#include "sim/service/buckets.h"
#include "tools/init/series/series_words.h"

#define USUAL_BOUND_MS 500.0

static const char *family_of(const char *provider)
{
    return builtin_name(builtin_find(provider, BUILTIN_STRICT));
}

double built_in_bound_ms(const char *provider)
{
    const struct proxy_buckets *b;
    enum bucket_set set;

    if (!model_buckets_of(family_of(provider), &set))
        return USUAL_BOUND_MS;
    b = &model_buckets[set];
    if (buckets_have_edge(b, USUAL_BOUND_MS))
        return USUAL_BOUND_MS;
    return b->bounds_ms[buckets_edges_up_to(b, USUAL_BOUND_MS)];
}

/* Does a probe ask for a path that users may call too, such as / or /products? */
static bool probes_users_path(const struct app *app)
{
    const struct node *pod = node_at(app->deployment->spec, "template", "spec", NULL);

    for (struct probe_walk w = {0}; containers_next_probe(pod, &w);) {
        const char *path = containers_probe_path(app->all->arena, w.probe);

        if (path && !is_usual_probe(path))
            return true;
    }
    return false;
}

static bool is_ambient(const struct node *metadata)
{
    return node_is(node_at(metadata, "labels", "istio.io/dataplane-mode", NULL), "ambient");
}

/* Check whether a waypoint may report the requests. The series `istio` would miss those. */
static bool may_have_waypoint(const struct app *app)
{
    const struct object *ns = app_object(app, "", "Namespace", NULL, app->ns);

    return is_ambient(node_at(app->deployment->spec, "template", "metadata", NULL)) ||
           (ns && is_ambient(node_get(ns->root, "metadata")));
}

/* Find the sidecar's series that count every failure of the built-in query, or PROXY_NONE. */
static enum proxy sidecar_of(const struct app *app)
{
    const char *family = family_of(app->provider);

    if (text_is(family, "linkerd")) /* the series `linkerd` leave out every GET of a probed path */
        return probes_users_path(app) ? PROXY_LINKERD_ROOT : PROXY_LINKERD;
    if (text_is(family, "istio") && app->mesh == MESH_ISTIO && !may_have_waypoint(app))
        return PROXY_ISTIO_SIDECAR;
    return PROXY_NONE;
}

void built_in_name_sidecar(struct app *app)
{
    struct judging *j = &app->judging;
    const enum proxy sidecar = sidecar_of(app);

    if (j->metrics != METRICS_BUILT_IN || sidecar == PROXY_NONE || app->former ||
        !app->wishes->queries)
        return;
    j->metrics = METRICS_QUERIES;
    j->requests = series_as_written(app, requests_of_proxy(sidecar));
}
