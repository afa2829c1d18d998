#include "engine/pods_ready.h"

int64_t needed_of(const struct spec *s, int64_t pods, int32_t threshold)
{
    const float ratio = (float)threshold / 100.0F; /* in single precision, as Flagger has it */
    const int64_t share = (int64_t)((float)pods * ratio);
    const bool needs_a_pod = pods > 0 && threshold > 0 && deviates(s, USERS_FOLLOW_PODS);

    return share == 0 && needs_a_pod ? 1 : share;
}

int64_t needed_to_install(const struct spec *s, int64_t pods, int32_t threshold)
{
    const int64_t needed = needed_of(s, pods, threshold);

    return needed == 0 && pods > 0 && deviates(s, KEEP_SELECTOR) ? 1 : needed;
}

bool daemonset_has_time(const struct spec *s, const struct daemonset_update *u)
{
    const struct waiting *w = &u->wait;
    const bool waits_for_update = w->what == (u->is_promoting ? FOR_PRIMARY : FOR_CANARY);
    const bool is_updated_side = u->is_primary == u->is_promoting;

    if (!deviates(s, OWN_DEADLINE) || !waits_for_update || w->alerted || w->until_ms == 0)
        return false;
    if (is_updated_side && u->progress > w->progress)
        return true; /* this tick is about to move the deadline: see note_new_pods() */
    /*
     * The other side gets this time too. Its deadline counts from the last change of the status,
     * which stands still during the update.
     */
    return w->progress > 0 && u->now_ms <= w->until_ms;
}
