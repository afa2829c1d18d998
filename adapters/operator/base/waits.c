/*
 * Waiting for hooks, metric servers and chats. A slow one delays no other Canary and no person's
 * command. A request that failed for lack of memory or descriptors says nothing about its server.
 */
#include <assert.h>
#include <errno.h>

#include "adapters/operator/base/waits.h"

/* ---- requests ---- */

static int request(void *self, const struct http_request *req, struct http_response *ret_response)
{
    struct op_tick *t = self;
    const struct http_client *web = t->op->o.web;
    int code = web->perform(web->self, req, ret_response);

    if (code == -ENOMEM || code == -EMFILE || code == -ENFILE)
        t->lacked = true;
    return code;
}

void web_open(struct op_tick *t)
{
    t->web = (struct http_client){.self = t, .perform = request};
}

/* ---- making room for other ticks ---- */

void tick_waits(struct op_tick *t)
{
    t->op->waiting++;
    cond_notify(t->op->o.tasks, &t->op->wake);
}

/* More ticks than ticks_max may run until this one ends. */
void tick_goes_on(struct op_tick *t)
{
    t->op->waiting--;
}

/* ---- a person's command comes first ---- */

const struct queued_command *command_waiting(const struct job *j)
{
    const struct queued_command *w = j->commands;

    while (w && w->state != QUEUED_WAITS)
        w = w->next;
    return w;
}

/* How long a command's tick waits for the hooks and chats that hear of its result. */
#define TELL_MS 10000

void wait_hurry(struct job *j)
{
    if (j->waits == WAIT_NONE)
        return;
    j->op->hurried = true;
    cond_notify(j->op->o.tasks, &j->op->wake);
}

void wait_give_up(struct job *j)
{
    j->wait_until_ms = op_now_ms(j->op);
    wait_hurry(j);
}

void wait_begin(struct op_tick *t, enum job_wait what)
{
    struct job *j = t->job;

    assert(j->waits == WAIT_NONE); /* a task waits for one thing at a time */
    j->waits = what;
    j->wait_until_ms = t->until_ms ? t->until_ms : INT64_MAX;
    if (what == WAIT_TO_TELL && t->kind == TICK_COMMAND)
        j->wait_until_ms = op_now_ms(t->op) + TELL_MS;
    if (command_waiting(j) || j->wait_until_ms != INT64_MAX || j->rollout->membership.in_group)
        wait_hurry(j);
}

bool wait_end(struct op_tick *t)
{
    struct job *j = t->job;
    bool was_cut = j->cut;

    j->waits = WAIT_NONE;
    j->cut = false;
    if (was_cut)
        task_go_on(j->op->o.tasks);
    return was_cut;
}
