#include "tools/audit/base/lost_errors.h"

#include <math.h>

#define RUNS 2000
#define GAP_MIN 0.01
#define RANGES_MAX 3
#define SERIES_PER_DEPLOY (4.0 * LOST_SERIES_PER_POD)

double lost_errors_at_most(uint64_t failed, double deploys)
{
    /* rate() sees an error if its series had one before. Of n errors in k series, n²/2k do. */
    const double seen = ((double)failed + 2) / deploys;

    return deploys * fmin(SERIES_PER_DEPLOY, sqrt(2 * SERIES_PER_DEPLOY * seen));
}

static struct fault with_errors(double errors)
{
    return (struct fault){.errors = errors, .slowdown = 1};
}

static int play(struct whatif_plan plan, size_t setting, const struct fault *f,
                struct whatif_result *ret_result)
{
    plan.runs = RUNS;
    plan.precision = 0;
    plan.ends = NULL;
    return fault_play(&plan, setting, 0, f, ret_result);
}

/*
 * Compare the rollbacks of releases with fault `f` under both assumptions. `setting` is
 * the index of a combination of the values of --set.
 */
static struct share_range compare(const struct whatif_setup *s, size_t setting, struct fault f)
{
    const struct history *h = s->plan.model.history;
    const struct history_sum sum = history_sum(h, 0, h->count);
    struct whatif_plan lossless = s->plan;
    struct whatif_result fewest, most;
    double lost = 0, low, high;

    lossless.model.series_per_pod = 0;
    /* At worst, the service was deployed every hour. */
    if (s->unknown_first_errors == FIRST_ERRORS_MAY_BE_MISSING && sum.requests > 0)
        lost = lost_errors_at_most(sum.failed, (double)backtest_data_ms(h) / HOUR_MS) /
               (double)sum.requests;
    if (play(s->plan, setting, &f, &fewest) != 0)
        return (struct share_range){0};
    f.errors = fmin(1, f.errors + lost);
    if (play(lossless, setting, &f, &most) != 0)
        return (struct share_range){0};
    low = (double)fewest.rolled_back / (double)fewest.runs;
    high = (double)most.rolled_back / (double)most.runs;
    return (struct share_range){high - low >= GAP_MIN && most.rollback_low > fewest.rollback_high,
                                low, high};
}

struct lost_errors lost_errors_try(const struct whatif_setup *s, const struct budget *budget)
{
    if (s->unknown_first_errors == FIRST_ERRORS_KNOWN)
        return (struct lost_errors){0};
    return (struct lost_errors){compare(s, 0, with_errors(0)),
                                compare(s, 0, with_errors(budget->catch_errors))};
}

bool lost_errors_move_fault(const struct whatif_setup *s, const struct fault *f)
{
    return s->unknown_first_errors != FIRST_ERRORS_KNOWN && compare(s, 0, *f).depends;
}

bool lost_errors_move(const struct whatif_setup *s, double errors)
{
    const struct fault f = with_errors(errors);

    return lost_errors_move_fault(s, &f);
}

/* Append the range of the first setting under which it is open. Returns false if there is none. */
static bool add_open_range(struct strbuf *out, const struct whatif_setup *s, struct fault f)
{
    const struct whatif_grid *g = s->plan.grid;
    const size_t settings = whatif_cell_count(g) / (g->rps_count * g->error_count);
    struct share_range range = {0};

    for (size_t i = 0; !range.depends && i < settings; i++)
        range = compare(s, i, f);
    if (!range.depends)
        return false;
    strbuf_adds(out, out->len > 0 ? "; " : "");
    lost_errors_add_range(out, range);
    if (f.what)
        strbuf_addf(out, " of releases with the fault %s", f.name);
    else if (f.errors > 0)
        strbuf_addf(out, " of releases with %g%% errors", 100 * f.errors);
    else
        strbuf_adds(out, " of healthy releases");
    strbuf_adds(out, settings > 1 ? " under one of the settings" : "");
    return true;
}

const char *lost_errors_doubt(const struct whatif_setup *s, const char *subject, bool with_faults)
{
    const struct whatif_grid *g = s->plan.grid;
    struct strbuf ranges = STRBUF_INIT;
    const char *doubt = NULL;
    int count = 0;

    if (s->unknown_first_errors == FIRST_ERRORS_KNOWN)
        return NULL;
    if (with_faults)
        count += add_open_range(&ranges, s, with_errors(0));
    for (size_t i = 0; count < RANGES_MAX && i < g->error_count; i++)
        if (!with_faults || g->errors[i] > 0)
            count += add_open_range(&ranges, s, with_errors(g->errors[i]));
    for (size_t i = 0; with_faults && count < RANGES_MAX && i < FAULTS; i++)
        count += add_open_range(&ranges, s, faults[i]);
    if (count > 0)
        doubt = arena_printf(s->arena,
                             "%s are not known. They depend on " LOST_ERRORS_LACK
                             ". Rolled back: %s. `coalmine audit` with --prometheus and "
                             "--refresh fetches those errors.",
                             subject, strbuf_str(&ranges));
    strbuf_release(&ranges);
    return count > 0 && !doubt ? "The figures are not known." : doubt;
}

void lost_errors_add_range(struct strbuf *out, struct share_range range)
{
    backtest_add_share(out, range.low);
    strbuf_adds(out, " to ");
    backtest_add_share(out, range.high);
}

void lost_errors_add_share(struct strbuf *out, double share, struct share_range range)
{
    if (range.depends)
        lost_errors_add_range(out, range);
    else
        backtest_add_share(out, share);
}
