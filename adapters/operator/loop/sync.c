/*
 * Checks the spec of a new or edited Canary. If it can be run, the Canary gets its first status and
 * its ticks.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/manifest/in_place.h"
#include "adapters/operator/loop/loop.h"

/* ---- sync: the spec is new or was edited ---- */

/*
 * When should the first tick of this process run? If a rollout is under way, wait an interval from
 * the last write of the status. Otherwise a process that dies often would speed the rollout up. An
 * end that was cut short goes on at once.
 */
static int64_t first_tick_ms(struct op_tick *t, int64_t now_ms)
{
    const struct clock *clock = t->op->o.clock;
    int64_t interval_ms = t->spec->analysis.interval_ms, left_ms;
    struct status s;

    status_read(t->canary, &s);
    if (!is_under_way(&s) || end_is_open(t->canary))
        return now_ms;
    left_ms = s.transition_ms + interval_ms - clock->wall_ms(clock->self);
    return left_ms <= 0 ? now_ms : now_ms + (left_ms < interval_ms ? left_ms : interval_ms);
}

/* Plan the first tick, and the next one after an edit of the interval. */
static void plan_ticks(struct op_tick *t, int64_t interval_ms)
{
    struct job *j = t->job;
    struct controller *o = j->op;
    int64_t now = op_now_ms(o);
    bool by_passes = !deviates(&o->o, FIRST_TICK_AT_ONCE);

    if (j->loop->next_ms == INT64_MAX)
        j->loop->next_ms = by_passes ? o->loop->next_pass_ms : first_tick_ms(t, now);
    else if (j->loop->interval_ms != interval_ms && by_passes)
        j->loop->next_ms = o->loop->next_pass_ms;
    else if (j->loop->interval_ms != interval_ms && j->loop->next_ms > now + interval_ms)
        j->loop->next_ms = now + interval_ms;
    j->loop->interval_ms = interval_ms;
}

bool release_needs_end(const struct op_tick *t)
{
    struct status s;

    status_read(newest(t), &s);
    return deviates(&t->op->o, JUDGED_OR_ENDED) && (is_under_way(&s) || s.canary_weight > 0) &&
           !canary_is_deleted(t->canary);
}

void spec_refuse(struct op_tick *t)
{
    struct job *j = t->job;

    strbuf_clear(&t->text);
    strbuf_adds(&t->text, t->refused);
    clean_text(t, &t->text);
    op_log(t->op, LEVEL_FAULT, HERE, NULL, "error syncing '%s/%s': %s", j->ns, j->name,
           strbuf_str(&t->text));
    if (deviates(&t->op->o, REFUSAL_EVENT) || canary_asks_in_place(t->canary))
        tell_event(t, LEVEL_WARNING, "", strbuf_str(&t->text));
    if (j->loop->state != JOB_CHANGED) /* if it was edited meanwhile, look at it again */
        j->loop->state = JOB_REFUSED;
    if (release_needs_end(t)) {
        plan_ticks(t, t->spec->analysis.interval_ms);
        mend_until_first_tick(t);
    } else {
        j->loop->next_ms = INT64_MAX;
        shifting_of(t)->hold(t);
        mend_without_ticks(t);
    }
}

static void note_service_name(struct op_tick *t)
{
    const char *name = t->decoded->objects.service.name;
    struct job *j = t->job;

    if (j->loop->service_name && *j->loop->service_name && strcmp(j->loop->service_name, name) != 0)
        op_log(t->op, LEVEL_WARN, HERE, NULL,
               "The service name changed to %s, remove %s objects to avoid routing conflicts", name,
               j->loop->service_name);
    free(j->loop->service_name);
    j->loop->service_name = strdup(name);
}

static int begin_canary(struct op_tick *t)
{
    bool wanted = t->spec->revert_on_deletion;
    int code;

    cluster_foresee(t);
    code = status_initialize(t);
    if (code == 0 && finalizer_set(t, wanted, &t->text) != 0)
        op_log(t->op, LEVEL_FAULT, HERE, NULL,
               "error syncing '%s/%s': unable to %s finalizer %s canary %s.%s: %s", t->job->ns,
               t->job->name, wanted ? "add" : "remove", wanted ? "to" : "for", t->job->name,
               t->job->ns, strbuf_str(&t->text));
    return code;
}

/* If the API server fails, try again later. */
#define SYNC_AGAIN_MS 5000

static void sync_again(struct job *j)
{
    if (j->loop->state != JOB_CHANGED) /* if it was edited meanwhile, look at it at once */
        job_look_again(j, op_now_ms(j->op) + SYNC_AGAIN_MS);
}

void job_sync(struct job *j)
{
    struct whole_tick whole;
    struct op_tick *t = &whole.t;
    int code;

    j->loop->state = JOB_TICKING; /* this may change below, or by an edit meanwhile */
    code = tick_open(&whole, j, kube_cache_read(j->op->cluster.canaries->cache, j->ns, j->name));
    if (code != 0) {
        sync_again(j);
    } else if (canary_is_deleted(t->canary)) {
        if (j->loop->interval_ms == 0)
            j->loop->interval_ms = t->spec->analysis.interval_ms;
    } else if (t->refused) {
        spec_refuse(t);
        code = in_sync_refuse(t);
        if (!finalizer_keep(t))
            code = -EAGAIN;
        if (code != 0 && canary_is_installed(t->canary))
            mend_stores_refusal(j); /* its users must not wait for another sync */
        else if (code != 0)
            sync_again(j);
    } else if (begin_canary(t) != 0) {
        sync_again(j);
    } else {
        note_service_name(t);
        if (j->keep->moved)
            managed_objects_update(t);
        hold_tell(t);
        provider_limits_tell(t);
        claims_note(t);
        j->ask->refused_ms = 0;
        plan_ticks(t, t->spec->analysis.interval_ms);
        mend_until_first_tick(t);
        op_log(j->op, LEVEL_INFO, HERE, NULL, "Synced %s/%s", j->ns, j->name);
    }
    j->loop->mend.edited = true;
    tick_close(t);
}
