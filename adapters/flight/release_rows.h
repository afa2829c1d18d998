/*
 * adapters/flight/release_rows.h — a recorded release as the rows of a run (sim/record.h). They are
 * read from what the operator wrote down. Nothing is simulated or decided again.
 */
#ifndef COALMINE_FLIGHT_RELEASE_ROWS_H
#define COALMINE_FLIGHT_RELEASE_ROWS_H

#include "adapters/flight/releases.h"
#include "sim/record.h"

/*
 * Return a recorded release's name, title, profile and times, in the struct that also describes a
 * simulation run. The texts live in `arena`.
 */
struct run_info release_run_info(const struct recorded_release *release, struct arena *arena);
/*
 * Convert a recorded release to the rows that a simulation emits (sim/record.h), and pass them to
 * `sink`. Times are in whole seconds, as `coalmine why` prints them. A row's spec lasts only for
 * the call. Returns 0, or -Exxx with the reason in `reterr`.
 */
int release_rows(const struct recorded_release *release, const struct sink *sink, char *reterr,
                 size_t reterr_size);

#endif
