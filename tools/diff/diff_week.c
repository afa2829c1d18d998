#include "tools/diff/diff_week.h"

#include <errno.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "sim/stat.h"
#include "tools/diff/diff_healthy.h"
#include "tools/whatif/lost_hours.h"
#include "tools/whatif/week.h"

#define SURE_Z 3.0
#define CLEARLY_MORE 0.05 /* of the healthy releases */

/* A release takes longer to simulate in a history, so WEEK_RUNS are spent only on a close call. */
enum { FIRST_RUNS = 1000, BAD_RUNS = 400 };

/* Check whether an option describes traffic or pods in a way that a history cannot have. */
static bool options_replace_week(const struct args *args)
{
    static const char *const names[] = {"diurnal",   "start",          "burst",
                                        "cold-pods", "latency-metric", "error-status"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (args_has(args, names[i]))
            return true;
    return false;
}

void diff_week_share(struct diff_pair *p, const struct args *args)
{
    const struct saved_week *week = week_of(&p->b.setup.healthy);

    if (!week || p->is_new || !p->b.has_usual_row || options_replace_week(args))
        return;
    p->a.week = p->b.week = week_expand(&p->b.setup, week);
    if (!args_has(args, "runs"))
        p->a.week_runs = p->b.week_runs = FIRST_RUNS;
}

int diff_week_simulate(struct side *side)
{
    struct whatif_setup *s = &side->setup;

    if (side->week) {
        struct whatif_plan plan = s->plan;
        int rc;

        if (side->week_runs > 0) {
            plan.runs = side->week_runs;
            plan.later_runs = BAD_RUNS;
        }
        side->ends = or_abort(arena_alloc(s->arena, plan.runs * sizeof *side->ends));
        rc = week_run(s, &plan, side->week, side->ends, &side->results, &side->count);
        if (rc != -ENODATA)
            return rc;
        side->week = NULL;
    }
    return whatif_run(&s->plan, &side->results, &side->count);
}

static int simulate_again(struct side *side)
{
    if (side->unknown)
        return 0;
    whatif_results_free(side->results, side->count);
    side->results = NULL;
    side->count = 0;
    return diff_week_simulate(side);
}

/* The share of healthy releases that a policy loses, give or take three standard deviations. */
struct range {
    double low, high;
};

static struct range lost_range(const struct side *side)
{
    const struct whatif_result *r = &side->results[0];
    struct range lost;

    stat_wilson(r->runs - r->promoted, r->runs, SURE_Z, &lost.low, &lost.high);
    return lost;
}

/* Check whether the healthy releases so far leave the mark open, or are too few to name the hours.
 */
static bool needs_more_runs(const struct diff_pair *p)
{
    const struct range was = lost_range(&p->a), is = lost_range(&p->b);

    return is.high >= DIFF_LOST_LEAST && is.low - was.high < CLEARLY_MORE &&
           (p->a.results[0].promoted != p->b.results[0].promoted ||
            (is.low <= DIFF_LOST_MANY && is.high >= DIFF_LOST_MANY));
}

int diff_week_settle(struct diff_pair *p)
{
    struct side *with_week = p->a.week ? &p->a : &p->b;
    int rc;

    if (p->a.week != p->b.week) {
        with_week->week = NULL;
        return simulate_again(with_week);
    }
    if (!p->b.week || p->b.week_runs == 0 || p->a.unknown || p->b.unknown || !needs_more_runs(p))
        return 0;
    p->a.week_runs = p->b.week_runs = WEEK_RUNS;
    rc = simulate_again(&p->a);
    return rc == 0 ? simulate_again(&p->b) : rc;
}

static struct release_ends ends_of(const struct side *side)
{
    return (struct release_ends){side->ends, side->results[0].runs};
}

void diff_week_say_hours(struct strbuf *out, const struct diff_pair *p, bool is_worse)
{
    lost_hours_say(out, p->b.week, is_worse ? ends_of(&p->a) : (struct release_ends){0},
                   ends_of(&p->b));
}

const char *diff_week_failing_metric(const struct side *side)
{
    const int metric = lost_hours_metric(ends_of(side));

    return metric >= 0 ? side->setup.source.canary.spec.analysis.metrics[metric].name : NULL;
}

cJSON *diff_week_json(const struct side *side)
{
    const struct history *h = side->week;

    if (!h)
        return NULL;
    return build_object("from", kube_time_json(h->start_ms), "to",
                        kube_time_json(h->start_ms + h->count * h->step_ms), NULL);
}
