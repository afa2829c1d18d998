/*
 * tools/scenario/trace/wordings.h — what Events and alerts said in earlier releases. A scenario that
 * expects such a text still passes.
 */
#ifndef COALMINE_TOOLS_SCENARIO_WORDINGS_H
#define COALMINE_TOOLS_SCENARIO_WORDINGS_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/trace/show.h"

/*
 * Return the n-th message template of this kind that a scenario may expect: first the current ones,
 * then those of earlier Coalmine versions. Returns NULL past the last.
 */
const char *wording_template(enum note_kind kind, uint32_t n);
/*
 * Replace `out` with the row's message in its n-th wording from earlier Coalmine versions. Returns
 * false past the last wording.
 */
bool wording_earlier(struct strbuf *out, const struct row *row, uint32_t n);
/* Append the lines of the run's trace that versions before 0.16 lack, and that change no result. */
void wording_add_new_lines(struct strbuf *out, const struct scenario_run *run,
                           const struct record *record);
/*
 * For each line of the run's trace that an earlier Coalmine version worded differently, append the
 * current line and then the old one. A line with several old wordings gets a pair for each.
 */
void wording_add_trace_pairs(struct strbuf *out, const struct scenario_run *run,
                             const struct record *record);

#endif
