/*
 * tools/scenario/expect/doubted_verdict.h — the verdicts of a run that are not known, because they
 * rest on a guess and not on data. Every output of a run asks doubts_find().
 */
#ifndef COALMINE_TOOLS_SCENARIO_DOUBTED_VERDICT_H
#define COALMINE_TOOLS_SCENARIO_DOUBTED_VERDICT_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

/* Why a cluster may end a Canary's release differently. A later kind outranks an earlier one. */
enum doubt_kind : uint8_t {
    DOUBT_NONE,
    DOUBT_MIXED_METRIC,   /* only metrics that also match the primary have rolled it back */
    DOUBT_GROUP,          /* it was promoted together with a Canary whose promotion is not known */
    DOUBT_ASSUMED_METRIC, /* it was promoted after a metric passed without being evaluated */
    DOUBT_SHORT_EXPORT,   /* it was promoted after checks beyond the last row of an export */
};

struct verdict_doubt {
    enum doubt_kind kind;
    const char *subject; /* the metric, the other Canary or the file */
};

struct doubts {
    struct strbuf warnings;          /* the lines of stated_warn() */
    bool is_unstated;                /* they put the verdicts of all Canaries in doubt */
    struct verdict_doubt *of_canary; /* in the order of the plan */
    uint32_t canary_count;
    bool *is_assumed; /* for each row of the record: it is a check that passed without data */
};

/* Find the doubts about a recorded run. Release them with doubts_release(). */
[[nodiscard]] struct doubts doubts_find(const struct scenario *s, const struct scenario_run *run,
                                        const struct record *record);
void doubts_release(struct doubts *d);

/* Check whether the verdict of a Canary is not known. */
bool doubts_cover(const struct doubts *d, uint32_t canary);
/*
 * Check whether the scenario's own data leaves a verdict open, which fails a test. A metric that
 * cannot be evaluated does not count, because better data would not help.
 */
bool doubts_fail_test(const struct doubts *d);

/* Append why a Canary's verdict is not known, without a newline. Appends nothing if it is known. */
void doubts_say(struct strbuf *out, const struct doubts *d, uint32_t canary);
/* Append the lines that begin with "?", and follow the verdicts and the warnings. */
void doubts_add_lines(struct strbuf *out, const struct doubts *d, const struct scenario_run *run);
/* Return a row of the record, without the numbers that the simulator has made up for it. */
struct row doubts_row(const struct doubts *d, const struct record *record, size_t index);

#endif
