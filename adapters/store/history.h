/* adapters/store/history.h — the past of services, kept in a database (table `histories`). */
#ifndef COALMINE_STORE_HISTORY_H
#define COALMINE_STORE_HISTORY_H

#include "adapters/base/arena.h"
#include "sim/models/history.h"

struct sqlite3;

/* What is known about a history beside its numbers. */
struct history_label {
    const char *canary;  /* NAMESPACE/NAME */
    const char *queries; /* the series that were asked for; "" = the history is generated */
    const char *metrics; /* JSON: the names of the metrics that it holds the series of */
    const char *server;  /* its address without credentials; "" = the history is generated */
};

/* It replaces the one of the same Canary and queries. Returns 0, -ENOMEM or -EIO. */
int history_put(struct sqlite3 *db, const struct history_label *label, const struct history *h);
/*
 * The newest history of label->canary. If label->queries is set, it must be of those or generated.
 * Fills in the label, in the arena, and with `values` the numbers too; release those. Returns 0,
 * -ENOENT, -EINVAL (damaged) or -ENOMEM.
 */
int history_get(struct sqlite3 *db, struct arena *arena, struct history_label *label, bool values,
                struct history *ret_history);
/*
 * The history of an incident is kept as NAMESPACE/NAME@FROM/UNTIL, so that it replaces none of
 * another period. Returns that name, in the arena; NULL = out of memory.
 */
const char *history_name_of_period(struct arena *arena, const char *canary, ms_t from_ms,
                                   ms_t until_ms);
/*
 * The name of the history of label->canary and label->queries that holds the moment `at_ms`, and
 * the most of the time from `from_ms` to `until_ms`. In the arena; NULL if there is none.
 */
const char *history_name_around(struct sqlite3 *db, struct arena *arena,
                                const struct history_label *label, ms_t at_ms, ms_t from_ms,
                                ms_t until_ms);
/*
 * Find the history that was fetched for an incident of label->canary at about `at_ms`. Its period
 * begins `lead_ms` before that incident's FROM. It may be of any queries, but label->queries and
 * `*note_key` are preferred. Sets those three to what was found, in the arena; false = nothing was.
 */
bool history_find_incident(struct sqlite3 *db, struct arena *arena, ms_t at_ms, ms_t lead_ms,
                           struct history_label *label, const char **note_key);
/* The period of the newest history of these, an incident's or not. False if there is none. */
bool history_newest_period(struct sqlite3 *db, const struct history_label *label, ms_t *ret_from_ms,
                           ms_t *ret_until_ms);
/*
 * The name of the Canary's next history of an incident after the name `after`, which begins as "".
 * It is in the arena, and `*ret_from_ms` is its FROM. NULL if there is none.
 */
const char *history_next_period(struct sqlite3 *db, struct arena *arena, const char *canary,
                                const char *after, ms_t *ret_from_ms);
bool history_any(struct sqlite3 *db);

/* A text beside the histories (table `history_notes`). It replaces an older one. 0 or -EIO. */
int history_note_put(struct sqlite3 *db, const char *canary, const char *queries, const char *json);
/* In the arena; NULL if there is none, as in every file of an older Coalmine. */
const char *history_note_get(struct sqlite3 *db, struct arena *arena, const char *canary,
                             const char *queries);

#endif
