/* A release is rolled back with its `threshold`-th bad check, neither sooner nor later. */
#include <string.h>

#include "engine/least.h"
#include "testbed/story/rules_parts.h"

#define DUE_REQUESTS 2 /* the operator waits for five, which it estimates from the primary's */

/* Does each bad value with enough requests make one failed check? */
static bool counts_plainly(const struct stage *s, const struct watched *w, const struct asked *a)
{
    return is_prompt(s) && is_plain(s) && lost_ticks(s) == 0 && judges_keep_no_history(s, w, a);
}

bool threshold_may_be_reached(const struct stage *s, const struct watched *w, const struct asked *a)
{
    if (a->watches || w->checks.has_disaster || !counts_plainly(s, w, a))
        return w->failed > 0;
    return w->failed >= most(a->threshold, 1);
}

bool empty_answer_may_be_bad(const struct stage *s, const struct watched *w, const struct asked *a)
{
    const int64_t share = most(w->seen.users.share[SIDE_CANARY], a->last_step);

    return s->story->traffic == 0 ||
           s->story->traffic * share * (stage_now(s) - w->checks.value_ms) >=
               INT64_C(60000) * 100 * DUE_REQUESTS;
}

void threshold_hear(struct stage *s, struct watched *w, const struct asked *a, const char *metric,
                    bool is_bad)
{
    struct check_facts *c = &w->checks;

    if (!is_analysing(&w->seen) || stage_now(s) < c->bad_ms + a->interval_ms / 2)
        return; /* a check asks for each of its metrics */
    if (c->bad >= most(a->threshold, 1) && counts_plainly(s, w, a))
        rule_broken(s, RULE_THRESHOLD, w, "a version is checked again after %d bad checks",
                    (int)c->bad);
    if (is_bad && stage_now(s) > w->pushed_ms + TICK_MS) { /* or it was for the version before */
        if (strcmp(metric, "request-duration") == 0 && c->slow < a->warm_up_checks)
            c->slow++;
        else
            c->bad++;
        c->bad_ms = stage_now(s);
    }
}

void threshold_change(const struct stage *s, struct watched *w, const struct seen *now)
{
    if (!is_analysing(now) || now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY])
        w->checks.bad = 0;
    if (!is_analysing(now) || now->users.share[SIDE_CANARY] > w->seen.users.share[SIDE_CANARY])
        w->checks.slow = 0;
    if (is_rest(w->seen.phase)) {
        w->checks.value_ms = stage_now(s);
        w->checks.has_disaster = w->checks.gathers = false;
    }
}
