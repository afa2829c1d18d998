/* tools/client/abort_advice.h — how to roll a release back with kubectl while no operator runs. */
#ifndef COALMINE_CLIENT_ABORT_ADVICE_H
#define COALMINE_CLIENT_ABORT_ADVICE_H

#include "adapters/base/strbuf.h"
#include "tools/client/command_answer.h"

/*
 * Add the commands for the Canary's mode as whole lines, or else the page that has them. It adds
 * nothing if the new version has no traffic.
 */
void abort_advice_add(const struct command_sent *sent, struct strbuf *out);

#endif
