/*
 * tools/audit/base/lost_errors.h — what a history cannot tell, because it was fetched before
 * Coalmine recorded how it counts the first errors of new series.
 */
#ifndef COALMINE_AUDIT_LOST_ERRORS_H
#define COALMINE_AUDIT_LOST_ERRORS_H

#include "tools/audit/base/backtest.h"
#include "tools/whatif/faults.h"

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
/* Check whether the lost errors move the rollbacks of releases with fault `f`. */
bool lost_errors_move_fault(const struct whatif_setup *s, const struct fault *f);
/* The same for releases with this rate of extra errors. */
bool lost_errors_move(const struct whatif_setup *s, double errors);
/*
 * Return sentences for plan.not_known if the lost errors move a figure, or else NULL. They give the
 * first ranges, and call the figures `subject`. Releases with the grid's error rates are tried under
 * each setting; `with_faults` adds a healthy release and the faults of `mutate`.
 */
const char *lost_errors_doubt(const struct whatif_setup *s, const char *subject, bool with_faults);

static inline bool lost_errors_matter(const struct lost_errors *l)
{
    return l->false_rollbacks.depends || l->caught.depends;
}

/* Append a range such as "7.5% to 45.0%". */
void lost_errors_add_range(struct strbuf *out, struct share_range range);
/* Append `share`, or its range if it depends on the lost errors. */
void lost_errors_add_share(struct strbuf *out, double share, struct share_range range);

#endif
