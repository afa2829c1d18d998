/*
 * tools/scenario/trace/show_parts.h — pieces of lines that traces (show.c) and timelines
 * (show_timeline.c, timeline.c) share. Private to tools/scenario.
 */
#ifndef COALMINE_SCENARIO_SHOW_PARTS_H
#define COALMINE_SCENARIO_SHOW_PARTS_H

#include "tools/scenario/trace/show.h"

#define MESSAGE_MAX 4096

/* Append `s`, padded with blanks to `width`. With `right`, it is aligned to the right. */
void part_padded(struct strbuf *out, const char *s, size_t width, bool right);
void part_int(struct strbuf *out, int64_t value, size_t width);
/*
 * Append a value or a bound, in the unit of the check's metric. The built-in request-duration is
 * cut to whole milliseconds; other numbers are rounded unless `exact` is set.
 */
void part_value(struct strbuf *out, const struct row *check, double value, bool exact);
/* Append `before`, and then the row's text, escaped to stay on one line. */
void part_text(struct strbuf *out, const char *before, const struct row *row);
/* Append the message of an Event or alert, escaped to stay on one line. */
void part_message(struct strbuf *out, const struct row *row);

/* Check whether a check's result is only assumed, because its custom metric has no source. */
bool part_is_assumed(const struct scenario_run *run, const struct row *check);
/*
 * Check whether a row counts against the release: a failed check of a metric that is not
 * observe-only, or the Event of a crash or of a failed pre-rollout or rollout webhook.
 */
bool part_is_failure(const struct row *row);
/* Check whether a check has failed for lack of traffic, which does not count as a failure. */
bool part_waits_for_traffic(const struct row *row);
/* Check whether a row says how the routes stand, whoever has changed them. */
bool part_has_routes(const struct row *row);
/* Return the canary's share in percent. With replica-based steps, one pod of five is 20. */
int part_share(const struct row *routes);
/*
 * The same without pods that were requested in place, but were not ready. `served` is the share of
 * the ready pods, as a ROW_TICK_END or canary_result.most_served has it.
 */
int part_served_share(const struct row *routes, int served);
const char *part_metric(const struct row *row);
const char *part_hook(const struct row *row);
const char *part_phase(uint8_t phase); /* "-" = none */
const char *part_severity(const struct row *row);

/* Defined in show.c. These words are part of the trace format, and timelines only quote them. */

/* Append what the row wrote into the Canary's status, and whether the write failed. */
void part_status(struct strbuf *out, const struct row *row);
/* Append " failed: TEXT", unless the outcome is OUTCOME_OK. */
void part_failure(struct strbuf *out, const struct row *row, uint8_t outcome);
const char *part_effect(const struct workload_row *w);

#endif
