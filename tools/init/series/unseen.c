#include "tools/init/series/unseen.h"

#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/metrics/queries/requests.h"
#include "adapters/metrics/providers/types.h"
#include "adapters/yaml/node.h"
#include "engine/num.h"

#define GUIDE "docs/guides/metrics.md#what-a-proxy-misses"
#define UNANSWERED_BY_RULE "failures only if the new version has clearly more than the old one"

/* ---- requests without an answer, and gRPC calls ---- */

const char *unseen_query(struct arena *arena, const char *series, const char *selector,
                         const char *window)
{
    const struct exporter *proxy = exporter_of_series(series);
    const char *count =
        proxy && proxy->no_answer && selector
            ? promql_count(arena, &(struct promql_counter){.selector = selector}, window)
            : NULL;

    return count ? arena_printf(arena, "sum by (%s, protocol) (%s)", proxy->status, count) : NULL;
}

struct unseen unseen_in(const char *series, const cJSON *answer)
{
    struct unseen found = {.proxy = exporter_of_series(series)};
    double all = 0, unanswered = 0, count;

    for (const cJSON *one = answer ? answer->child : NULL; one; one = one->next) {
        if (!prometheus_value(one, &count) || count <= 0)
            continue;
        all += count;
        if (is_same_text(prometheus_label(one, found.proxy->status), found.proxy->no_answer))
            unanswered += count;
        if (found.proxy->misses_grpc && is_same_text(prometheus_label(one, "protocol"), "grpc"))
            found.has_grpc = true;
    }
    found.unanswered = all > 0 ? 100 * unanswered / all : 0;
    return found;
}

const char *unseen_hangs_text(struct arena *arena, const struct unseen *u, const char *what)
{
    if (u->unanswered <= 0)
        return NULL;
    return arena_printf(arena,
                        "%.3g%% of the requests have %s=\"%s\", so they ended without an answer. "
                        "They may be timeouts or hangs, and they count as %s (" GUIDE ")",
                        u->unanswered, u->proxy->status, u->proxy->no_answer, what);
}

/* ---- the query of a metric ---- */

/* Write the selector `series` again, without its matchers on the label `left_out`. */
static const char *selector_without(struct arena *arena, const struct promql_tree *series,
                                    const char *left_out)
{
    struct strbuf matchers = STRBUF_INIT;
    const char *text;

    for (const struct promql_matcher *m = series->matchers; m; m = m->next) {
        if (is_same_text(m->label, left_out))
            continue;
        strbuf_addf(&matchers, "%s%s%s", matchers.len > 0 ? ", " : "",
                    or_default(prometheus_quoted(arena, m->label), ""), m->op);
        strbuf_add_json(&matchers, m->value, strlen(m->value));
    }
    text = prometheus_selector(arena, series->name, "", strbuf_str(&matchers));
    strbuf_release(&matchers);
    return text;
}

/* Find a selector of `proxy` in `t` that treats the status `status` differently from 200. */
static const struct promql_tree *selector_telling(const struct promql_tree *t,
                                                  const struct exporter *proxy, const char *status)
{
    const struct promql_tree *found = NULL;

    if (t->kind == PROMQL_SERIES && exporter_of_series(t->name) == proxy)
        for (const struct promql_matcher *m = t->matchers; m; m = m->next)
            if (is_same_text(m->label, proxy->status) &&
                promql_lets_through(m, status) != promql_lets_through(m, "200"))
                return t;
    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = selector_telling(part, proxy, status);
    return found;
}

/* Does the Canary have a metric of its own that names the proxy's status for "no answer"? */
static bool has_metric_for_hangs(const struct asking *a, const struct exporter *proxy)
{
    const char *matcher = arena_printf(a->arena, "%s=\"%s\"", proxy->status, proxy->no_answer);

    for (uint32_t i = 0; matcher && i < a->spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &a->spec->analysis.metrics[i];
        const struct document *template = m->template_name ? metric_template_of(a->files, m) : NULL;
        const char *query =
            template ? node_text(node_at(template->root, "spec", "query", NULL)) : m->query;

        if (query && !m->observe_only && strstr(query, matcher))
            return true;
    }
    return false;
}

/* The Prometheus of one metric, and what that metric measures. */
struct probe {
    struct asking *asking;
    const struct asked *asked;
    const struct promql_tree *query;
    struct query_meaning meaning;
    const char *window;
};

