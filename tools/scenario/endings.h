/* tools/scenario/endings.h — how the releases of a recorded run ended, and what rolled them back.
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

/* Find the rows that explain a rollback. Returns false unless row `index` ends a failed release. */
bool rollback_at(const struct record *record, size_t index, struct rollback *ret_rollback);
/* Append the cause, such as "a new pod crashed", or nothing if the record gives none. */
void rollback_say_cause(struct strbuf *out, const struct rollback *r);
/*
 * Append how the run's releases ended, such as "rolled back because request-duration was 900ms (max
 * 500ms); promoted". Beyond four rollbacks and four other endings, the rest are only counted.
 */
void endings_say(struct strbuf *out, const struct scenario_run *run, const struct record *record,
                 const struct canary_result *results);

#endif
