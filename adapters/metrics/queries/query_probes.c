#include "adapters/metrics/queries/query_probes.h"

#include "adapters/base/words.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/query_meaning.h"

/* Words in the series of proxies. Probes bypass a mesh's sidecar, and pass no gateway. */
static const char *const of_proxies[] = {"istio", "envoy", NULL};
static const char *const of_requests[] = {"request", "response", "http", "rpc", "latenc", NULL};

static bool is_grpc(const char *path)
{
    return is_same_text(path, GRPC_PROBE_PATH);
}

static bool counts_requests(const struct promql_tree *series, bool is_of_rate, const char *path)
{
    const struct exporter *exporter = exporter_of_series(series->name);

    if (contains_one_of(series->name, of_proxies) || query_name_is_about_resources(series->name) ||
        (exporter && strcmp(exporter->family, "http") != 0))
        return false;
    if (path && is_grpc(path) != (strstr(series->name, "rpc") != NULL))
        return false;
    return is_of_rate || contains_one_of(series->name, of_requests);
}

static bool is_about_paths(const struct promql_matcher *m)
{
    static const char *const words[] = {"path",        "route",   "uri",          "url",
                                        "view",        "target",  "grpc_service", "rpc_service",
                                        "rpc.service", "handler", "endpoint",     NULL};

    return contains_one_of(m->label, words) || *m->value == '/';
}

/*
 * Does the matcher exclude the probe at `path`? Libraries label a request with its path, with the
 * path minus its first slash, or with the parts of a gRPC call.
 */
static bool leaves_out(const struct promql_matcher *m, const char *path)
{
    const char *const of_http[] = {path, path ? path + (*path == '/') : NULL, NULL};
    const char *const of_grpc[] = {GRPC_PROBE_PATH, &GRPC_PROBE_PATH[1], "grpc.health.v1.Health",
                                   "Check", NULL};
    const uint32_t passing = promql_passing(m, is_grpc(path) ? of_grpc : of_http);
    const uint32_t all = is_grpc(path) ? 0xf : 0x3;

    if (!is_grpc(path) && exporter_label_subject(m->label) == LABEL_ROUTE &&
        strstr(m->label, "method") && !strstr(m->label, "rpc"))
        return !promql_lets_through(m, "GET") && !promql_lets_through(m, "get");
    if (path == NULL)
        return is_about_paths(m) && *m->value;
    if (*m->op == '!')
        return *m->value && passing != all;
    return (is_about_paths(m) || (is_grpc(path) && strstr(m->label, "method"))) && passing == 0;
}

static bool tree_counts(const struct promql_tree *t, bool is_of_rate, const char *path)
{
    if (t->kind == PROMQL_SERIES) {
        const struct promql_matcher *m = t->matchers;

        while (m && !leaves_out(m, path))
            m = m->next;
        return m == NULL && counts_requests(t, is_of_rate, path);
    }
    for (const struct promql_tree *part = t->first; part; part = part->next)
        if (tree_counts(part, is_of_rate, path))
            return true;
    return false;
}

/*
 * Guess from its text whether a non-PromQL query counts the probe. A query that names the probe is
 * assumed to exclude it.
 */
static bool text_counts(const char *query, const char *path)
{
    static const char *const usual[] = {"health", "ready", "readiness", "live", "actuator", NULL};
    const char *name = path ? path + (*path == '/') : "";

    if (contains_one_of(query, of_proxies) || !contains_one_of(query, of_requests))
        return false;
    if (path == NULL || is_grpc(path))
        return !contains_one_of(query, usual);
    return *name == '\0' || strstr(query, name) == NULL;
}

bool query_may_count_probe(struct arena *arena, const char *query, bool is_promql, const char *path)
{
    const struct promql_tree *tree = is_promql ? promql_tree(arena, query, strlen(query)) : NULL;

    return tree ? tree_counts(tree, query_meaning(tree).kind != QUERY_OTHER, path)
                : text_counts(query, path);
}
