/*
 * A tick may wait minutes for a webhook or a metric server. Meanwhile a second task does what would
 * be done between two ticks: it restores the Service's selector, and gives each side its pods.
 * Only the engine moves users. If they must move, the task ends the wait, and a TICK_REACT follows.
 *
 * The scheduler starts the task when something has changed. The task ends before its tick does.
 */
#include "adapters/operator/ask/in_place.h"
#include "engine/facts.h"

/* ---- must the wait end? ---- */

static bool lacks_pods(bool is_ready, bool has_no_replicas, enum ready_pods pods)
{
    return is_ready ? has_no_replicas : pods == PODS_NONE;
}

void meanwhile_hear(struct op_tick *t, const struct ask *ask, const struct answer *answer)
{
    if (ask->kind == ASK_PRIMARY_READY || ask->kind == ASK_CANARY_READY)
        t->ask->saw_no_pods[ask->kind == ASK_CANARY_READY] = lacks_pods(
            answer->outcome == OUTCOME_OK, answer->no_pods, (enum ready_pods)answer->ready_pods);
}

static bool side_lacks_pods(struct op_tick *t, bool canary)
{
    struct workload_readiness side;
    struct requests r;

    requests_init(t, &r);
    workload_ready(&r.workload, canary, &side);
    strbuf_release(&side.text);
    return lacks_pods(side.state == WORKLOAD_READY, side.no_pods, side.ready_pods);
}

static bool canary_has_users(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;

    return r->canary > 0 || r->stored.canary_weight > 0;
}

/*
 * Does one side have traffic but no pods, while the other side could take that traffic? Returns
 * false if the engine already knows. A primary without pods counts only once the next tick is due,
 * and another check is scheduled for that time.
 */
static bool users_are_stranded(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    const bool primary_is_down = side_lacks_pods(t, false),
               canary_is_down = side_lacks_pods(t, true);
    const bool *saw = t->ask->saw_no_pods;
    const int64_t next_tick_ms = t->began_ms + t->spec->analysis.interval_ms;

    if (primary_is_down == canary_is_down ||
        (primary_is_down == saw[0] && canary_is_down == saw[1]))
        return false;
    if (canary_is_down)
        return canary_has_users(t);
    if (r->canary == WEIGHT_TOTAL && (!r->match || rollout_stands_in(r)))
        return false;
    if (op_now_ms(t->op) >= next_tick_ms)
        return true;
    t->job->ask->step.is_hurried = true;
    meanwhile_look_at(t, next_tick_ms); /* between ticks, too, the primary has until then */
    return false;
}

static bool is_replaced(struct op_tick *t)
{
    struct answer now = {0};

    perform_target(t, NULL, &now);
    return now.outcome == OUTCOME_OK && t->ask->target != 0 && now.target != t->ask->target;
}

/*
 * Was `kubectl rollout pause` run after this tick began? The tick would still take its step. The
 * first step does not count: it adds no pod, so it is not worth a second call of a pre-rollout
 * hook.
 */
static bool is_newly_paused(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    const bool may_step = t->spec->in_place && r->stored.canary_weight > 0 &&
                          (r->facts & F_ANALYSING) && !(r->facts & F_TARGET_PAUSED);
    const struct replica_sets *s = may_step ? in_place_look(t) : NULL;

    return s != NULL && s->pods.is_paused;
}

static enum wait_news news_of(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    const bool is_for_the_record = t->until_ms != 0;

    if (!(rollout_yields(r) || is_for_the_record) || !rollout_reacts(&r->stored, t->spec) ||
        !spec_has_routes(t->spec) || !target_traits(t->spec->target_kind)->has_template)
        return WAIT_GOES_ON;
    if (canary_has_users(t) && is_replaced(t))
        return WAIT_PODS_REPLACED;
    if (is_newly_paused(t))
        return WAIT_PODS_FALLEN;      /* the tick ends, but its webhook may finish */
    if (shifting_of(t)->selects_hash) /* the user's Service has the ready pods of both sides */
        return WAIT_GOES_ON;
    return users_are_stranded(t) ? WAIT_PODS_FALLEN : WAIT_GOES_ON;
}

/* ---- the task ---- */

/*
 * Resize canary and primary without using the tick's list of pods, which is too old. If the resize
 * lists the pods again, the new list replaces the tick's.
 */
static void size_sides(struct op_tick *t)
{
    const struct pod_list old = t->ask->pod_list;

    t->ask->pod_list = (struct pod_list){0};
    shifting_of(t)->meanwhile(t);
    if (t->ask->pod_list.canary == NULL) {
        t->ask->pod_list = old;
        return;
    }
    json_free(old.canary);
    json_free(old.primary);
}

static void look_at_pods(struct op_tick *t)
{
    enum wait_news news;

    size_sides(t);
    strbuf_clear(&t->reads.failed);
    news = news_of(t);
    if (news == WAIT_GOES_ON || t->reads.failed.len > 0)
        return;
    t->ask->wait_news = news;
    t->job->ask->users_must_move = true;
    wait_give_up(t->job);
}

/*
 * While the tick waits, resize both sides, and end the wait if the engine must decide again. The
 * tick's error texts and status are preserved, because the tick needs them when it resumes.
 */
static void borrow_tick(struct op_tick *t)
{
    const struct strbuf text = t->text, failed = t->reads.failed;
    const struct status status = t->status;
    const bool forbidden = t->reads.forbidden;

    t->text = t->reads.failed = (struct strbuf)STRBUF_INIT;
    look_at_pods(t);
    strbuf_release(&t->text);
    strbuf_release(&t->reads.failed);
    t->text = text;
    t->reads.failed = failed;
    t->reads.forbidden = forbidden;
    t->status = status;
}

static int64_t pods_due_ms(const struct op_tick *t)
{
    const bool may_look = t->meanwhile.is_lent && t->ask->wait_news == WAIT_GOES_ON &&
                          !t->op->o.dry_run && !tick_is_orphan(t);

    return may_look ? t->meanwhile.pods_ms : INT64_MAX;
}

/*
 * Run the background task of the tick `arg`: restore the Service's selector and check the pods,
 * whichever is due. Anything that fails here is done by an extra tick after this one.
 */
static void run_meanwhile(void *arg)
{
    struct op_tick *t = arg;
    struct meanwhile *m = &t->meanwhile;

    if (m->selector_is_due) {
        m->selector_is_due = false;
        selector_guard_restore(t);
    }
    if (pods_due_ms(t) <= op_now_ms(t->op) && !task_is_cancelled(t->op->o.tasks)) {
        m->pods_ms = INT64_MAX;
        borrow_tick(t);
    }
    m->task = 0;
    t->op->hurried = true; /* more may have changed since it began */
    cond_notify(t->op->o.tasks, &t->op->wake);
}

void meanwhile_look_at(struct op_tick *t, int64_t at_ms)
{
    t->meanwhile.pods_ms = earlier(t->meanwhile.pods_ms, at_ms);
    wait_hurry(t->job);
}

int64_t meanwhile_run_due(struct job *j, int64_t now_ms)
{
    struct op_tick *t = j->tick;

    if (t == NULL || t->meanwhile.task != 0)
        return INT64_MAX;
    if (!t->meanwhile.selector_is_due && pods_due_ms(t) > now_ms)
        return pods_due_ms(t);
    t->meanwhile.task = task_spawn(j->op->o.tasks, run_meanwhile, t);
    return INT64_MAX;
}
