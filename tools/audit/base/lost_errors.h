/*
 * tools/audit/base/lost_errors.h — what a history cannot tell, because it was fetched before
 * Coalmine recorded how it counts the first errors of new series.
 */
#ifndef COALMINE_AUDIT_LOST_ERRORS_H
#define COALMINE_AUDIT_LOST_ERRORS_H

#include "tools/audit/base/backtest.h"

#define LOST_SERIES_PER_POD 10 /* over so many series a pod may spread its errors */
#define LOST_ERRORS_LACK "the first errors of new series, which this older history does not record"
#define LOST_ERRORS_CURE "--prometheus with --refresh fetches them"

/* The values between which a share lies. `depends` is false if the lost errors hardly move it. */
struct share_range {
    bool depends;
    double low, high;
};

struct lost_errors {
    struct share_range false_rollbacks, caught;
};

/* Estimate how many first errors rate() has lost at most, if it saw `failed` in so many deploys. */
double lost_errors_at_most(uint64_t failed, double deploys);
/*
 * Simulate releases with the fewest and with the most first errors that the setup's history may
 * lack, and return the figures that differ. None do unless s->unknown_first_errors is set.
 */
struct lost_errors lost_errors_try(const struct whatif_setup *s, const struct budget *budget);
/*
 * Check that the lost errors move no figure of releases with these `count` error rates, under any
 * setting of the grid. Returns 0, or EXIT_INPUT after printing the error.
 */
int lost_errors_check(const struct whatif_setup *s, const char *verb, const double *errors,
                      size_t count);
/* As lost_errors_check(), for a healthy release and the error rates of the faults of `mutate`. */
int lost_errors_check_faults(const struct whatif_setup *s, const char *verb);

static inline bool lost_errors_matter(const struct lost_errors *l)
{
    return l->false_rollbacks.depends || l->caught.depends;
}

/* Append a range such as "7.5% to 45.0%". */
void lost_errors_add_range(struct strbuf *out, struct share_range range);
/* Append `share`, or its range if it depends on the lost errors. */
void lost_errors_add_share(struct strbuf *out, double share, struct share_range range);

#endif