static const cJSON *ask(const struct probe *p, const char *query)
{
    struct asking *a = p->asking;
    const char *unused;
    struct prometheus server = {.http = a->http, .clock = a->clock, .at_ms = a->at_ms};

    server.provider = query ? metric_source_of(a, p->asked->metric, &unused) : NULL;
    if (!server.provider || !metric_provider_has_ranges(server.provider))
        return NULL;
    return prometheus_ask(&server, a->arena, query, NULL, &unused);
}

/* Describe the unanswered requests that the metric lets pass, or return NULL. */
static const char *hangs_text(const struct probe *p, const struct unseen *found)
{
    const struct asked *q = p->asked;
    struct arena *arena = p->asking->arena;

    if (q->metric->unanswered.are_seen) {
        const bool pass = q->verdict == ASKED_PASSES && q->bounds.has_min &&
                          q->value - found->unanswered < q->bounds.min;

        return pass ? unseen_hangs_text(arena, found, UNANSWERED_BY_RULE) : NULL;
    }
    if (selector_telling(p->query, found->proxy, found->proxy->no_answer) ||
        has_metric_for_hangs(p->asking, found->proxy))
        return NULL;
    return unseen_hangs_text(arena, found, "successes");
}

static size_t warn_of_statuses(const struct probe *p, const char **ret_texts)
{
    struct arena *arena = p->asking->arena;
    const struct promql_tree *part = p->meaning.failed ? p->meaning.failed : p->meaning.succeeded;
    const struct exporter *proxy = part ? exporter_of_series(part->name) : NULL;
    const char *selector, *hangs;
    struct unseen found;
    size_t count = 0;

    if (!proxy || !proxy->no_answer || !selector_telling(p->query, proxy, "500"))
        return 0;
    selector = selector_without(arena, part, proxy->status);
    found = unseen_in(part->name, ask(p, unseen_query(arena, part->name, selector, p->window)));
    hangs = hangs_text(p, &found);
    if (hangs)
        ret_texts[count++] = hangs;
    if (found.has_grpc)
        ret_texts[count++] = TRAEFIK_GRPC_TEXT "; " TRAEFIK_GRPC_HINT;
    return count;
}

/* Return the highest finite `le` among the series of `answer`, or 0. */
static double top_bucket(const cJSON *answer)
{
    double top = 0, edge;

    for (const cJSON *one = answer ? answer->child : NULL; one; one = one->next) {
        const char *le = prometheus_label(one, "le");

        if (le && num_parse(le, strlen(le), &edge) && num_is_finite(edge) && edge > top)
            top = edge;
    }
    return top;
}

/* Return what the metric's value is if its percentile is one unit of its series, or 0. */
static double scale_of(const struct probe *p)
{
    if (metric_is_duration(p->asked->metric)) /* it is in milliseconds, whatever its query says */
        return p->meaning.series_unit_ms;
    if (promql_is(p->query, "histogram_quantile"))
        return 1;
    return p->meaning.unit_ms > 0 ? p->meaning.series_unit_ms / p->meaning.unit_ms : 0;
}

static size_t warn_of_buckets(const struct probe *p, const char **ret_texts)
{
    struct arena *arena = p->asking->arena;
    const struct threshold_range *bounds = &p->asked->bounds;
    const char *unit = metric_is_duration(p->asked->metric) ? "ms" : "", *selector, *query;
    double top;

    if (!bounds->has_max || p->meaning.is_summary || p->meaning.is_native || !p->meaning.all)
        return 0;
    selector = or_default(selector_without(arena, p->meaning.all, NULL), "");
    query = arena_printf(arena, "count by (le) (last_over_time(%s[%s]))", selector, p->window);
    top = scale_of(p) * top_bucket(ask(p, query));
    if (top <= 0 || top > bounds->max * (1 + 1e-9)) /* 1.2 s times 1000 is not exact */
        return 0;
    ret_texts[0] = or_no_memory(arena_printf(
        arena,
        "the highest bucket ends at %g%s, and no percentile is higher, so the bound of %g%s can "
        "never fail; lower the bound, or add a higher bucket",
        top, unit, bounds->max, unit));
    return 1;
}

size_t unseen_warnings(struct asking *a, const struct asked *q,
                       const char *ret_texts[UNSEEN_WARNINGS_MAX])
{
    struct probe p = {a, q, .window = or_default(q->metric->interval, "1m")};

    if (q->verdict > ASKED_FAILS || !metric_type_is_promql(q->source))
        return 0;
    p.query = promql_tree(a->arena, q->query, strlen(q->query));
    if (!p.query)
        return 0;
    p.meaning = builtin_meaning(a->spec, q->metric, p.query);
    return p.meaning.kind == QUERY_QUANTILE ? warn_of_buckets(&p, ret_texts)
                                            : warn_of_statuses(&p, ret_texts);
}
