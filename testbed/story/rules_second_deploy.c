/*
 * An ordinary deploy during the analysis is no rollback. The pods that it replaces serve until
 * others are ready, at most until the progress deadline. In all other cases, the rules give them a
 * minute.
 */
#include <string.h>

#include "testbed/story/rules_parts.h"

void second_deploy_change(const struct stage *s, struct watched *w, const struct seen *now)
{
    struct second_deploy_facts *f = &w->second_deploy;
    const char *version = now->version[SIDE_CANARY];
    const bool is_analysed =
        strcmp(now->phase, "Progressing") == 0 || strcmp(now->phase, "WaitingPromotion") == 0;
    const bool is_revert = strcmp(version, now->version[SIDE_PRIMARY]) == 0;

    if (!is_analysed || is_revert || json_int(status_of(s, w), "failedChecks", 0) > 0) {
        f->is_ordinary = false;
    } else if (strcmp(version, w->seen.version[SIDE_CANARY]) != 0) {
        f->is_ordinary = true;
        f->is_new = w->checked[checked_index(w, now->revision[SIDE_CANARY])].replaced_ms == 0;
        f->at_ms = stage_now(s);
    }
}

static bool replacements_are_ready(const struct stage *s, const struct watched *w)
{
    struct owned_sets o;

    if (!w->is_in_place)
        return (int64_t)w->seen.users.ready[SIDE_PRIMARY] >= w->seen.wanted[SIDE_PRIMARY];
    o = owned_sets_of(s->k, w->target);
    return owned_set_serving(s->k, owned_stable_set(s->k, w->target)) >= o.replicas;
}

/* Behind a router, the pods of the deploy share the canary's traffic once they are ready. */
static bool new_pods_have_traffic(const struct stage *s, const struct watched *w)
{
    const cJSON *status = json_get(stage_workload(s, w->target), "status");
    const int64_t old = json_int(status, "replicas", 0) - json_int(status, "updatedReplicas", 0);

    return !w->seen.users.fixed && !w->is_in_place &&
           json_int(status, "availableReplicas", 0) > old;
}

bool replaced_pods_may_serve(const struct stage *s, const struct watched *w)
{
    const struct second_deploy_facts *f = &w->second_deploy;

    if (!f->is_ordinary || w->called_back || w->is_worker)
        return false;
    return stage_now(s) < longer_ms(f->at_ms, s->back_ms) + asked_by(s, w).deadline_ms + TICK_MS &&
           !replacements_are_ready(s, w) && !new_pods_have_traffic(s, w);
}

bool replaced_pods_must_serve(const struct stage *s, const struct watched *w)
{
    const struct second_deploy_facts *f = &w->second_deploy;

    return f->is_ordinary && f->is_new && w->in_place.leaving_ms == f->at_ms && is_plain(s) &&
           is_prompt(s) && stage_now(s) < f->at_ms + asked_by(s, w).deadline_ms - TICK_MS;
}
