/* tools/replay/scenario_refer.h — a past release as a test of the Canary that is in Git. */
#ifndef COALMINE_REPLAY_SCENARIO_REFER_H
#define COALMINE_REPLAY_SCENARIO_REFER_H

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"

/*
 * Rewrite a scenario, so that it refers to the Canary in `manifests` and expects only the verdict.
 * `file` is where it will be written, or "-". Returns an exit code; what is wrong has been printed.
 */
int scenario_refer(struct strbuf *scenario, const char *file, const char *manifests,
                   struct arena *arena);

#endif
