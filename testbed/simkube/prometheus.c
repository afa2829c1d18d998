#include "testbed/simkube/prometheus.h"

#include <string.h>

#include "adapters/metrics/exporters.h"
#include "adapters/metrics/query_meaning.h"
#include "engine/num.h"

#define USUAL_LATENCY "100ms"

static const char *value_of(const struct promql_tree *series, const char *label, const char *op)
{
    const struct promql_matcher *m = series->matchers;

    while (m && (strcmp(m->label, label) != 0 || strcmp(m->op, op) != 0))
        m = m->next;
    return m ? m->value : NULL;
}

static void reply(struct server_call *call, int status, struct strbuf *body)
{
    call_answer(call, status, "application/json", strbuf_str(body), body->len);
    strbuf_release(body);
}

static void refuse(struct server_call *call, const char *why)
{
    struct strbuf b = STRBUF_INIT;

    strbuf_addf(&b, "{\"status\":\"error\",\"errorType\":\"bad_data\",\"error\":\"%s\"}", why);
    reply(call, 400, &b);
}

/* `value` NULL means that no series was found. */
static void answer(const struct simkube *k, struct server_call *call, const double *value)
{
    struct strbuf b = STRBUF_INIT;

    strbuf_adds(&b, "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\",\"result\":[");
    if (value)
        strbuf_addf(&b, "{\"metric\":{},\"value\":[%lld,\"%.6f\"]}",
                    (long long)(simkube_now(k) / 1000), *value);
    strbuf_adds(&b, "]}}");
    reply(call, 200, &b);
}

static bool read_success_rate(const cJSON *annotations, double *ret_percent)
{
    const char *text = json_str_or(annotations, "test/error-rate", "0%");
    const size_t len = strcspn(text, "%");
    double errors;

    if (strcmp(text + len, "%") != 0 || !num_parse(text, len, &errors) ||
        !(errors >= 0 && errors <= 100))
        return false;
    *ret_percent = 100 - errors;
    return true;
}

static bool read_latency(const cJSON *annotations, double unit_ms, double *ret_value)
{
    const char *text = json_str_or(annotations, "test/latency", USUAL_LATENCY);
    int64_t ns;

    if (duration_parse(text, strlen(text), &ns, NULL, NULL) != DURATION_OK || ns < 0)
        return false;
    *ret_value = (double)ns / (unit_ms * 1e6);
    return true;
}

static void answer_workload(const struct simkube *k, struct server_call *call,
                            const struct query_meaning *q, const cJSON *deployment)
{
    const cJSON *annotations =
        json_at(deployment, "spec", "template", "metadata", "annotations", NULL);
    double value;

    if (json_int(json_get(deployment, "status"), "readyReplicas", 0) == 0)
        answer(k, call, NULL);
    else if (q->kind == QUERY_QUANTILE ? read_latency(annotations, q->unit_ms, &value)
                                       : read_success_rate(annotations, &value))
        answer(k, call, &value);
    else
        refuse(call, "write test/error-rate as a percentage such as 5%, and test/latency as a "
                     "duration such as 800ms");
}

/* In place, the pattern for the pods begins with the name of their ReplicaSet. */
static const cJSON *workload_of(const struct simkube *k, const char *ns, const char *name)
{
    const cJSON *deployment = simkube_get(k, "apps", "deployments", ns, name);

    return deployment ? deployment : simkube_get(k, "apps", "replicasets", ns, name);
}

/* Returns false unless the query is a built-in one that names a workload or its pods. */
static bool answer_builtin(const struct simkube *k, struct server_call *call, struct arena *arena,
                           const char *query)
{
    const struct query_meaning q = query_meaning(promql_tree(arena, query, strlen(query)));
    const bool is_percent = q.kind == QUERY_SUCCESS_RATE && q.full > 99 && q.full < 101;
    const struct exporter *e = q.all ? exporter_of_series(q.all->name) : NULL;
    const bool of_istio = e == exporter_of_family("istio");
    const char *ns, *name, *pattern;

    if (q.all == NULL || (!is_percent && q.kind != QUERY_QUANTILE) ||
        (!of_istio && e != exporter_of_family("http")))
        return false;
    ns = value_of(q.all, of_istio ? ISTIO_NAMESPACE : LIBRARY_NAMESPACE, "=");
    name = value_of(q.all, of_istio ? ISTIO_WORKLOAD : LIBRARY_POD, "=~");
    if (name && (pattern = strstr(name, "-[")) != NULL)
        name = arena_strndup(arena, name, (size_t)(pattern - name));
    if (ns && name)
        answer_workload(k, call, &q, workload_of(k, ns, name));
    return ns && name;
}

bool prometheus_handle(const struct simkube *k, struct server_call *call)
{
    const char *query = call_query(call, "query");
    struct arena *arena;

    if (strcmp(call_path(call), "/prometheus/api/v1/query") != 0)
        return false;
    if (query && strcmp(query, "vector(1)") == 0) { /* "are you there?" */
        answer(k, call, &(double){1});
        return true;
    }
    arena = arena_new_small(0);
    if (!query || !arena || !answer_builtin(k, call, arena, query))
        refuse(call, "the simulated Prometheus knows only request-success-rate and "
                     "request-duration, for the providers istio, kubernetes and gatewayapi");
    arena_free(arena);
    return true;
}
