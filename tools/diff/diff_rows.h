/*
 * tools/diff/diff_rows.h — which releases a row of diff's table simulates. A row has one request
 * rate and one error rate, and `cell` is its index in the results of both sides.
 */
#ifndef COALMINE_COMPARE_DIFF_ROWS_H
#define COALMINE_COMPARE_DIFF_ROWS_H

#include "tools/diff/diff_pair.h"

/* Check whether the rates of rollbacks differ by more than chance. */
bool row_has_changed(const struct whatif_result *a, const struct whatif_result *b);
double row_errors(const struct side *s, size_t cell);
double row_rps(const struct side *s, size_t cell);
bool row_is_at_night(const struct side *s, size_t cell);
bool row_is_usual(const struct side *s, size_t cell);
/*
 * Check whether the simulated release of a table row should be rolled back. It should if it breaks
 * the bounds of either policy, so that both are held to the same standard. But the service's usual
 * error rate is never bad, and a new bound cannot make the lowest of several error rates bad.
 */
bool row_is_bad(const struct side *a, const struct side *b, size_t cell);
/*
 * Classify the release of a table row as "bad", "healthy", "usual" or "tolerated". The last two
 * have many errors but are not bad; "usual" has the service's normal error rate.
 */
const char *row_release_name(const struct side *a, const struct side *b, size_t cell);
/*
 * Return the ASSUMES_* flags for the unmeasured inputs of a table row. Rows after the first error
 * rate can assume only the request rate, because their errors are injected on purpose.
 */
unsigned row_assumptions(const struct side *s, size_t cell);
/*
 * Append where a row's releases are simulated, such as "at 20 req/s" or "in the saved week".
 */
void row_say_traffic(struct strbuf *out, const struct side *s, size_t cell);
/* Return the side with the old figures. A new Canary is compared with itself. */
const struct side *diff_old_side(const struct diff_pair *p);

#endif
