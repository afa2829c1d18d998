/* Success rates that know only the HTTP status, which is 200 for a failed gRPC call: CM313. */
#include "tools/check/grpc.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/grpc_checks.h"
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
    const struct spec *spec = &v->said.spec;
    const struct requests *named = builtin_named_series(spec);
    const char *family = builtin_name(builtin_find(v->provider, BUILTIN_STRICT));
    const char *hint = "use a MetricTemplate on the application's own metrics", *what;
    const bool blocks = spec->lacks_grpc_check && !spec->analysis.metrics[i].observe_only;
    const bool is_of_application = builtin_reads_application(builtin_of(spec));

    /* An application that exports the built-in series may put gRPC's failures into its status. */
    if (!success_rate_misses_grpc(spec) || (is_of_application && !named && !blocks))
        return;
    if (is_of_application) {
        hint = "name a counter with the gRPC status in coalmine.dev/series, and add "
               "codes=grpc" NOT_IN_FLAGGER("that");
        what = check_text(c, "%.100s " HTTP_STATUS_TEXT, named ? named->counter : LIBRARY_REQUESTS);
    } else if (is_same_text(builtin_name(builtin_of(spec)), "traefik")) {
        hint = TRAEFIK_GRPC_HINT NOT_IN_FLAGGER("that");
        what = TRAEFIK_GRPC_TEXT;
    } else {
        what =
            check_text(c, "provider %s " HTTP_STATUS_TEXT,
                       named && !is_same_text(named->family, family) ? named->family : v->provider);
    }
    check_find(c, CM313, node_get(node_item(v->metrics, i), "name"),
               check_text(c, ".spec.analysis.metrics[%zu].name", i), hint, "%s%s", what,
               blocks ? "; no other check sees errors, so the default profile starts no release"
                      : "");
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
