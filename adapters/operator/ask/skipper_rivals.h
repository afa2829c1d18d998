/* adapters/operator/ask/skipper_rivals.h — the Ingresses that Skipper's canary Ingress overtakes.
 */
#ifndef COALMINE_OPERATOR_ASK_SKIPPER_RIVALS_H
#define COALMINE_OPERATOR_ASK_SKIPPER_RIVALS_H

#include "adapters/operator/ask/perform.h"
#include "adapters/router/skipper_rank.h"

/*
 * Compare the Canary's Ingress with the others in `feed`. Returns an enum skipper_effect for each
 * one that may compete, by NAME.NAMESPACE. The caller frees the result.
 */
cJSON *skipper_rivals_find(struct op_tick *t, struct feed *feed);

#endif
