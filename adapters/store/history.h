/* adapters/store/history.h — the past of services, kept in a database (table `histories`). */
#ifndef COALMINE_STORE_HISTORY_H
#define COALMINE_STORE_HISTORY_H

#include "adapters/base/arena.h"
#include "sim/models/history.h"

struct sqlite3;

/* Which Canary a stored traffic history belongs to, and where its numbers came from. */
struct history_label {
    const char *canary;  /* NAMESPACE/NAME */
    const char *queries; /* the series that were asked for; "" = the history is generated */
    const char *metrics; /* JSON: the names of the metrics that it holds the series of */
    const char *server;  /* its address without credentials; "" = the history is generated */
};

/* Store a history, replacing that of the same Canary and queries. Returns 0, -ENOMEM or -EIO. */
int history_put(struct sqlite3 *db, const struct history_label *label, const struct history *h);
/*
 * Load the newest history of label->canary. If label->queries is set, the history must have those
 * queries or be generated. Fills in the label, in the arena. With `values`, it also loads the
 * numbers, which the caller releases. Returns 0, -ENOENT, -EINVAL (damaged) or -ENOMEM.
 */
int history_get(struct sqlite3 *db, struct arena *arena, struct history_label *label, bool values,
                struct history *ret_history);
/*
 * Build the name of an incident's history, NAMESPACE/NAME@FROM/UNTIL, so that it does not replace
 * the history of another period. Returns the name in the arena, or NULL if memory runs out.
 */
const char *history_name_of_period(struct arena *arena, const char *canary, ms_t from_ms,
                                   ms_t until_ms);
/*
 * Find the history of label->canary and label->queries that contains `at_ms`, and covers the most
 * time between `from_ms` and `until_ms`. Falls back to a generated history. Returns its name in the
 * arena, or NULL.
 */
const char *history_name_around(struct sqlite3 *db, struct arena *arena,
                                const struct history_label *label, ms_t at_ms, ms_t from_ms,
                                ms_t until_ms);
/*
 * Find the history that was fetched for an incident of label->canary within an hour of `at_ms`.
 * Such a history begins `lead_ms` before its incident. Prefer one with label->queries, whose row in
 * `history_notes` has the key `*note_key`. Sets label->canary, label->queries and `*note_key` to
 * those of the history, in the arena. Returns false if there is none.
 */
bool history_find_incident(struct sqlite3 *db, struct arena *arena, ms_t at_ms, ms_t lead_ms,
                           struct history_label *label, const char **note_key);
/*
 * Get the period of the newest history of label->canary and label->queries, including those of
 * incidents. Returns false if there is none.
 */
bool history_newest_period(struct sqlite3 *db, const struct history_label *label, ms_t *ret_from_ms,
                           ms_t *ret_until_ms);
/*
 * Iterate over a Canary's incident histories. Returns the name that follows `after`, in the arena,
 * or NULL at the end. Pass "" at first. Sets `*ret_from_ms` to the name's FROM.
 */
const char *history_next_period(struct sqlite3 *db, struct arena *arena, const char *canary,
                                const char *after, ms_t *ret_from_ms);
/* Check whether there is a history from `server`, or from any source if that is NULL. */
bool history_any(struct sqlite3 *db, const char *server);

/*
 * Store extra JSON about a history under the key (`canary`, `queries`), replacing any earlier
 * value. Returns 0 or -EIO.
 */
int history_note_put(struct sqlite3 *db, const char *canary, const char *queries, const char *json);
/*
 * Load the extra JSON stored under the key (`canary`, `queries`) into the arena. Returns NULL if
 * there is none, as in files of an older Coalmine.
 */
const char *history_note_get(struct sqlite3 *db, struct arena *arena, const char *canary,
                             const char *queries);

#endif
