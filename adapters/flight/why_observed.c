/* What the metrics that are only observed would have done: the release is played again with each of
 * them trusted. */
#include <string.h>

#include "adapters/flight/why_int.h"

struct trust {
    struct arena *arena;
    const char *name; /* of the metric */
    const struct spec *recorded;
    struct spec spec;
    int32_t weight; /* the canary's share at the last check */
};

static const struct spec *trusting(void *ctx, const struct spec *recorded)
{
    struct trust *t = ctx;
    const struct analysis_spec *an = &recorded->analysis;
    struct metric_spec *metrics;

    if (t->recorded == recorded)
        return &t->spec;
    metrics = arena_alloc(t->arena, (an->metric_count + 1) * sizeof(*metrics));
    if (metrics == NULL)
        return recorded;
    for (uint32_t i = 0; i < an->metric_count; i++) {
        metrics[i] = an->metrics[i];
        if (strcmp(metrics[i].name, t->name) == 0)
            metrics[i].observe_only = false;
    }
    t->recorded = recorded;
    t->spec = *recorded;
    t->spec.analysis.metrics = metrics;
    return &t->spec;
}

static void note_weight(void *ctx, const struct release_tick *tick, ms_t at_ms,
                        const struct rollout *r, const struct step *step)
{
    (void)tick;
    (void)at_ms;
    if (step && step->ask.kind == ASK_METRIC)
        ((struct trust *)ctx)->weight = r->canary;
}

/*
 * Describe what an observe-only metric would have done to the release if it had counted, by a
 * replay that ends where the recorded answers do. Returns NULL if memory runs out.
 */
static const char *if_trusted(const struct explaining *e, const struct why_check *c)
{
    struct trust t = {.arena = e->arena, .name = c->name};
    const struct play how = {.spec = trusting, .on_step = note_weight, .ctx = &t, .go_on = true};
    struct played played;

    if (release_play(e->release, &how, &played) != 0)
        return NULL;
    if (played.ending == ENDING_PROMOTED)
        return "would only have delayed it";
    if (played.ending != ENDING_ROLLED_BACK)
        return "would have held it back";
    if (spec_strategy(e->spec) != STRATEGY_CANARY)
        return "would have rolled it back";
    return arena_printf(e->arena, "would have rolled it back at %s", why_share(e, t.weight));
}

void why_try_observed(struct explaining *e)
{
    for (size_t i = 0; i < e->why->check_count; i++)
        if (e->why->checks[i].observed)
            e->why->checks[i].if_trusted = if_trusted(e, &e->why->checks[i]);
}
