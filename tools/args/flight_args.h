/*
 * tools/args/flight_args.h — [FLIGHT.db] [NAMESPACE/NAME]: which flight record a verb reads, and
 * which Canary of it.
 */
#ifndef COALMINE_ARGS_FLIGHT_ARGS_H
#define COALMINE_ARGS_FLIGHT_ARGS_H

#include "tools/args/args.h"
#include "adapters/flight/replay.h"

struct flight_args {
    const char *file;
    struct sqlite3 *db;
    struct replay_choice choice; /* ns NULL: none was named */
};
/*
 * Read the values and open the record: without a file flight.db, or /flight/flight.db, where the
 * chart puts it. A Canary that the record does not know is refused with the names that it has.
 * Returns an exit code; what is wrong has been printed.
 */
int flight_args_open(const struct args *args, struct arena *arena, struct flight_args *ret);
/* Is no record named, and none in its usual places? */
bool flight_args_lacks_file(const struct args *args);
void flight_args_close(struct flight_args *f);
/* NAMESPACE/NAME into a choice. False after a usage error. */
bool flight_args_name(const struct args *args, struct arena *arena, const char *text,
                      struct replay_choice *ret);
/* An option that is a time, RFC 3339, into ms since 1970. False after a usage error. */
bool flight_args_time(const struct args *args, const char *option, int64_t *ret_ms);

#endif
