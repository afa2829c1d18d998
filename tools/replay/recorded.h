/*
 * tools/replay/recorded.h — a release of a flight record as the scenario that it makes, and that
 * scenario played.
 */
#ifndef COALMINE_REPLAY_RECORDED_H
#define COALMINE_REPLAY_RECORDED_H

#include "tools/args/flight_args.h"
#include "adapters/base/strbuf.h"
#include "adapters/flight/releases.h"

/*
 * Call `use` with the last recorded release that had begun by `at_ms`, or with the newest one if
 * `at_ms` is 0. flight->choice names the Canary. Returns an exit code, and prints errors.
 */
int recorded_find(const struct flight_args *flight, int64_t at_ms, releases_on_release *use,
                  void *ctx);

struct recorded_want {
    const struct flight_args *flight; /* its choice names one Canary */
    int64_t at_ms;                    /* see recorded_find() */
    bool anonymous;
};
/*
 * Append the scenario of the release that `want` selects. Returns an exit code, and prints errors.
 */
int recorded_scenario(const struct recorded_want *want, struct arena *arena, struct strbuf *out);
/*
 * Simulate the first run of a scenario from its text. Returns false, with the reason on stderr, if
 * the scenario cannot be read or does not end as it expects.
 */
bool recorded_plays(const char *name, const struct strbuf *text, struct arena *arena);

#endif
