#include "engine/enough_pods.h"

#include "engine/pace.h"

struct pods_move pods_move_of(const struct spec *s, int32_t canary_now, int32_t canary_next)
{
    const struct analysis_spec *an = &s->analysis;
    int32_t now = weight_clamp(canary_now), next = weight_clamp(canary_next);
    struct pods_move m = {.to_canary = next > now, .threshold = 100};

    m.from = m.to_canary ? now : WEIGHT_TOTAL - now;
    m.to = m.to_canary ? next : WEIGHT_TOTAL - next;
    if (an->present)
        m.threshold = m.to_canary ? an->canary_ready_threshold : an->primary_ready_threshold;
    return m;
}

bool pods_suffice(const struct pods_move *m)
{
    bool is_relief = m->to * m->other_ready <= (WEIGHT_TOTAL - m->from) * m->ready;

    return 10 * m->ready >= 9 * m->needed || m->ready >= m->needed * m->threshold / 100 ||
           is_relief;
}

void pods_answer(const struct pods_move *m, const struct ask *ask, struct answer *out)
{
    bool overdue = ask->index == PODS_OVERDUE;
    int64_t fits = m->all > 0 ? m->ready * WEIGHT_TOTAL / m->all : 0;

    out->outcome = OUTCOME_OK;
    if (pods_suffice(m) || (overdue && 2 * m->ready >= m->needed))
        return;
    out->outcome = overdue ? OUTCOME_FAILED : OUTCOME_RETRY;
    if (fits <= m->from || fits >= m->to)
        return;
    out->canary = (int32_t)(m->to_canary ? fits : WEIGHT_TOTAL - fits);
    out->primary = WEIGHT_TOTAL - out->canary;
}

int32_t pods_next_share(const struct spec *s, int32_t weight)
{
    int32_t next;

    if (s->skip_analysis || !spec_has_routes(s) || spec_strategy(s) == STRATEGY_AB)
        return 0; /* nobody knows how many requests an A/B test matches */
    if (!pace_has_weights(s))
        return WEIGHT_TOTAL;
    next = pace_next_weight(s, weight);
    return next > 0 ? next : s->watch_ms > 0 ? WEIGHT_TOTAL : weight;
}

bool pods_stand_by(const struct spec *s, const struct status *status)
{
    bool after_watch = s->watch_ms > 0 && status->phase == PHASE_PROMOTING;

    return deviates(s, ENOUGH_PODS) &&
           (pace_is_watching(s, status) || (after_watch && deviates(s, CAPACITY_FIRST)));
}
