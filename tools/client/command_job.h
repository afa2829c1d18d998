/*
 * tools/client/command_job.h — gives one command to the Canaries of a selection: it lists once,
 * sends every command, and then waits once. A failure stops no other command.
 */
#ifndef COALMINE_CLIENT_COMMAND_JOB_H
#define COALMINE_CLIENT_COMMAND_JOB_H

#include "adapters/http/task.h"
#include "tools/client/command_answer.h"
#include "tools/client/command_check.h"
#include "tools/client/selection.h"

struct command_item {
    const char *ns, *name;
    cJSON *canary; /* as it was read last; nullptr = not read, or no longer needed */
    int rank;      /* a lower one gets the command earlier */
    bool is_planned, is_sent;
    struct command_plan plan;
    cJSON *last_answer; /* of a named Canary; see command_last_answer() */
    struct command_answer answer;
};

/* The caller sets the first four members, except context.is_named, and zeroes the rest. */
struct command_job {
    struct command_context context;
    struct tasks *tasks; /* the caller's task scheduler; nullptr = one request at a time */
    int64_t patience_ms;
    bool has_timeout; /* the patience is the user's, so that a rollback does not extend it */
    struct command_item *items;
    size_t count, cap;
    cJSON *last_answer; /* of all Canaries that -l or --all can select */
    int64_t sent_ms;    /* when the last command was sent, by the monotonic clock */
};

/*
 * Add an item for each Canary of the selection. Returns 0, or -Exxx if they could not all be listed;
 * those listed so far stay.
 */
[[nodiscard]] int command_job_select(struct command_job *job, const struct selection *selection,
                                     struct kube_error *reterr);
/* Fill in the plan of each item. Without this call, each is planned just before it is sent. */
void command_job_plan(struct command_job *job);
void command_job_send(struct command_job *job);
/* Wait for the operator, and fill in the answer of each item that was sent. */
void command_job_await(struct command_job *job);
void command_job_release(struct command_job *job);

struct command_sent command_sent_of(const struct command_job *job, const struct command_item *item);

#endif
