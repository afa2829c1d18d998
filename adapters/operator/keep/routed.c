/*
 * Keeps what is wrong with a Canary's route or Services in a condition of the status. There is no
 * such condition while nothing is wrong.
 *
 *     type: Routed
 *     status: "False"
 *     reason: RouteRefused     # of the first problem
 *     message: ...             # one line for each problem
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

const char *routed_message(const struct tick *t)
{
    return json_text(condition_find(json_get(newest(t), "status"), ROUTED_TYPE), "message");
}

int routed_keep(struct tick *t, const char *reason, const char *message)
{
    const struct clock *clock = t->op->o.clock;
    cJSON *object = build_copy(newest(t)), *status = json_get(object, "status");
    cJSON *list = json_get(status, "conditions"), *old = condition_find(status, ROUTED_TYPE);
    cJSON *now = status_time(clock->wall_ms(clock->self));
    cJSON *since = build_copy(old ? json_get(old, "lastTransitionTime") : now);
    cJSON *condition = build_object("type", build_str(ROUTED_TYPE), "status", build_str("False"),
                                    "reason", build_str(reason), "message", build_str(message),
                                    "lastUpdateTime", now, "lastTransitionTime", since, NULL);
    struct kube_error unused;
    int code;

    if (old != NULL)
        json_free(cJSON_DetachItemViaPointer(list, old));
    if (*message != '\0')
        build_append(list, condition);
    else
        json_free(condition);
    code = put_status(t, object, &unused);
    json_free(object);
    return code;
}
