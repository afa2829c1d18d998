#include "tools/scenario/own_query.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "tools/scenario/query_source.h"

#define ASSUMED_RPS 1000
#define ASSUMED_AGE_MS 86400000

/* ---- what it is meant for ---- */

/* Does the value grow with the number of requests? A quotient of two counts does not. */
static int degree_of(const struct promql_tree *t)
{
    if (t->kind == PROMQL_SERIES)
        return t->range_ms > 0;
    if (t->kind == PROMQL_NUMBER || strcmp(t->name, "histogram_quantile") == 0 ||
        strcmp(t->name, "histogram_avg") == 0)
        return 0;
    if (strcmp(t->name, "/") == 0)
        return degree_of(t->first) - degree_of(t->first->next);
    if (strcmp(t->name, "*") == 0)
        return degree_of(t->first) + degree_of(t->first->next);
    for (const struct promql_tree *part = t->first; part; part = part->next) {
        const int degree = degree_of(part);

        if (degree != 0)
            return degree;
    }
    return 0;
}

static bool grows_with_traffic(const struct own_query *q)
{
    bool counts_good = false;

    for (const struct selection *one = q->selections.first; one; one = one->next)
        counts_good =
            counts_good || ((one->canary || one->primary) && (one->outcomes & QUERY_SUCCEEDED));
    return counts_good && degree_of(q->meaning.tree) != 0;
}

static bool name_fits(const char *name, const char *pattern)
{
    return promql_lets_through(&(struct promql_matcher){"", "=~", pattern, NULL}, name);
}

/* A query with the wrong status looks like one for 404s, so only its names tell what it is for. */
static bool is_named_for_errors(const struct metric_spec *m)
{
    static const char errors[] = ".*(success|error|fail|5xx|availab).*";
    static const char of_clients[] = ".*(4[0-9x]{2}|client|not.?found|throttl).*";
    char name[2 * 128];

    snprintf(name, sizeof name, "%.127s %.127s", m->name, m->template_name ? m->template_name : "");
    for (char *c = name; *c; c++)
        *c = lower(*c);
    return name_fits(name, errors) && !name_fits(name, of_clients);
}

static bool is_meant_for_errors(const struct own_query *q, const struct metric_spec *m)
{
    for (const struct selection *one = q->selections.first; one; one = one->next)
        if (one->outcomes == QUERY_SUCCEEDED || one->outcomes == QUERY_FAILED)
            return !q->selections.reads_time;
    if (q->meaning.measures.kind == QUERY_SUCCESS_RATE ||
        q->meaning.measures.kind == QUERY_ERROR_RATE)
        return true;
    return !q->selections.reads_time && is_named_for_errors(m);
}

const char *own_query_select(struct own_query *q, struct arena *arena, const struct metric_spec *m,
                             const struct node *canary)
{
    const struct node *service = node_at(canary, "spec", "service", NULL);
    const struct selection_context x = {arena, q->spec, q->known,
                                        node_is(node_get(service, "appProtocol"), "grpc") ||
                                            node_is(node_get(service, "portName"), "grpc")};
    const char *why =
        q->meaning.why_not ? q->meaning.why_not : selections_of(&x, &q->meaning, &q->selections);

    if (why)
        return why;
    q->grows_with_traffic = grows_with_traffic(q);
    q->sees_errors = is_meant_for_errors(q, m);
    q->sees_other_status =
        !q->sees_errors && !q->selections.reads_time && q->selections.status_labels;
    return NULL;
}

/* ---- what it answers ---- */

struct answer own_query_answer(const struct own_query *q, struct arena *arena, double errors)
{
    static const struct latency quick = {.count = 2, .q = {0, 1}, .ms = {0, 100}};
    const struct latency *latency =
        q->known && q->known->latency.count > 0 ? &q->known->latency : &quick;
    const struct rate_step rate = {0, ASSUMED_RPS};
    const struct version_model versions[] = {
        {.latency = *latency}, {.revision = 1, .errors = errors, .latency = *latency}};
    const struct traffic_model traffic = {.rates = &rate,
                                          .rate_count = 1,
                                          .versions = versions,
                                          .version_count = 2,
                                          .scrape_ms = 1000};
    const struct exposure exposure = {.steps = {{.primary_weight = 50,
                                                 .canary_weight = 50,
                                                 .primary_up = true,
                                                 .canary_up = true,
                                                 .canary = 1}},
                                      .count = 1};
    const struct metric_query query = {.now_ms = ASSUMED_AGE_MS,
                                       .window_ms = METRIC_WINDOW_DEFAULT_MS,
                                       .spec = q->spec,
                                       .kind = METRIC_TEMPLATE,
                                       .exposure = &exposure};
    const struct metric_source *source =
        query_source_new(arena, q->meaning.tree, &q->selections, &traffic);
    struct answer a = {0};

    if (source)
        source->evaluate(source, &query, &a);
    return a;
}
