#include "engine/judge_edit.h"

#include <string.h>

#include "engine/counted_clock.h"
#include "engine/judge.h"

unsigned judge_state_layout(const struct judge_spec *judge)
{
    return 1 + 2 * (unsigned)judge->kind + judge_gathers(judge);
}

static bool may_share_state(const struct metric_spec *a, const struct metric_spec *b)
{
    return strcmp(a->name ? a->name : "", b->name ? b->name : "") == 0 &&
           judge_state_layout(&a->judge) == judge_state_layout(&b->judge);
}

static void move_states(struct judge_state *states, const struct analysis_spec *before,
                        const struct analysis_spec *after)
{
    struct judge_state earlier[JUDGED_METRICS_MAX];
    bool is_taken[JUDGED_METRICS_MAX] = {}; /* two metrics may have the same name */

    memcpy(earlier, states, sizeof earlier);
    memset(states, 0, sizeof earlier);
    for (uint32_t i = 0; i < after->metric_count && i < JUDGED_METRICS_MAX; i++) {
        for (uint32_t k = 0; k < before->metric_count && k < JUDGED_METRICS_MAX; k++) {
            if (!is_taken[k] && may_share_state(&before->metrics[k], &after->metrics[i])) {
                states[i] = earlier[k];
                is_taken[k] = true;
                break;
            }
        }
    }
}

void judge_states_follow_edit(struct judge_state states[JUDGED_METRICS_MAX],
                              const struct spec *before, const struct spec *after)
{
    move_states(states, &before->analysis, &after->analysis);
    if (counted_is_used(before) && counted_is_used(after) &&
        (counted_checks_to_last(before) != counted_checks_to_last(after) ||
         counted_requests(before) != counted_requests(after)))
        clock_forget_values(states, after);
}
