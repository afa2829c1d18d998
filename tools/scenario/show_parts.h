/*
 * tools/scenario/show_parts.h — pieces of lines that traces (show.c) and timelines
 * (show_timeline.c, timeline.c) share. Private to tools/scenario.
 */
#ifndef COALMINE_SCENARIO_SHOW_PARTS_H
#define COALMINE_SCENARIO_SHOW_PARTS_H

#include "tools/scenario/show.h"

#define MESSAGE_MAX 4096

/* `s` and blanks up to `width`; blanks first when `right`. */
void part_padded(struct strbuf *out, const char *s, size_t width, bool right);
void part_int(struct strbuf *out, int64_t value, size_t width);
/* A value or bound in the unit of its metric. */
void part_value(struct strbuf *out, const struct row *check, double value, bool exact);
/* `before`, and the row's own text as a piece of a line. */
void part_text(struct strbuf *out, const char *before, const struct row *row);
/* The row's message as a piece of a line. */
void part_message(struct strbuf *out, const struct row *row);

/* Is it the check of a query of the user's own, for which the run has no source? */
bool part_is_assumed(const struct scenario_run *run, const struct row *check);
/* Is it a check, or an Event about a webhook or a crash, that counts against the release? */
bool part_is_failure(const struct row *row);
const char *part_metric(const struct row *row);
const char *part_hook(const struct row *row);
const char *part_phase(uint8_t phase); /* "-" = none */
const char *part_severity(const struct row *row);

/* Defined in show.c. These words are part of the trace format, and timelines only quote them. */

/* What was written into the status, and whether that failed. */
void part_status(struct strbuf *out, const struct row *row);
/* " failed: TEXT", for any other outcome than OUTCOME_OK. */
void part_failure(struct strbuf *out, const struct row *row, uint8_t outcome);
const char *part_effect(const struct workload_row *w);

#endif
