#include "tools/compare/diff_week.h"

#include <errno.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "tools/whatif/lost_hours.h"
#include "tools/whatif/week.h"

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
        p->a.setup.plan.runs = p->b.setup.plan.runs = WEEK_RUNS;
}

int diff_week_simulate(struct side *side)
{
    struct whatif_setup *s = &side->setup;

    if (side->week) {
        int rc;

        side->ends = or_abort(arena_alloc(s->arena, s->plan.runs * sizeof *side->ends));
        rc = week_run(s, &s->plan, side->week, side->ends, &side->results, &side->count);
        if (rc != -ENODATA)
            return rc;
        side->week = NULL;
    }
    return whatif_run(&s->plan, &side->results, &side->count);
}

int diff_week_agree(struct diff_pair *p)
{
    struct side *side = p->a.week ? &p->a : &p->b;

    if (p->a.week == p->b.week)
        return 0;
    side->week = NULL;
    if (side->unknown)
        return 0;
    whatif_results_free(side->results, side->count);
    side->results = NULL;
    side->count = 0;
    return diff_week_simulate(side);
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
