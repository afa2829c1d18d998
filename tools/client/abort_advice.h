/* tools/client/abort_advice.h — how to roll a release back with kubectl while no operator runs. */
#ifndef COALMINE_CLIENT_ABORT_ADVICE_H
#define COALMINE_CLIENT_ABORT_ADVICE_H

#include "adapters/base/strbuf.h"
#include "tools/client/command_answer.h"

/*
 * Append the kubectl commands that roll the release back, as whole lines, or else the manual page
 * that has them. Appends nothing unless the Canary is Progressing or WaitingPromotion.
 */
void abort_advice_add(const struct command_sent *sent, struct strbuf *out);

#endif
