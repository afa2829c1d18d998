#include "tools/audit/base/lost_errors.h"

#include <math.h>

#include "tools/whatif/faults.h"

#define RUNS 2000
#define GAP_MIN 0.01
#define SERIES_PER_DEPLOY (4.0 * LOST_SERIES_PER_POD)

double lost_errors_at_most(uint64_t failed, double deploys)
{
    /* rate() sees an error if its series had one before. Of n errors in k series, n²/2k do. */
    const double seen = ((double)failed + 2) / deploys;

    return deploys * fmin(SERIES_PER_DEPLOY, sqrt(2 * SERIES_PER_DEPLOY * seen));
}

static int play(struct whatif_plan plan, size_t setting, double errors,
                struct whatif_result *ret_result)
{
    plan.runs = RUNS;
    plan.precision = 0;
    plan.ends = NULL;
    return fault_play(&plan, setting, 0, &(struct fault){.errors = errors, .slowdown = 1},
                      ret_result);
}

/*
 * Compare the rollbacks of releases with these extra errors under both assumptions. `setting` is
 * the index of a combination of the values of --set.
 */
static struct share_range compare(const struct whatif_setup *s, size_t setting, double errors)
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
    if (play(s->plan, setting, errors, &fewest) != 0 ||
        play(lossless, setting, fmin(1, errors + lost), &most) != 0)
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
    return (struct lost_errors){compare(s, 0, 0), compare(s, 0, budget->catch_errors)};
}

int lost_errors_check(const struct whatif_setup *s, const char *verb, const double *errors,
                      size_t count)
{
    const struct whatif_grid *g = s->plan.grid;
    const size_t settings = whatif_cell_count(g) / (g->rps_count * g->error_count);
    struct strbuf name = STRBUF_INIT;
    bool depends = false;

    if (s->unknown_first_errors == FIRST_ERRORS_KNOWN)
        return 0;
    for (size_t i = 0; !depends && i < settings * count; i++)
        depends = compare(s, i / count, errors[i % count]).depends;
    if (!depends)
        return 0;
    whatif_add_name(&name, &s->source);
    fprintf(stderr,
            "coalmine %s: the figures of %s depend on " LOST_ERRORS_LACK
            "; `coalmine audit` with --prometheus and --refresh fetches them\n",
            verb, strbuf_str(&name));
    strbuf_release(&name);
    return EXIT_INPUT;
}

int lost_errors_check_faults(const struct whatif_setup *s, const char *verb)
{
    double errors[FAULTS + 1] = {0}; /* the first is that of a healthy release */

    for (int i = 0; i < FAULTS; i++)
        errors[i + 1] = faults[i].errors;
    return lost_errors_check(s, verb, errors, FAULTS + 1);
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
