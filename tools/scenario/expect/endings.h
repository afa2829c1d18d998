/* tools/scenario/expect/endings.h — how the releases of a recorded run ended, and what rolled them back.
 */
#ifndef COALMINE_SCENARIO_ENDINGS_H
#define COALMINE_SCENARIO_ENDINGS_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

/* The rows of a run's record that explain a failed release: the last of each kind, or NULL. */
struct rollback {
    const struct row *trigger; /* the Event that gives the engine's reason */
    const struct row *breach;  /* a check whose value failed */
    /* The check or Event that used up the release's chances. NULL if `trigger` says it all. */
    const struct row *failure;
    const struct row
        *error; /* an Event that quotes an error; Flagger gives no other reason for a deadline */
    const struct row *hook; /* the call of a rollback webhook, if that is the reason */
};

/* Check whether a row can end a failed release. It is inline, because loops ask it of each row. */
static inline bool may_end_in_rollback(const struct row *row)
{
    return row->kind == ROW_ROLLOUT_END ||
           (row->kind == ROW_EVENT && row->u.note.id == EVENT_RB_MANUAL);
}

/* Find the rows that explain a rollback. Returns false unless row `index` ends a failed release. */
bool rollback_at(const struct record *record, size_t index, struct rollback *ret_rollback);
/*
 * The same for a Canary's last release up to the scenario time `until_ms`, which may be MS_NEVER.
 * Returns false unless that release has failed by then.
 */
bool rollback_latest(const struct record *record, uint16_t canary, ms_t until_ms,
                     struct rollback *ret_rollback);
/*
 * Check whether row `index` ends a release with a rollback, and the metric or webhook `name` has
 * failed a counted check of that release, or has asked for the rollback.
 */
bool rollback_has_cause(const struct record *record, size_t index, const char *name);
/* Return the name of the metric or webhook that failed in this row, or NULL. */
const char *failure_name(const struct row *row);
/* Append the cause, such as "a new pod crashed", or nothing if the record gives none. */
void rollback_say_cause(struct strbuf *out, const struct rollback *r);
/* Append the ending with its cause, such as "rolled back because a new pod crashed". */
void rollback_say(struct strbuf *out, const struct rollback *r);
/*
 * Append how the run's releases ended, such as "rolled back because request-duration was 900ms (max
 * 500ms); promoted". Beyond four rollbacks and four other endings, the rest are only counted.
 */
void endings_say(struct strbuf *out, const struct scenario_run *run, const struct record *record,
                 const struct canary_result *results);

#endif
