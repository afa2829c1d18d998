/* Keeps a query that selects both versions from deciding a release in place. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/queries/query_in_place.h"
#include "adapters/metrics/providers/types.h"
#include "adapters/operator/ask/in_place.h"

static const struct node *selector_of(struct op_tick *t)
{
    struct strbuf why = STRBUF_INIT;
    cJSON *deployment = NULL;
    const cJSON *labels;
    const struct node *selector;

    (void)cluster_get(t, &RESOURCE_DEPLOYMENT, t->job->ns, t->spec->target_name, &deployment, &why);
    labels = json_at(deployment, "spec", "selector", "matchLabels", NULL);
    selector = labels ? node_from_json(t->arena, t->arena, labels) : NULL;
    strbuf_release(&why);
    json_free(deployment);
    return selector;
}

/* Send the Event UnclearQuery, once for each metric and version. */
static void warn(struct op_tick *t, const struct metric_spec *m, const char *text)
{
    struct in_place_job *j = in_place_job(t);
    const uint64_t bit = UINT64_C(1) << ((size_t)(m - t->spec->analysis.metrics) % 64);

    if (j->told_queries != t->job->rollout->stored.applied)
        j->unclear_metrics = 0;
    j->told_queries = t->job->rollout->stored.applied;
    if (!(j->unclear_metrics & bit))
        tell_event_for(t, "UnclearQuery", LEVEL_WARNING, "", text);
    j->unclear_metrics |= bit;
}

static const char *refusal_of(struct op_tick *t, const struct metric_spec *m, const char *what,
                              struct in_place_query *q)
{
    enum query_versions versions = query_in_place(t->arena, q);
    const char *text;

    if (versions == QUERY_OF_UNKNOWN) { /* only then can the Deployment's labels matter */
        q->selector = selector_of(t);
        versions = query_in_place(t->arena, q);
    }
    if (versions == QUERY_OF_CANARY)
        return NULL;
    text = arena_printf(t->arena, "%s of metric %s %s; %s", what, m->name,
                        query_in_place_fault(versions), query_in_place_hint(q));
    if (text == NULL || query_in_place_is_refused(versions))
        return text ? text : "out of memory";
    if (t->job->rollout->stored.applied != 0)
        warn(t, m, text);
    return NULL;
}

const char *in_place_query_refusal(struct op_tick *t, const struct metric_spec *m, const char *type,
                                   const char *text)
{
    struct judge_query judged[JUDGE_QUERIES_MAX];
    struct in_place_query q = {.text = text};
    const char *why = NULL;

    if (!t->spec->in_place || m->observe_only)
        return NULL;
    q.is_promql = metric_type_is_promql(type);
    q.model = metric_model_of(t->arena, t->spec, m);
    if (text && *text)
        why = refusal_of(t, m, "the query", &q);
    for (size_t i = 0, count = metric_judge_queries(m, judged); i < count && !why; i++) {
        q.text = judged[i].text;
        why = refusal_of(t, m, judged[i].annotation, &q);
    }
    return why;
}
