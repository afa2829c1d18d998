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
 * Open the flight record and choose the Canary that the arguments name. The default file is
 * flight.db, or /flight/flight.db, where the chart puts it. An unknown Canary is refused with a
 * hint at the record's names. Prints any error, and returns an exit code.
 */
int flight_args_open(const struct args *args, struct arena *arena, struct flight_args *ret);
bool flight_args_names_file(const struct args *args);
/* Return true if the arguments name no flight record, and no default file exists either. */
bool flight_args_lacks_file(const struct args *args);
void flight_args_close(struct flight_args *f);
/* Parse NAMESPACE/NAME into `ret`. Returns false after a usage error. */
bool flight_args_name(const struct args *args, struct arena *arena, const char *text,
                      struct replay_choice *ret);
/*
 * Parse an option's RFC 3339 time into ms since 1970, if the option is given. Returns false after a
 * usage error.
 */
bool flight_args_time(const struct args *args, const char *option, int64_t *ret_ms);

#endif
