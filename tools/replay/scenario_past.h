/*
 * tools/replay/scenario_past.h — a past release that nobody recorded, as a scenario: what its
 * metrics were is still in Prometheus.
 */
#ifndef COALMINE_REPLAY_SCENARIO_PAST_H
#define COALMINE_REPLAY_SCENARIO_PAST_H

#include "tools/args/args.h"
#include "adapters/base/strbuf.h"

/*
 * Append a scenario with the metric values that --prometheus has for --canary between --from and
 * --to. Returns an exit code, and prints errors.
 */
int scenario_of_past(const struct args *args, struct strbuf *out);

#endif
