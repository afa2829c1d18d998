/* Which objects wake a Canary between two ticks, for a TICK_REACT (loop/mend.c). */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"

/* Wake the Canary whenever one of `configs` changes. Keys are "configmap/NAME" or "secret/NAME". */
static void follow_configs(struct op_tick *t, const cJSON *configs)
{
    for (const cJSON *c = build_members(configs); c != NULL; c = c->next) {
        const char *slash = strchr(c->string, '/');

        if (slash != NULL)
            workload_changes_follow_too(
                t->job, *c->string == 's' ? &RESOURCE_SECRET : &RESOURCE_CONFIGMAP, slash + 1);
    }
}

/*
 * Wake the Canary whenever a config of the stable version changes. In in-place mode, the time of an
 * edit tells whether it belongs to a deploy.
 */
static void follow_stable_configs(struct op_tick *t)
{
    char unused[WORKLOAD_HASH_SIZE];
    cJSON *configs = NULL;
    struct requests r;

    requests_init(t, &r);
    if (canary_is_installed(newest(t)) && workload_made_of(&r.workload, unused, &configs) == 0)
        follow_configs(t, configs);
    json_free(configs);
}

void target_follow(struct op_tick *t, const struct status *status)
{
    const bool reacts =
        rollout_reacts(status, t->spec) && target_traits(t->spec->target_kind)->has_template;
    const bool expects_push = phase_is_at_rest(status->phase) && deviates(t->spec, RELEASE_RECORD);
    const bool may_be_undone = status->phase == PHASE_WAITING && deviates(t->spec, KEEP_SERVING);
    const bool watches =
        reacts || expects_push || may_be_undone || shifting_of(t)->watches_target(t, status);

    if (!reacts)
        pods_seen_forget(t->job);
    workload_changes_follow(t->job, watches ? pods_kind(t) : NULL, t->spec->target_name);
    if (expects_push || (reacts && t->job->ask->configs_may_revert))
        follow_configs(t, json_at(newest(t), "status", "trackedConfigs", NULL));
    if (shifting_of(t)->holds_pushes)
        follow_stable_configs(t);
    if (reacts)
        shifting_of(t)->watch_more(t);
}
