/*
 * kubectl, Helm, Argo CD and Flux wait while a Deployment is Progressing, and fail at the reason
 * ProgressDeadlineExceeded. So that reason must stay away during a release, and is its verdict.
 */
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/time.h"
#include "adapters/workload/build.h"
#include "adapters/workload/replica_sets.h"

#define VERDICT "Coalmine rejected" /* the chart's policy knows a verdict by these words */

static int64_t deadline_s(const cJSON *deployment)
{
    return json_int(json_get(deployment, "spec"), "progressDeadlineSeconds", 600);
}

/*
 * Can the operator write the Deployment's condition Progressing? Kubernetes would undo the write at
 * once if the Deployment has no replicas or no progress deadline.
 */
static bool can_be_written(const cJSON *deployment)
{
    return replicas_of(deployment) > 0 && deadline_s(deployment) < INT32_MAX;
}

static const cJSON *progressing(const cJSON *deployment)
{
    return condition_find(json_get(deployment, "status"), "Progressing");
}

bool progress_is_running(const cJSON *deployment)
{
    const cJSON *c = progressing(deployment);

    return strcmp(json_text(c, "status"), "False") != 0 &&
           strcmp(json_text(c, "reason"), "NewReplicaSetAvailable") != 0;
}

/*
 * Plan a patch that sets the condition Progressing to running, or to failed if `fails`. Takes
 * ownership of `message`.
 */
static void plan_condition(const cJSON *deployment, int64_t now_ms, bool fails, cJSON *message,
                           struct object_plan *plan)
{
    const char *truth = fails ? "False" : "True";
    const cJSON *old = progressing(deployment), *c;
    const bool turns = strcmp(json_text(old, "status"), truth) != 0;
    cJSON *list = build_list(NULL);
    char now[KUBE_TIME_MAX];

    kube_time_format(now, now_ms);
    cJSON_ArrayForEach(c, json_at(deployment, "status", "conditions", NULL))
    {
        if (c != old)
            build_append(list, build_copy(c));
    }
    build_append(
        list,
        build_object("type", build_str("Progressing"), "status", build_str(truth), "reason",
                     build_str(fails ? "ProgressDeadlineExceeded" : "ReplicaSetUpdated"), "message",
                     message, "lastUpdateTime", build_str(now), "lastTransitionTime",
                     build_str(turns ? now : json_str_or(old, "lastTransitionTime", now)), NULL));
    plan_write(plan, WRITE_PATCH, &RESOURCE_DEPLOYMENT, object_name(deployment),
               patch_of(deployment, "status", build_object("conditions", list, NULL)),
               "updating the status of %s.%s failed: ", object_name(deployment), plan->ns);
}

int64_t progress_plan_renew(const cJSON *deployment, int64_t now_ms, struct object_plan *plan)
{
    const cJSON *c = progressing(deployment);
    const int64_t every_ms = deadline_s(deployment) > 6 ? deadline_s(deployment) * 1000 / 3 : 2000;
    const int64_t left_ms = json_time(c, "lastUpdateTime") + every_ms - now_ms;
    const bool has_failed = strcmp(json_text(c, "status"), "False") == 0;
    const bool is_paused = json_bool(json_get(deployment, "spec"), "paused", false);

    /* Kubernetes keeps only a failure in a paused Deployment, and lets no deadline run there. */
    if (!can_be_written(deployment) || (is_paused && !has_failed))
        return 0;
    if (left_ms > 0 && !has_failed)
        return left_ms;
    plan_condition(deployment, now_ms, false,
                   build_str("Coalmine has no verdict on this version yet."), plan);
    return every_ms;
}

void progress_plan_verdict(const cJSON *deployment, int64_t now_ms, const char *why,
                           struct object_plan *plan)
{
    cJSON *message = build_strf(VERDICT " this version: %s", why);

    if (can_be_written(deployment) &&
        !json_equal(json_get(progressing(deployment), "message"), message))
        plan_condition(deployment, now_ms, true, message, plan);
    else
        json_free(message);
}

void progress_plan_left(const cJSON *deployment, struct object_plan *plan)
{
    cJSON *status = build_object(
        "conditions", build_copy(json_at(deployment, "status", "conditions", NULL)), NULL);
    cJSON *condition = condition_find(status, "Progressing");

    if (condition == NULL) {
        json_free(status);
        return;
    }
    build_set(condition, "message",
              build_strf("Coalmine paused this Deployment when its Canary was deleted, because its "
                         "version was not promoted. Deploy another version, or release this one "
                         "with: kubectl -n %s rollout resume deploy/%s",
                         plan->ns, object_name(deployment)));
    plan_write(plan, WRITE_PATCH, &RESOURCE_DEPLOYMENT, object_name(deployment),
               patch_of(deployment, "status", status),
               "updating the status of %s.%s failed: ", object_name(deployment), plan->ns);
}
