/* tools/replay/report_flight.h — a recorded release as a run that `coalmine report` can draw. */
#ifndef COALMINE_REPLAY_REPORT_FLIGHT_H
#define COALMINE_REPLAY_REPORT_FLIGHT_H

#include "tools/args/args.h"
#include "adapters/base/arena.h"
#include "tools/report/page.h"

struct sqlite3;
bool report_is_flight(const char *path);
/*
 * Copy the release that --canary and --at name into a temporary database of runs, which disappears
 * when it is closed. Returns an exit code, and prints errors.
 */
int report_open_flight(const struct args *args, const char *path, struct arena *arena,
                       struct sqlite3 **ret_db, struct page_origin *ret_origin);

#endif
