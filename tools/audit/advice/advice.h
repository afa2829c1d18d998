/* tools/audit/advice/advice.h — the few changes to a Canary that bring it nearest to a budget. */
#ifndef COALMINE_AUDIT_ADVICE_H
#define COALMINE_AUDIT_ADVICE_H

#include "tools/audit/history/kept_incidents.h"
#include "tools/init/measure/recurrence.h"

#define ADVICE_CHANGES_MAX 4

/* Fields that change together, such as the windows of all metrics. Texts live in the arena. */
struct audit_change {
    struct changed_field {
        const char *path;  /* as --set takes it */
        const char *value; /* JSON */
    } fields[POLICY_METRICS_MAX + 2];
    size_t field_count;
    const char *text;        /* "threshold: 2 → 3" */
    const char *annotations; /* lines to paste, where `text` only describes them; or NULL */
};

struct advice {
    struct audit_change changes[ADVICE_CHANGES_MAX];
    size_t count;           /* 0 = nothing helps */
    struct audit_figures figures; /* with all of them */
    struct price price;     /* likewise */
    double load_rps;        /* without changes: a load test of this rate meets the budget; or 0 */
    double needs_s;         /* the time that it needs, if the budget allows less; or 0 */
    unsigned loses;         /* faults that are caught today and no longer: bit n for faults[n] */
    /* Only the safe advice has the rest, even if it has no changes. */
    struct rare_periods left_out;
    bool meets_without_rare; /* only those periods keep it from the budget */
    const char *rejected; /* a sentence on a change that a test or an incident forbids; or NULL */
};

#define CHANGES_MAX 64
/*
 * List up to CHANGES_MAX changes that are worth trying on a Canary, grouped by setting (changes.c).
 * If `s` has a grid, list its values instead. Returns their number.
 */
size_t changes_list(const struct whatif_setup *s, const struct spec *spec,
                    const struct budget *budget, const struct backtest *today,
                    struct audit_change *ret_changes);
/*
 * List up to `room` changes that add `gather`, with as many requests as come within the
 * budget's time (gathering.c). Returns their number.
 */
size_t changes_that_gather(const struct whatif_setup *s, const struct spec *spec,
                           const struct budget *budget, size_t room,
                           struct audit_change *ret_changes);
/* Apply a change to a Canary's JSON. Returns false if that is not possible. */
bool change_apply(const struct audit_change *c, struct arena *arena, cJSON *canary);

/*
 * Find changes that make the Canary meet the budget, by adding the most helpful one repeatedly.
 * Returns 0 or -Exxx.
 *
 * `ret_safe` gets advice that still catches the faults that the unchanged Canary catches. If no
 * change helps, it may advise a load test. `ret_bold` gets advice with a drawback, or stays empty:
 * longer releases if those meet the budget, or else one more change that misses some faults.
 *
 * The search ignores the history's rare bad periods, but the reported figures include them. No
 * change lets through one of the `incidents` that the unchanged Canary stops.
 */
int advice_find(const struct whatif_setup *s, const struct budget *budget,
                const struct backtest *today, const struct kept_incident *incidents,
                struct advice *ret_safe, struct advice *ret_bold);
static inline bool advice_is_given(const struct advice *a)
{
    return a->count > 0 || a->load_rps > 0;
}
/* Append a line "Gain: …" or "Cost: …", after `prefix`, for each figure that changes. */
void advice_add_price(struct strbuf *out, const struct backtest *today, const struct advice *a,
                      const char *prefix);
/*
 * Append a table as a JSON list of rows. A row has a figure's name, its value today, and its value
 * with each advice that is given. An `alternative` counts only beside a `recommended` advice.
 */
void advice_add_comparison(struct strbuf *out, const struct budget *budget,
                           const struct backtest *today, const struct advice *recommended,
                           const struct advice *alternative, bool with_slowdown);
/*
 * Append a blank and a sentence on the faults that the advice lets through, or on the extra time
 * that it needs. Appends nothing if neither applies.
 */
void advice_add_losses(struct strbuf *out, const struct budget *budget, const struct advice *a);
/*
 * Append a sentence that names the history's rare bad periods, which the search for advice ignored.
 * There must be at least one.
 */
void advice_add_left_out(struct strbuf *out, const struct advice *safe);
/* Append the JSON member `leftOutPeriods`, after a comma. */
void advice_add_left_out_json(struct strbuf *out, const struct advice *safe);
/*
 * Append the smallest faults that are caught, and a broken release's rollback time and failed
 * requests, as JSON members, each after a comma.
 */
void advice_add_price_json(struct strbuf *out, const struct price *p);
/* Append the advised changes, as in "min: 99 → 98.5, threshold: 2 → 3". */
void advice_add_changes(struct strbuf *out, const struct advice *a);
/* Append the advice as `{"set":{…},"falseRollbacks":…}`, or null if it has no changes. */
void advice_add_json(struct strbuf *out, const struct advice *a);

#endif
