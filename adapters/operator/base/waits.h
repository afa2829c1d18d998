/*
 * adapters/operator/base/waits.h — waiting for webhooks, metrics and notifications.
 *
 * A slow server must delay neither another Canary nor a person's command.
 */
#ifndef COALMINE_OPERATOR_BASE_WAITS_H
#define COALMINE_OPERATOR_BASE_WAITS_H

#include "adapters/operator/base/tick.h"

/* Set up t->web, which sends the tick's requests to servers outside of the cluster. */
void web_open(struct op_tick *t);
/* Has a request failed for lack of memory or descriptors? */
bool request_has_lacked(int code);
/*
 * Let the tick's second task (struct meanwhile) use all of `t` while the tick only waits.
 * tick_take_back() ends that, and returns when the task has ended. t->web makes both calls when it
 * waits for a gate or a metric server.
 */
void tick_lend(struct op_tick *t);
void tick_take_back(struct op_tick *t);
/*
 * Mark the start and the end of a wait that a person's command may interrupt. wait_end() returns
 * true if the wait was cut short.
 */
void wait_begin(struct op_tick *t, enum job_wait what);
bool wait_end(struct op_tick *t);
/*
 * tick_waits() exempts a tick from the limit on concurrent ticks (`ticks_max`) during a slow wait.
 * tick_goes_on() ends that.
 */
void tick_waits(struct op_tick *t);
void tick_goes_on(struct op_tick *t);
/* Have the scheduler check whether the Canary's wait must end, for example for a new command. */
void wait_hurry(struct job *j);
/* End the Canary's wait now, because the answer no longer matters. */
void wait_give_up(struct job *j);

#endif
