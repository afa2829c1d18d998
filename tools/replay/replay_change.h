/*
 * tools/replay/replay_change.h — coalmine replay with another spec: what would have become of each
 * release.
 */
#ifndef COALMINE_REPLAY_REPLAY_CHANGE_H
#define COALMINE_REPLAY_REPLAY_CHANGE_H

#include "tools/args/flight_args.h"

/* Check whether the options change the recorded policy, with --spec, --set or a profile. */
bool replay_is_changed(const struct args *args);
/*
 * Replay the recorded releases with the changed spec or profile, and print how they would have
 * ended. Returns an exit code, and prints errors.
 */
int replay_changed(const struct args *args, const struct flight_args *flight, struct arena *arena);

#endif
