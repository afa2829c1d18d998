/* tools/replay/replay_forecast.h — what `explain` and `sweep` would have foretold, and what came.
 */
#ifndef COALMINE_REPLAY_REPLAY_FORECAST_H
#define COALMINE_REPLAY_REPLAY_FORECAST_H

#include "tools/args/flight_args.h"

/*
 * Run `coalmine replay --forecast`, which compares forecasts with the recorded releases. Returns an
 * exit code, and prints errors.
 */
int replay_forecast(const struct args *args, const struct flight_args *flight);

#endif
