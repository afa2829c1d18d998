/*
 * tools/scenario/expect/doubted_verdict.h — verdicts of a release without a scenario that rest on a
 * metric whose answer in a cluster cannot be told from the files.
 */
#ifndef COALMINE_TOOLS_SCENARIO_DOUBTED_VERDICT_H
#define COALMINE_TOOLS_SCENARIO_DOUBTED_VERDICT_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/healthy.h"
#include "tools/scenario/scenario.h"

/*
 * Find the metric because of which a cluster may end the release of this Canary differently.
 * Returns NULL if there is none, or if the user has written the scenario.
 */
const struct doubted_metric *doubted_verdict_find(const struct scenario *s,
                                                  const struct scenario_run *run,
                                                  const struct record *record,
                                                  const struct canary_result *results,
                                                  uint32_t canary);
/* Append what a cluster may do instead, and why, without a newline. */
void doubted_verdict_say(struct strbuf *out, const struct doubted_metric *d);

#endif
