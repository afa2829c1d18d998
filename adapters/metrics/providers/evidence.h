/*
 * adapters/metrics/providers/evidence.h — the contract that every metric source follows: what it has
 * measured, and what of it decides about a release.
 *
 * A source chooses no value. Its `read` (provider_int.h) lists all that an answer holds: each value
 * with the window of time that it covers, the series it belongs to, and whether a part of the
 * answer is missing. evidence_choose then picks the value, by one rule for all sources:
 *
 *   - The newest complete window counts. A window that is not over yet does not, nor does an older
 *     one. Points that are shorter than the metric's interval are averaged over it.
 *   - A partial answer, several series, a value that is too old, and one from before the canary
 *     had traffic are no evidence. The source counts as unread, and the text names the cause and
 *     what to write instead. Two values for one window are several series.
 *   - A source that measured nothing in that window has no value: the check fails. A window that
 *     the answer leaves out is empty.
 *
 * settling.h adds a rule for sources that show a window before its data have arrived.
 *
 * tests/unit/test_evidence.c holds every source to these rules.
 */
#ifndef COALMINE_METRICS_EVIDENCE_H
#define COALMINE_METRICS_EVIDENCE_H

#include "adapters/metrics/metric.h"

/* How late a source may be with what it measured, beyond one interval of the metric. With an
 * interval of a minute that makes five, which is as far as Prometheus looks back. */
#define EVIDENCE_LATE_MS 240000
/* So long after its end, a window has all of its data. One that is still empty stays empty. */
#define SETTLED_MS 120000

/* A value and its window [from, to) in wall time. For a single moment, both times are equal. */
struct evidence_point {
    uint32_t series;
    int64_t from_ms, to_ms;
    bool is_empty; /* the source shows the window, and measured nothing in it */
    double value;
};

/* Which point of an answer Flagger uses, for when Coalmine must read it as Flagger does. */
enum flagger_point { TAKES_FIRST, TAKES_LAST, TAKES_FIRST_OF_LAST /* series */ };

struct evidence {
    struct arena *arena;
    int64_t now_ms;      /* the time that is asked about */
    int64_t answered_ms; /* when the answer came: what the source calls now lies in between */
    int64_t interval_ms; /* of the metric */
    struct evidence_point *points;
    uint32_t point_count, point_room, series_count;
    uint32_t series;                        /* the present one, from 1 */
    uint32_t page_count;                    /* how many pages were read before this one */
    const char *first_series, *last_series; /* their names, for the text */
    const char *error;                      /* why the answer cannot be read, or NULL */
    const char *partial;                    /* which part of the answer is missing, or NULL */
    const char *none; /* what to say when there is no value; NULL = "no values found" */
    bool is_refused;  /* with `error`: see struct metric_answer */
    bool is_range;    /* a range where one value was wanted */
    bool has_last_only; /* the source keeps its last value, and does not list windows */
    bool empty_is_final; /* a window that the source shows as empty gets no value later */
    bool settles;        /* a window has a value before its data have arrived (settling.h) */
    int64_t period_ms;   /* the length of the source's windows; 0 = unknown */
};

void evidence_init(struct evidence *e, struct arena *arena, int64_t now_ms, int64_t interval_ms);
/* Start a new series, which gets the points that are added next. `name` may be NULL. */
void evidence_series(struct evidence *e, const char *name);
/*
 * Make the next points go to the series `name` from an earlier page of the answer. If it is neither
 * the first nor the last series so far, start a new one.
 */
void evidence_resume(struct evidence *e, const char *name);
void evidence_add(struct evidence *e, int64_t from_ms, int64_t to_ms, double value);
void evidence_add_empty(struct evidence *e, int64_t from_ms, int64_t to_ms);
/*
 * Set the end of each window in the current series, for a source that reports only the starts.
 * Every window gets the shortest nonzero distance between neighbouring points as its length.
 */
void evidence_stretch(struct evidence *e);
/* Does any point have a value? */
bool evidence_has_value(const struct evidence *e);

struct evidence_rule {
    bool any_window; /* the point that `flagger` names counts (deviation newest-window) */
    bool any_part;   /* so do parts, and one of several series (deviation whole-answers) */
    bool nan_counts; /* not-a-number is a value, and a part without one is the whole (deviation
                      * no-value-is-none) */
    enum flagger_point flagger;
    int64_t since_ms; /* a window that ended before this time does not count */
    int64_t until_ms; /* nor does one that ended after this time; 0 = no limit */
};
/*
 * Say how old the newest value is, which ended at `newest_ms`, and which interval would let it
 * count although the source has shown nothing more until `silent_until_ms`.
 */
const char *evidence_late_text(const struct evidence *e, int64_t newest_ms,
                               int64_t silent_until_ms);
void evidence_choose(const struct evidence *e, const struct evidence_rule *rule,
                     struct metric_answer *ret_answer);

#endif
