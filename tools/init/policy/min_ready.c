#include "tools/init/policy/min_ready.h"

#include "adapters/manifest/containers.h"
#include "adapters/manifest/pod_total.h"
#include "engine/least.h"

struct rolling {
    int64_t pods;
    ms_t wave_ms;
    int64_t of_step, of_update; /* the pods of one wave */
};

static int64_t waves(int64_t pods, int64_t at_once)
{
    return pods > 0 ? (pods + at_once - 1) / at_once : 0;
}

static struct rolling rolling_of(const struct app *app)
{
    const struct node *pod = node_at(app->deployment->spec, "template", "spec", NULL);
    cJSON *deployment = node_to_json(app->deployment->root);
    const struct pod_total total = pod_total_of(deployment);
    const int64_t pods = most(app->pods, 1);
    const struct pod_budget b = pod_budget_of(&total, pods);

    json_free(deployment);
    return (struct rolling){.pods = pods,
                            .wave_ms = (containers_delay_s(pod) + total.min_ready_s) * 1000,
                            .of_step = most(b.surge > 0 ? b.surge : b.unavailable, 1),
                            .of_update = most(b.surge + b.unavailable, 1)};
}

ms_t min_ready_delay_ms(const struct app *app, const struct analysis *a)
{
    const struct rolling r = rolling_of(app);
    int64_t has = 0, count = 0;

    if (!app->by_pods) /* the canary starts all its pods at once, and then the primary rolls */
        return (1 + waves(r.pods, r.of_update)) * r.wave_ms;
    for (size_t i = a->first_step; i < app->step_count; i++) {
        const int64_t goal = pod_split_of(r.pods, app->split, app->steps[i]).canary;

        count += waves(goal - has, r.of_step);
        has = most(has, goal);
    }
    count += waves(r.pods - has, r.of_update);
    if (!app->wishes->in_place) /* the primary replaces the canary's pods too */
        count += waves(has, r.of_update);
    return count * r.wave_ms;
}
