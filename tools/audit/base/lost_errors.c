#include "tools/audit/base/lost_errors.h"

#include <math.h>

#define RUNS 2000
#define GAP_MIN 0.01
#define SERIES_PER_DEPLOY (4.0 * LOST_SERIES_PER_POD)

double lost_errors_at_most(uint64_t failed, double deploys)
{
    /* rate() sees an error if its series had one before. Of n errors in k series, n²/2k do. */
    const double seen = ((double)failed + 2) / deploys;

    return deploys * fmin(SERIES_PER_DEPLOY, sqrt(2 * SERIES_PER_DEPLOY * seen));
}

/* Compare the rollbacks of releases with these extra errors under both assumptions. */
static struct share_range compare(const struct whatif_setup *s, double errors)
{
    const struct history *h = s->plan.model.history;
    const struct history_sum sum = history_sum(h, 0, h->count);
    struct whatif_plan lossless = s->plan;
    struct whatif_result fewest, most;
    double lost = 0, low, high;

    lossless.model.series_per_pod = 0;
    lossless.ends = NULL;
    /* At worst, the service was deployed every hour. */
    if (s->unknown_first_errors == FIRST_ERRORS_MAY_BE_MISSING && sum.requests > 0)
        lost = lost_errors_at_most(sum.failed, (double)backtest_data_ms(h) / HOUR_MS) /
               (double)sum.requests;
    if (backtest_play(&s->plan, RUNS, errors, 1, &fewest) != 0 ||
        backtest_play(&lossless, RUNS, fmin(1, errors + lost), 1, &most) != 0)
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
    return (struct lost_errors){compare(s, 0), compare(s, budget->catch_errors)};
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
