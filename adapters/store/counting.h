/*
 * adapters/store/counting.h — how a stored history has counted the first errors of new series,
 * which rate() misses. It is a row of `history_notes`, which older files lack.
 */
#ifndef COALMINE_STORE_COUNTING_H
#define COALMINE_STORE_COUNTING_H

#include "adapters/store/history.h"

struct history_counting {
    enum first_samples_state {
        FIRST_SAMPLES_NOT_ASKED, /* the history is a rate, and has lost them */
        FIRST_SAMPLES_ADDED,
        FIRST_SAMPLES_UNAVAILABLE, /* the same loss, but another fetch would not help */
    } samples;
    bool knows_series;
    uint32_t series_per_pod; /* over which a pod spreads its errors; 0 = they begin at 0 */
    bool starts_are_subtracted; /* the collector drops each first sample, and subtracts it */
    const char *refusal;     /* why the store did not answer a query about this; or NULL */
    bool is_missing;         /* after loading: the file is older than this note */
};

/* Store `counted` beside the history that has this label. Returns 0, -ENOMEM or -EIO. */
int history_counting_put(struct sqlite3 *db, struct arena *arena, const struct history_label *label,
                         const struct history_counting *counted);
/* Load what is stored beside the history that has this label. Without a note, only `is_missing` is
 * set. */
struct history_counting history_counting_get(struct sqlite3 *db, struct arena *arena,
                                             const struct history_label *label);

#endif
