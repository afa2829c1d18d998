#include "sim/service/cold_pods.h"

#include <string.h>

#include "engine/least.h"

/* The part of the excess that is left in the middle of a stage. */
static double excess_left(int stage)
{
    return stage < COLD_STAGES ? 1 - (stage + 0.5) / COLD_STAGES : 0;
}

double cold_slowdown(const struct cold_pods *cold, int stage)
{
    return 1 + (cold->slowdown - 1) * excess_left(stage);
}

void cohorts_follow(struct cohorts *c, int64_t pods, ms_t at_ms)
{
    while (c->count > 0 && (c->count > 1 ? c->all[c->count - 2].pods : 0) >= pods)
        c->count--;
    if (pods <= 0)
        return;
    if (c->count > 0 && c->all[c->count - 1].pods >= pods) {
        c->all[c->count - 1].pods = pods;
        return;
    }
    if (c->count == COHORTS_MAX) /* the oldest pods then count as part of the next cohort */
        memmove(c->all, c->all + 1, --c->count * sizeof *c->all);
    c->all[c->count++] = (struct cohort){at_ms, pods};
}

static ms_t stage_begins_ms(const struct cold_pods *cold, int stage)
{
    return cold->for_ms * stage / COLD_STAGES;
}

bool cold_mix_of(const struct cold_pods *cold, const struct cohorts *c, ms_t from_ms, ms_t to_ms,
                 struct cold_mix *ret_mix)
{
    double warm = 1;

    if (c->count == 0 || to_ms <= from_ms ||
        from_ms >= c->all[c->count - 1].since_ms + cold->for_ms)
        return false;
    *ret_mix = (struct cold_mix){0};
    for (uint32_t i = 0; i < c->count; i++) {
        const struct cohort *one = &c->all[i];
        const double pods = (double)(one->pods - (i > 0 ? one[-1].pods : 0));
        const double per_ms = pods / (double)c->all[c->count - 1].pods / (double)(to_ms - from_ms);

        for (int stage = 0; stage < COLD_STAGES; stage++) {
            const ms_t begins_ms = most(from_ms, one->since_ms + stage_begins_ms(cold, stage));
            const ms_t ends_ms = least(to_ms, one->since_ms + stage_begins_ms(cold, stage + 1));

            if (ends_ms > begins_ms)
                ret_mix->shares[stage] += per_ms * (double)(ends_ms - begins_ms);
        }
    }
    for (int stage = 0; stage < COLD_STAGES; stage++) {
        warm -= ret_mix->shares[stage];
        ret_mix->errors += ret_mix->shares[stage] * cold->errors * excess_left(stage);
    }
    ret_mix->shares[COLD_STAGES] = warm > 0 ? warm : 0;
    return true;
}
