/* adapters/store/deploys.h — when the deployed versions of a stored history ran. */
#ifndef COALMINE_STORE_DEPLOYS_H
#define COALMINE_STORE_DEPLOYS_H

#include "adapters/store/history.h"

struct deploy_times {
    bool is_listed;   /* otherwise the history does not know its deploys */
    bool has_primary; /* so the versions that a Canary rejected are missing */
    size_t count;
    struct deploy_time {
        ms_t from_ms, until_ms; /* in which the version's pods had series */
    } *items;
};

/*
 * Load the times of the deploys that were fetched with the history that has this label. The result
 * is in the arena. A damaged list counts as none.
 */
[[nodiscard]] struct deploy_times history_deploys_get(struct sqlite3 *db, struct arena *arena,
                                                      const struct history_label *label);

#endif
