/*
 * ingress-nginx answers 503 to everybody while the Service of the main Ingress has no pods,
 * whatever the canary's weight. So that Service selects the canary while it stands in for the
 * primary.
 */
#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

static bool promotion_stops_all_pods(struct op_tick *t)
{
    struct workload_readiness target;

    target_ready(t, &target);
    strbuf_release(&target.text);
    return target.recreates;
}

static bool canary_stands_in(struct op_tick *t, int32_t weight)
{
    const struct rollout *r = t->job->rollout;

    if (weight != WEIGHT_TOTAL)
        return false;
    if (rollout_stands_in(r))
        return true;
    if (spec_strategy(t->spec) == STRATEGY_AB) /* the weight is only for requests that match */
        return false;
    return r->release.memory.primary_lost || !t->ask->metadata.primary_serves ||
           promotion_stops_all_pods(t);
}

static void choose_selector(struct op_tick *t, const cJSON *selector)
{
    json_free(t->ask->apex_selector);
    t->ask->apex_selector = build_copy(selector);
}

void by_nginx_read_selector(struct op_tick *t)
{
    struct answer routes = {0};

    if (t->ask->metadata.has_primary && (is_under_way(&t->status) || t->status.canary_weight > 0)) {
        by_routes_get(t, &routes);
        strbuf_clear(&t->text);
    }
    choose_selector(t, canary_stands_in(t, routes.canary) ? t->ask->metadata.to_canary : NULL);
}

/*
 * Write the routes, and then point the apex Service at the side that must serve. The weight comes
 * first, because the next tick chooses the selector by it.
 */
void by_nginx_write(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    by_routes_write(t, ask, answer);
    if (ask->kind != ASK_ROUTES_SET || answer->outcome != OUTCOME_OK)
        return;
    if (canary_stands_in(t, ask->canary))
        choose_selector(t, t->ask->metadata.to_canary);
    else if (t->ask->apex_selector != NULL)
        choose_selector(t, t->ask->metadata.to_primary); /* even if it has no pods yet */
    if (t->ask->apex_selector != NULL)
        perform_apex(t, NULL, answer);
}
