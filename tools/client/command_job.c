#include "tools/client/command_job.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/operator/command_send.h"
#include "sim/array.h"
#include "tools/status/outlook.h"

static constexpr int WORKERS = 32;
static constexpr int RANKS = 3;
static constexpr int64_t AGAIN_MS = 300;
/* A rollback that is under way can end meanwhile. */
static constexpr int TRIES = 10 + PODS_DRAIN_MS / AGAIN_MS;

static bool is_command(const struct command_job *job, const char *name)
{
    return strcmp(job->context.order.command, name) == 0;
}

/* ---- the items ---- */

/*
 * Canaries at rest come last. Waiting ones are stopped first and resumed after running ones, so that
 * they do not get the release slots that a pause or an abort frees.
 */
static int rank_of(const struct command_job *job, const cJSON *canary)
{
    struct status status;

    status_read(canary, &status);
    if (!is_under_way(&status))
        return RANKS - 1;
    return (status.phase == PHASE_WAITING) != (is_command(job, "pause") || is_command(job, "abort"));
}

static void add_item(struct command_job *job, struct command_item item)
{
    if (!RESERVE(job->items, job->cap, job->count + 1))
        abort(); /* as json_build.h does */
    job->items[job->count++] = item;
}

static bool add_listed(void *ctx, cJSON *canary)
{
    struct command_job *job = ctx;
    struct arena *arena = job->context.arena;
    const cJSON *metadata = json_get(canary, "metadata");

    add_item(job, (struct command_item){
                      .ns = or_abort(arena_strdup(arena, json_text(metadata, "namespace"))),
                      .name = or_abort(arena_strdup(arena, json_text(metadata, "name"))),
                      .canary = canary,
                      .rank = rank_of(job, canary)});
    return true;
}

int command_job_select(struct command_job *job, const struct selection *selection,
                       struct kube_error *reterr)
{
    struct command_context *c = &job->context;

    c->is_named = selection->name_count > 0;
    for (size_t i = 0; i < selection->name_count; i++)
        add_item(job, (struct command_item){.ns = selection->names[i].ns,
                                            .name = selection->names[i].name});
    if (c->is_named)
        return 0;
    if (!command_is_freeze(c))
        job->last_answer = command_last_answer(c->kube, c->arena, selection->ns, nullptr);
    return selection_list(selection, c->kube, add_listed, job, reterr);
}

void command_job_release(struct command_job *job)
{
    for (size_t i = 0; i < job->count; i++) {
        json_free(job->items[i].canary);
        json_free(job->items[i].last_answer);
    }
    free(job->items);
    json_free(job->last_answer);
}

struct command_sent command_sent_of(const struct command_job *job, const struct command_item *item)
{
    const struct command_context *c = &job->context;

    /* A freeze may be for thousands of Canaries, and the server scans all Events for each list. */
    return (struct command_sent){.kube = c->kube,
                                 .arena = c->arena,
                                 .ns = item->ns,
                                 .name = item->name,
                                 .order = &c->order,
                                 .last_answer = c->is_named ? item->last_answer : job->last_answer,
                                 .skips_events = command_is_freeze(c)};
}

/* ---- many at a time ---- */

struct pass {
    struct command_job *job;
    void (*visit)(struct command_job *job, struct command_item *item);
    size_t next; /* counts through the items once for each rank */
};

static void work(void *arg)
{
    struct pass *p = arg;
    const size_t count = p->job->count;

    while (p->next < RANKS * count) {
        const size_t place = p->next++;
        struct command_item *item = &p->job->items[place % count];

        if ((size_t)item->rank == place / count)
            p->visit(p->job, item);
    }
}

static void visit_all(struct command_job *job,
                      void (*visit)(struct command_job *job, struct command_item *item))
{
    struct pass p = {job, visit, 0};
    uint64_t workers[WORKERS] = {};

    for (int i = 0; job->tasks && i < WORKERS; i++)
        workers[i] = task_spawn(job->tasks, work, &p);
    work(&p);
    for (int i = 0; job->tasks && i < WORKERS; i++)
        (void)task_join(job->tasks, workers[i], INT64_MAX);
}

/* ---- sending ---- */

static int read_item(const struct command_job *job, struct command_item *item,
                     struct kube_error *reterr)
{
    json_free(item->canary);
    item->canary = nullptr;
    return kube_get(job->context.kube, &RESOURCE_CANARY, item->ns, item->name, &item->canary,
                    reterr);
}

static void plan_item(struct command_job *job, struct command_item *item)
{
    struct kube_error unused;

    if (job->context.is_named)
        (void)read_item(job, item, &unused); /* the sender may only patch it */
    command_check(&job->context, item->canary, &item->plan);
    item->is_planned = true;
}

void command_job_plan(struct command_job *job)
{
    visit_all(job, plan_item);
}

static struct command_order order_for(const struct command_job *job,
                                      const struct command_item *item)
{
    struct command_order order = job->context.order;

    if (*item->plan.target.revision && !order.release)
        order.target = item->plan.target.revision;
    if (!job->context.is_named)
        order.release = item->plan.release;
    return order;
}

