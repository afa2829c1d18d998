/*
 * Gives a scenario the queries of a recorded Canary. A query decides whether its metric has a
 * count, so a scenario without it would not wait for requests as the release did.
 */
#include "adapters/flight/scenario_int.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/defaults.h"
#include "adapters/manifest/judge_spec.h"
#include "adapters/manifest/template_queries.h"
#include "engine/counted.h"

#define PODS "pod=~\"{{ target }}-[^-]+-[^-]+\""
#define RATE(series, matchers) "sum(rate(" series "{" PODS matchers "}[{{ interval }}]))"
#define SHARE(matchers) RATE("requests_total", matchers) " / " RATE("requests_total", "")

/* Write a query without the user's names that is evaluated like the one with this count. */
static cJSON *query_like(const struct query_count *c)
{
    switch (c->kind) {
    case QUERY_SUCCESS_RATE:
        return build_strf("%g * " SHARE(",code!~\"5..\""), c->full);
    case QUERY_ERROR_RATE:
        return build_strf("%g * " SHARE(",code=~\"5..\""), c->full);
    case QUERY_QUANTILE:
        return build_strf("histogram_quantile(%g, " RATE("request_seconds_bucket", "") " by (le))",
                          c->quantile);
    case QUERY_MEAN:
        return build_str(RATE("request_seconds_sum", "") " / " RATE("request_seconds_count", ""));
    case QUERY_OTHER:
        break;
    }
    return build_str(SHARE(",code=\"404\""));
}

/* Return the anonymous query of metric `index`, or NULL unless its own query has a count. */
static cJSON *anonymous_query(const struct writing *w, const struct spec *spec, uint32_t index)
{
    const struct recorded_spec *s = release_spec(w->r, spec);
    const struct metric_spec *m = &spec->analysis.metrics[index];
    struct query_count count;

    if (s == nullptr || !judge_counts(&m->judge))
        return nullptr;
    count = metric_count_of(w->arena, spec, m, s->options.templates);
    return count.may_widen ? query_like(&count) : nullptr;
}

void keep_anonymous_counts(const struct writing *w, const struct spec *spec, cJSON *canary)
{
    const cJSON *metrics = json_at(canary, "spec", CANARY_ANALYSIS, "metrics", nullptr);
    cJSON *annotations = json_at(canary, "metadata", "annotations", nullptr);
    cJSON *metric = metrics ? metrics->child : nullptr;

    for (uint32_t i = 0; metric && i < spec->analysis.metric_count; i++, metric = metric->next) {
        const char *key =
            arena_printf(w->arena, JUDGE_ANNOTATIONS "-requests.%s", json_text(metric, "name"));
        cJSON *query = anonymous_query(w, spec, i);

        if (query && key) /* a dummy would replace the count that the new query has */
            json_remove(annotations, key);
        if (query && json_get(metric, "query"))
            build_set(metric, "query", query);
        else
            json_free(query);
    }
}

static cJSON *template_of(const char *ns, const char *name, cJSON *query)
{
    cJSON *provider = build_object("type", build_str("prometheus"), "address",
                                   build_str("http://prometheus.test"), nullptr);

    return build_object("apiVersion", build_str("flagger.app/v1beta1"), "kind",
                        build_str("MetricTemplate"), "metadata",
                        build_object("name", build_str(name), "namespace", build_str(ns), nullptr),
                        "spec", build_object("provider", provider, "query", query, nullptr),
                        nullptr);
}

static cJSON *anonymous_templates(const struct writing *w)
{
    cJSON *all = build_list(nullptr);

    for (uint32_t i = 0; i < w->spec->analysis.metric_count; i++) {
        const bool has_template = w->spec->analysis.metrics[i].template_name != nullptr;
        cJSON *query = has_template ? anonymous_query(w, w->spec, i) : nullptr;

        if (query)
            build_append(all, template_of(ANONYMOUS_NS, anonymous_template(w->arena, i), query));
    }
    return all;
}

/* Add `item` to `list`, unless that has it already. Two metrics may share a template. */
static void append_once(cJSON *list, cJSON *item)
{
    for (const cJSON *other = list ? list->child : nullptr; other; other = other->next)
        if (json_equal(other, item)) {
            json_free(item);
            return;
        }
    build_append(list, item);
}

cJSON *recorded_templates(const struct writing *w)
{
    cJSON *all;

    if (w->anonymous)
        return anonymous_templates(w);
    all = build_list(nullptr);
    for (const struct template_query *t = release_spec(w->r, w->spec)->options.templates; t;
         t = t->next)
        if (t->promql)
            append_once(all, template_of(or_default(t->ns, w->spec->ns), t->name,
                                         build_str(t->promql)));
    return all;
}
