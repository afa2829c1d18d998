/*
 * adapters/operator/base/waits.h — waiting for hooks, metric servers and chats.
 *
 * A slow one delays no other Canary, and no person's command.
 */
#ifndef COALMINE_OPERATOR_BASE_WAITS_H
#define COALMINE_OPERATOR_BASE_WAITS_H

#include "adapters/operator/base/tick.h"

/* Set up t->web, which sends the tick's requests to servers outside of the cluster. */
void web_open(struct op_tick *t);
/* Has a request failed for lack of memory or descriptors? */
bool request_has_lacked(int code);
/*
 * Between these two, the tick only waits, and its second task may use all of it. The second call
 * returns when that task has ended. t->web makes both calls for a WAIT_TO_KNOW.
 */
void tick_lend(struct op_tick *t);
void tick_take_back(struct op_tick *t);
/* A person's command may end the wait between these two. Then wait_end returns true. */
void wait_begin(struct op_tick *t, enum job_wait what);
bool wait_end(struct op_tick *t);
/* Let another tick run while this one waits for a hook or a chat. */
void tick_waits(struct op_tick *t);
void tick_goes_on(struct op_tick *t);
/* A command has come. End the Canary's wait, at once or after a short chance to finish. */
void wait_hurry(struct job *j);
/* End the Canary's wait now, because the answer no longer matters. */
void wait_give_up(struct job *j);

#endif
