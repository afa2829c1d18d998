/* Success rates that know only the HTTP status, which is 200 for a failed gRPC call: CM313. */
#include "tools/check/grpc.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/protocol.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/requests.h"
#include "adapters/metrics/queries/statuses.h"
#include "adapters/yaml/node.h"

bool query_has_only_http_status(struct check *c, const char *text)
{
    const struct query_meaning q =
        query_meaning(text ? promql_tree(check_scratch(c), text, strlen(text)) : NULL);
    const struct promql_tree *part = q.failed ? q.failed : q.succeeded;
    const struct exporter *proxy = part ? exporter_of_series(part->name) : NULL;

    return part && !(proxy && proxy->words[0] && !proxy->misses_grpc) && status_is_only_http(part);
}

static void check_success_rate(struct check *c, const struct canary_view *v, size_t i)
{
    const char *family = builtin_name(builtin_find(v->provider, BUILTIN_STRICT));
    const struct requests *named = builtin_named_series(&v->said.spec);
    const struct node *name = node_get(node_item(v->metrics, i), "name");
    const char *path = check_text(c, ".spec.analysis.metrics[%zu].name", i);

    if (named && requests_has_only_http_status(named))
        check_find(
            c, CM313, name, path,
            "name a counter with the gRPC status in coalmine.dev/series, and add codes=grpc" NOT_IN_FLAGGER(
                "that"),
            "%.100s counts a failed gRPC call as a success: its HTTP status is 200",
            named->counter);
    else if (is_same_text(named ? named->family : family, "traefik"))
        check_find(c, CM313, name, path, TRAEFIK_GRPC_HINT NOT_IN_FLAGGER("that"),
                   TRAEFIK_GRPC_TEXT);
    else if (named ? named->family && exporter_of_family(named->family)->misses_grpc
                   : exporter_of_family(family)->misses_grpc)
        check_find(c, CM313, name, path, "use a MetricTemplate on the application's own metrics",
                   "provider %s counts a failed gRPC call as a success: its HTTP status is 200",
                   named && !is_same_text(named->family, family) ? named->family : v->provider);
}

void rules_grpc(struct check *c, const struct canary_view *v, size_t i)
{
    const struct node *query = node_get(node_item(v->metrics, i), "query");

    if (!canary_serves_grpc(v->root))
        return;
    if (metric_is_success_rate(&v->said.spec.analysis.metrics[i]))
        check_success_rate(c, v, i);
    else if (*node_text(query) &&
             query_has_only_http_status(c, rules_filled(c, query->text, view_model(c, v, i))))
        check_find(c, CM313, query, check_text(c, ".spec.analysis.metrics[%zu].query", i),
                   HTTP_STATUS_HINT, "the query " HTTP_STATUS_TEXT);
}
