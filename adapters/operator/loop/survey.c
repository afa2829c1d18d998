/* Would this operator start a rollout of any Canary? See operator_survey. */
#include <string.h>

#include "adapters/operator/loop/loop.h"

void survey_note(struct op_tick *t, const struct status *before)
{
    const struct status *after = &t->job->rollout->stored;
    bool installed = before->phase != PHASE_NONE && before->phase != PHASE_INITIALIZING;

    t->job->loop->looked =
        installed && !is_under_way(before) && is_under_way(after) ? LOOKED_STARTS : LOOKED_QUIET;
}

/*
 * Is a rollout of this Canary under way? Then its first tick would start no new one, so
 * operator_survey(), which counts such starts, need not wait an interval for that tick.
 */
static bool goes_on(const struct job *j)
{
    cJSON *canary = kube_cache_read(j->op->cluster.canaries->cache, j->ns, j->name);
    struct status status;
    bool under_way = false;

    if (canary) {
        status_read(canary, &status);
        under_way = is_under_way(&status);
    }
    json_free(canary);
    return under_way;
}

/*
 * Would this operator restart an analysis that Flagger has begun? Flagger's hash looks like another
 * revision to us. Only for Knative do both hash alike.
 */
static bool begins_again(const struct job *j)
{
    cJSON *canary = kube_cache_read(j->op->cluster.canaries->cache, j->ns, j->name);
    const cJSON *status = json_get(canary, "status");
    const char *phase = json_str_or(status, "phase", "");
    const cJSON *target = json_at(canary, "spec", "targetRef", NULL);
    bool again = !strstr(json_str_or(target, "apiVersion", ""), "serving.knative.dev") &&
                 (strcmp(phase, "Progressing") == 0 || strcmp(phase, "WaitingPromotion") == 0) &&
                 !workload_revision_is_ours(json_str_or(status, "lastAppliedSpec", ""));

    json_free(canary);
    return again;
}

bool operator_survey(const struct controller *o, operator_on_start *on_start, void *ctx,
                     struct operator_survey *ret_survey)
{
    *ret_survey = (struct operator_survey){0};
    if (!operator_is_ready(o))
        return false;
    for (size_t i = 0; i < o->jobs.count; i++) {
        const struct job *j = o->jobs.items[i];

        ret_survey->canaries++;
        if (j->loop->looked == LOOKED_STARTS) {
            ret_survey->starts++;
            if (on_start)
                on_start(ctx, j->ns, j->name, false);
        } else if (j->loop->state == JOB_REFUSED || j->loop->held) {
            ret_survey->refused++;
        } else if (begins_again(j)) {
            ret_survey->restarts++;
            if (on_start)
                on_start(ctx, j->ns, j->name, true);
        } else if (j->loop->looked == LOOKED_NOT && !goes_on(j)) {
            ret_survey->unseen++;
        }
    }
    return ret_survey->unseen == 0;
}
