/* Tells an ordinary second deploy from a rollback and from an urgent deploy. */
#include "engine/second_deploy.h"

#include "engine/facts.h"
#include "engine/least.h"
#include "engine/versions.h"

static bool has_new_template(const struct rollout *r, const struct second_deploy *d)
{
    return d->version.target != r->stored.applied;
}

/* The configs do not count, because people may revert them a moment later, or never. */
static bool goes_back(const struct rollout *r, const struct second_deploy *d)
{
    for (int i = 0; i < VERSIONS_MAX; i++)
        if (r->release.versions[i].target == d->version.target)
            return true;
    return d->resembles_earlier || d->version.target == r->stored.promoted;
}

static bool analysis_has_no_objection(const struct rollout *r)
{
    const bool has_failed_check = r->stored.failed_checks > 0 || r->failed_unsaved > 0;

    return (phase_facts[r->stored.phase] & F_ANALYSING) && !has_failed_check &&
           !r->release.memory.rolling_back && r->command != COMMAND_ABORT;
}

static bool can_wait(const struct rollout *r, const struct spec *s, const struct second_deploy *d)
{
    return deviates(s, CAPACITY_FIRST) && !goes_back(r, d) && !d->cannot_wait &&
           urgency_of(r, s, &d->version) == URGENCY_NONE;
}

static bool is_ordinary(const struct rollout *r, const struct spec *s,
                        const struct second_deploy *d)
{
    return analysis_has_no_objection(r) && can_wait(r, s, d);
}

static bool primary_copes(const struct pods_move *m)
{
    return 4 * m->ready >= 3 * m->needed;
}

static bool promotion_lacks_pods(const struct rollout *r, const struct pods_move *m)
{
    return (phase_facts[r->stored.phase] & F_PROMOTING) && !primary_copes(m);
}

static ms_t longest_wait_ms(const struct spec *s)
{
    return most((ms_t)s->progress_deadline_s * 1000, PODS_WAIT_MS_MAX);
}

/*
 * A rolling update keeps a quarter of the primary's pods away, so they do not come within the
 * minute. Waiting for them would only delay an urgent deploy, or give traffic to an unanalysed one.
 */
static bool promotion_ends_wait(const struct rollout *r, const struct spec *s,
                                const struct second_deploy *d, const struct pods_move *m)
{
    const bool is_promoting = phase_facts[r->stored.phase] & (F_PROMOTING | F_FINALISING);

    if (!is_promoting || !spec_has_router(s) || !spec_has_shortcuts(s) || !primary_copes(m) ||
        d->version.is_revert)
        return false;
    return d->has_ready_pods || urgency_of(r, s, &d->version) != URGENCY_NONE;
}

ms_t second_deploy_wait_ms(const struct rollout *r, const struct spec *s,
                           const struct second_deploy *d, const struct pods_move *m)
{
    /* Behind a router, the canary's Service selects the new pods as soon as they are ready. */
    const bool new_pods_get_traffic = spec_has_router(s) && d->has_ready_pods;

    if (m->to_canary || !has_new_template(r, d))
        return PODS_WAIT_MS_MAX;
    if (promotion_ends_wait(r, s, d, m))
        return 0;
    if (spec_has_hooks(s, HOOK_ROLLBACK)) /* a tick that waits would not hear such an abort */
        return PODS_WAIT_MS_MAX;
    if (new_pods_get_traffic || !can_wait(r, s, d))
        return PODS_WAIT_MS_MAX;
    return analysis_has_no_objection(r) || promotion_lacks_pods(r, m) ? longest_wait_ms(s)
                                                                      : PODS_WAIT_MS_MAX;
}

ms_t second_deploy_leaving_due_ms(const struct rollout *r, const struct spec *s,
                                  const struct second_deploy *d, ms_t due_ms, ms_t now_ms)
{
    const ms_t in_a_minute_ms = now_ms + PODS_WAIT_MS_MAX;

    if (!is_ordinary(r, s, d))
        return due_ms == 0 ? in_a_minute_ms : least(due_ms, in_a_minute_ms);
    if (due_ms != 0)
        return due_ms;
    return has_new_template(r, d) ? now_ms + longest_wait_ms(s) : in_a_minute_ms;
}

bool second_deploy_waits_for_room(const struct in_place_pods *p)
{
    return p->has.pods[SET_CANARY] == 0 && p->has.pods[SET_LEAVING] > 0 && !p->leaving_overdue;
}
