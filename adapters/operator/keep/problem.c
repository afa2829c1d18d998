/*
 * Keeps what is wrong with a Canary's routes or autoscaler in a condition of the status. There is
 * no such condition while nothing is wrong.
 *
 *     type: Routed
 *     status: "False"
 *     reason: RouteRefused     # of the first problem
 *     message: ...             # one line for each problem
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/operator/keep/state.h"

const char *problem_message(const struct op_tick *t, const char *type)
{
    return json_text(condition_find(json_get(newest(t), "status"), type), "message");
}

void problem_put(const struct op_tick *t, cJSON *status, const struct problem *p)
{
    const struct clock *clock = t->op->o.clock;
    cJSON *list = json_get(status, "conditions"), *old = condition_find(status, p->type);
    cJSON *now = kube_time_json(p->until_ms ? p->until_ms : clock->wall_ms(clock->self));
    cJSON *since = p->since_ms ? kube_time_json(p->since_ms)
                               : build_copy(old ? json_get(old, "lastTransitionTime") : now);
    cJSON *condition =
        build_object("type", build_str(p->type), "status", build_str(p->status), "reason",
                     build_str(p->reason), "message", build_str(p->message), "lastUpdateTime", now,
                     "lastTransitionTime", since, NULL);

    if (old != NULL)
        json_free(cJSON_DetachItemViaPointer(list, old));
    if (*p->message != '\0')
        build_append(list, condition);
    else
        json_free(condition);
}

static bool put_problem(struct op_tick *t, cJSON *status, const void *problem)
{
    problem_put(t, status, problem);
    return true;
}

int problem_store(struct op_tick *t, const struct problem *p)
{
    return canary_store(t, &(struct canary_change){.edit = put_problem, .ctx = p}, NULL);
}

int problem_condition_set(struct op_tick *t, const char *type, const char *reason,
                          const char *message)
{
    return problem_store(t, &(struct problem){type, "False", reason, message, 0, 0});
}
