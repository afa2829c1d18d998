/* An edit of a Canary must not take away pods that serve traffic. */
#include <string.h>

#include "testbed/swarm/invariants.h"

bool judge_is_target(const struct judge *j, const char *name)
{
    const cJSON *canary = simkube_get(j->k, "flagger.app", "canaries", SWARM_NS, SWARM_NAME);

    return strcmp(json_str_or(json_at(canary, "spec", "targetRef", NULL), "name", ""), name) == 0;
}

static size_t ready(const struct simkube *k, const char *app)
{
    cJSON *selector = cJSON_CreateObject();
    size_t count = 0;

    if (selector && json_set_str(selector, "app", app) == 0)
        count = simkube_ready_pods(k, SWARM_NS, selector);
    json_free(selector);
    return count;
}

/* The other workload has pods of its own while it is not the target. They are no canary then. */
static bool selects_other(const struct judge *j)
{
    const cJSON *service = simkube_get(j->k, "", "services", SWARM_NS, SWARM_NAME "-canary");

    return strcmp(json_str_or(json_at(service, "spec", "selector", NULL), "app", ""),
                  SWARM_OTHER) == 0;
}

size_t judge_ready(const struct judge *j, bool primary)
{
    size_t count = ready(j->k, primary ? SWARM_NAME "-primary" : SWARM_NAME);

    if (swarm_plan_has(j->plan, ACT_EDIT_TARGET) && (primary || selects_other(j)))
        count += ready(j->k, primary ? SWARM_OTHER "-primary" : SWARM_OTHER);
    return count;
}

static size_t ready_behind(const struct judge *j, const cJSON *service)
{
    const cJSON *selector = json_at(service, "spec", "selector", NULL);

    return selector ? simkube_ready_pods(j->k, SWARM_NS, selector) : 0;
}

/* The canary's Service has none between two rollouts. */
void judge_service(struct judge *j, const struct simkube_write *w)
{
    if (strstr(w->name, "-canary") || swarm_plan_has(j->plan, ACT_UNREADY) ||
        ready_behind(j, w->before) == 0 || ready_behind(j, w->after) > 0)
        return;
    judge_fail(j, "no Service loses its pods", "%s selects %s", w->name,
               json_str_or(json_at(w->after, "spec", "selector", NULL), "app", "nothing"));
}
