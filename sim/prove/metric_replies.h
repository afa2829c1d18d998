/*
 * sim/prove/metric_replies.h — what a metric can answer in the prover's model of a cluster.
 *
 * The verdict of engine/counted.h remembers its clock, what each metric has seen, whether errors
 * have failed a check, and how many revisions were replaced. That memory only chooses among the
 * results of a check. So the search stores none of it, and offers every result at every check. Each
 * reply first sets the memory that leads to its result, and the engine's own rules then judge it.
 */
#ifndef COALMINE_SIM_PROVE_METRIC_REPLIES_H
#define COALMINE_SIM_PROVE_METRIC_REPLIES_H

#include "sim/prove/move.h"

/* The kinds of replies to the open ASK_METRIC or ASK_METRICS_OPEN, a bit for each. */
[[nodiscard]] uint32_t metric_replies(const struct move *m);
/* The value that a reply of this kind to the open ASK_METRIC carries, or 0 if it has none. */
[[nodiscard]] double metric_reply_value(const struct move *m, enum reply_kind kind);
/* Turn a reply into the engine's answer, and add its facts to the move. */
void metric_reply_answer(struct move *m, const struct prove_reply *reply, struct answer *out);

#endif