/*
 * Send the command to a Canary that was listed. If it has changed since, read it and check again,
 * so that each guard holds at the moment of the write. Returns 0 or -Exxx.
 */
static int send_to_listed(const struct command_job *job, struct command_item *item,
                          struct kube_error *reterr)
{
    const struct command_context *c = &job->context;
    const struct clock *clock = kube_client_clock(c->kube);

    for (int n = 0; n < TRIES; n++) {
        const struct command_order order = order_for(job, item);
        int code;

        if (item->plan.outlook == COMMAND_BUSY) {
            clock->sleep_ms(clock->self, AGAIN_MS);
        } else if (!command_is_to_send(item->plan.outlook)) {
            return 0;
        } else {
            code = operator_command_if_unchanged(c->kube, item->canary, &order, reterr);
            if (code == 0 || reterr->reason != KUBE_CONFLICT)
                return code;
        }
        code = read_item(job, item, reterr);
        if (code != 0)
            return code;
        command_check(c, item->canary, &item->plan);
    }
    (void)snprintf(reterr->message, sizeof reterr->message, "%s",
                   or_default(item->plan.why, "it keeps changing"));
    return -EBUSY;
}

static int send_to_named(const struct command_job *job, struct command_item *item,
                         struct kube_error *reterr)
{
    const struct command_context *c = &job->context;
    const struct command_order order = order_for(job, item);

    if (!command_is_to_send(item->plan.outlook))
        return 0;
    item->last_answer = command_last_answer(c->kube, c->arena, item->ns, item->name);
    return operator_command(c->kube, item->ns, item->name, &order, reterr);
}

static void send_item(struct command_job *job, struct command_item *item)
{
    const bool is_named = job->context.is_named;
    struct command_plan *plan = &item->plan;
    struct kube_error error = {};
    int code;

    if (!item->is_planned)
        plan_item(job, item);
    code = (is_named ? send_to_named : send_to_listed)(job, item, &error);
    json_free(item->canary);
    item->canary = nullptr;
    item->is_sent = code == 0 && command_is_to_send(plan->outlook);
    if (code == 0)
        return;
    plan->why = or_abort(arena_strdup(job->context.arena, error.message));
    if (code == -EALREADY) {
        plan->outlook = COMMAND_REFUSED;
        item->answer = (struct command_answer){.refused = true, .phase = "", .said = plan->why};
    } else if (error.reason == KUBE_NOT_FOUND) {
        plan->outlook = is_named ? COMMAND_MISSING : COMMAND_POINTLESS;
    } else {
        plan->outlook = COMMAND_FAILED;
    }
}

void command_job_send(struct command_job *job)
{
    const struct clock *clock = kube_client_clock(job->context.kube);

    visit_all(job, send_item);
    job->sent_ms = clock->mono_ms(clock->self);
}

/* ---- waiting ---- */

/* Wait for the item's answer until `ms` after the last command was sent. */
static void await_until(const struct command_job *job, struct command_item *item, int64_t ms)
{
    const struct clock *clock = kube_client_clock(job->context.kube);
    const struct command_sent sent = command_sent_of(job, item);

    item->answer = command_await(&sent, job->sent_ms + ms - clock->mono_ms(clock->self));
}

/* The first wait is short, so that a user soon learns if the operator is down. */
static void await_answer(const struct command_job *job, struct command_item *item)
{
    const struct command_answer *a = &item->answer;

    await_until(job, item, job->patience_ms);
    if (a->answered || job->has_timeout || !is_command(job, "abort"))
        return;
    if (a->taken || a->lacks_events)
        await_until(job, item, job->patience_ms + PODS_DRAIN_MS);
    if (!a->rolls_back)
        return;
    fprintf(stderr, "%s/%s is rolling back; waiting for its pods (Ctrl-C ends only the wait)\n",
            item->ns, item->name);
    await_until(job, item, ROLLBACK_MS_MAX);
}

static void await_item(struct command_job *job, struct command_item *item)
{
    const struct target_version *target = &item->plan.target;
    const char *release = job->context.order.release;
    struct command_answer *a = &item->answer;

    if (!item->is_sent)
        return;
    await_answer(job, item);
    if (job->count > 1 && is_command(job, "abort") && a->refused && a->group && a->has_failed) {
        a->refused = false;
        a->is_done = true;
        a->said = "its group has rolled it back";
    }
    if ((job->count > 1 || !job->context.is_named) && item->plan.is_guess && a->refused) {
        item->is_sent = false;
        item->plan.outlook = COMMAND_POINTLESS;
        item->plan.why = a->said;
    }
    if (*target->revision && (!release || release_fits(target->revision, release)))
        a->images = target->images;
    else if (!is_command(job, "promote"))
        a->images = nullptr;
}

void command_job_await(struct command_job *job)
{
    visit_all(job, await_item);
}
