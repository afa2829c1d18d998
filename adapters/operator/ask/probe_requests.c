/* Whether a check counts the kubelet's probes as requests (probe_filter.h). */
#include "adapters/metrics/queries/probe_filter.h"
#include "adapters/operator/ask/in_place.h"
#include "engine/pace.h"

struct counting {
    struct op_tick *t;
    struct metric_provider *provider;
    const char *error;
};

/* A store that refuses these queries would refuse them at every check, so probes count there. */
static bool count(void *ctx, const char *query, uint64_t *ret_count)
{
    struct counting *c = ctx;
    struct metric_answer got;

    metric_provider_query(c->provider, &c->t->web, c->t->op->o.clock, query, c->t->arena, &got);
    c->error = got.text;
    return metric_answer_count(&got, ret_count) || got.is_refused;
}

/*
 * The primary's users count only if some of them are sent to the canary. After a rollback for lack
 * of requests, only the primary is left.
 */
static const char *choose_label(struct op_tick *t, const struct measure *m)
{
    const bool awaits_traffic = m->ask->flag;
    struct counting c = {.t = t, .provider = m->provider};
    const struct probe_search search = {
        .series = builtin_of(t->spec),
        .model = m->model,
        .primary_hash = t->spec->in_place ? in_place_hash(t, false) : nullptr,
        .asks_canary = !awaits_traffic,
        .asks_primary =
            awaits_traffic || (pace_has_weights(t->spec) && t->job->rollout->canary > 0),
        .count = count,
        .ctx = &c};

    t->ask->knows_probes = probe_label_choose(t->arena, &search, &t->ask->probe_label);
    return t->ask->knows_probes ? nullptr : c.error;
}

const char *measure_leave_probes_out(struct op_tick *t, struct measure *m)
{
    const char *error = nullptr;

    if (!probe_filter_applies(t->spec, m->spec))
        return nullptr;
    if (!t->ask->knows_probes) /* all metrics of a check judge the same requests */
        error = choose_label(t, m);
    m->probe_label = t->ask->probe_label;
    if (m->builtin)
        m->builtin = builtin_without_probes(t->arena, m->builtin, m->probe_label);
    return error;
}
