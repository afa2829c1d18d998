#include "adapters/metrics/providers/settling.h"

#include <string.h>

#include "adapters/metrics/providers/evidence.h"
#include "adapters/metrics/providers/provider_int.h"
#include "adapters/metrics/queries/query_tags.h"
#include "engine/least.h"

bool settling_applies(const char *type, const char *query, struct arena *arena,
                      int64_t *ret_period_ms)
{
    if (strcmp(type, "cloudwatch") == 0)
        *ret_period_ms = cloudwatch_period_ms(query, arena);
    else if (strcmp(type, "datadog") == 0 && query_tags_fill_gaps(query))
        *ret_period_ms = query_tags_rollup_ms(query);
    else if (strcmp(type, "dynatrace") == 0 && dynatrace_fills_gaps(query))
        *ret_period_ms = 0;
    else
        return false;
    return true;
}

int64_t settling_reach_ms(int64_t interval_ms, int64_t period_ms)
{
    return EVIDENCE_LATE_MS + interval_ms + 2 * period_ms;
}

/* The value of the newest window that had ended at `until_ms`. */
static struct metric_answer answer_until(const struct evidence *e, const struct evidence_rule *rule,
                                         int64_t until_ms)
{
    struct evidence_rule earlier = *rule;
    struct metric_answer a;

    earlier.until_ms = until_ms;
    evidence_choose(e, &earlier, &a);
    return a;
}

static bool is_too_high(const struct settling *s, const struct metric_answer *a)
{
    return a->outcome == ANSWER_VALUE && s->bounds.has_max && a->value > s->bounds.max;
}

/* Windows overlap if they are averaged from shorter points, so their ends do not tell. */
static bool is_uncounted(const struct settling *s, const struct metric_answer *a)
{
    return a->from_ms >= s->counted_ms && a->to_ms > s->counted_ms;
}

static struct metric_answer early(struct metric_answer a)
{
    a.is_early = true;
    return a;
}

/* May the first window that ends after `began_ms` still be unsettled? */
static bool is_on_its_way(const struct evidence *e, int64_t began_ms)
{
    return began_ms > 0 && e->now_ms <= began_ms + most(e->interval_ms, e->period_ms) + SETTLED_MS;
}

static struct metric_answer pending(const char *text)
{
    return (struct metric_answer){.outcome = ANSWER_ERROR, .text = text, .is_pending = true};
}

#define AWAITS_FIRST "its first window counts two minutes after its end"
#define AWAITS_LAST "a window of the last step counts two minutes after its end"
#define AWAITS_GOOD "one of its newest windows was above the maximum"
#define UNSETTLED                                                                                  \
    "all values are from the last two minutes, and their data may still be arriving; write a "     \
    "longer interval for the metric"

/* What the settled window means, if no window from it on is above the maximum. */
static struct metric_answer weigh_settled(const struct evidence *e,
                                          const struct evidence_rule *rule,
                                          const struct settling *s,
                                          const struct metric_answer *newest,
                                          const struct metric_answer *settled)
{
    const bool has_value = settled->outcome == ANSWER_VALUE && settled->to_ms > rule->since_ms;
    struct metric_answer refusal;

    if (has_value &&
        (settled->to_ms > s->step_ms || (s->bounds.has_min && settled->value < s->bounds.min)))
        return *settled;
    if (is_on_its_way(e, rule->since_ms) && !has_value)
        return pending(AWAITS_FIRST);
    if (is_on_its_way(e, s->step_ms))
        return pending(AWAITS_LAST);
    answer_error(&refusal, newest->to_ms > e->now_ms - SETTLED_MS
                               ? UNSETTLED
                               : evidence_late_text(e, newest->to_ms, e->now_ms - SETTLED_MS));
    return refusal;
}

static struct metric_answer choose(const struct evidence *e, const struct evidence_rule *rule,
                                   const struct settling *s)
{
    const int64_t settled_ms = e->now_ms - SETTLED_MS;
    const struct metric_answer newest = answer_until(e, rule, 0);
    struct metric_answer older = newest;
    bool was_too_high = false;

    if (e->error || e->partial || newest.outcome == ANSWER_MULTIPLE)
        return newest;
    if (is_too_high(s, &newest))
        return early(newest);
    if (newest.outcome != ANSWER_VALUE)
        return is_on_its_way(e, rule->since_ms) ? pending(AWAITS_FIRST) : newest;
    /* Walk back to the settled window. Data that have failed a check fail no other one here. */
    for (int64_t until_ms = least(newest.to_ms, e->now_ms); until_ms > settled_ms;) {
        until_ms = older.outcome == ANSWER_VALUE ? least(until_ms, older.to_ms) : until_ms;
        until_ms = most(until_ms - SECOND_MS, settled_ms);
        older = answer_until(e, rule, until_ms);
        if (is_too_high(s, &older) && is_uncounted(s, &older))
            return early(older);
        was_too_high = was_too_high || is_too_high(s, &older);
    }
    return was_too_high ? pending(AWAITS_GOOD) : weigh_settled(e, rule, s, &newest, &older);
}

void settling_choose(const struct evidence *e, const struct evidence_rule *rule,
                     const struct settling *s, struct metric_answer *ret_answer)
{
    *ret_answer = s->until_ms > 0 ? answer_until(e, rule, s->until_ms) : choose(e, rule, s);
}
