/*
 * When somebody else changes a Service or a route, an extra tick repairs it at once. If another
 * controller keeps changing a route, the pauses between corrections double, and regular ticks still
 * correct it. The selector and the ports of a Service are repaired without any pause.
 *
 * An extra tick also follows when a target is pushed, or loses pods during a release.
 */
#include "adapters/operator/loop/loop.h"
#include "adapters/router/port_history.h"

#define GATHER_MS 500      /* one sync changes several objects */
#define FREE_CORRECTIONS 3 /* in a row, without a pause */
#define PAUSE_MS_MIN 4000
#define DOUBLINGS_MAX 7
#define FOLLOW_MS 1000
#define STORE_AGAIN_MS 5000
#define CALM_MS 60000 /* this long after a pause, the count of corrections starts again */

static void mend_soon(struct job *j)
{
    int64_t now = op_now_ms(j->op);

    job_rouse(j, now);
    j->loop->mend.due_ms = now;
    j->loop->mend.first_look &= !j->loaded;
    job_place(j);
    if (j->tick)
        selector_guard_wake(j->tick);
}

static void react_soon(struct job *j)
{
    job_rouse(j, op_now_ms(j->op));
    j->loop->mend.reacts = true;
    job_place(j);
    if (j->tick)
        meanwhile_look_at(j->tick, op_now_ms(j->op));
}

static int64_t gathered_ms(const struct foreign_changes *changes)
{
    return changes->count > 0 ? changes->since_ms + GATHER_MS : INT64_MAX;
}

/* Wake the Canaries whose policies have changed. Returns when to look again. */
static int64_t look_at_policies(struct controller *o, int64_t now)
{
    struct policy_changes *changes = &o->cluster.policies;

    if (!changes->is_unseen)
        return INT64_MAX;
    if (changes->since_ms + GATHER_MS > now)
        return changes->since_ms + GATHER_MS;
    changes->is_unseen = false;
    for (size_t i = 0; i < o->jobs.count; i++) {
        struct job *j = o->jobs.items[i];

        if (!policy_reads_are_stale(j))
            continue;
        job_rouse(j, now);
        j->loop->mend.policies_ms = now;
        job_place(j);
    }
    return INT64_MAX;
}

int64_t mend_look(struct controller *o, int64_t now)
{
    const int64_t policies_ms = look_at_policies(o, now);

    if (gathered_ms(&o->cluster.foreign) <= now)
        foreign_changes_take(o, mend_soon);
    if (gathered_ms(&o->cluster.workloads) <= now)
        workload_changes_take(o, react_soon);
    return earlier(policies_ms,
                   earlier(gathered_ms(&o->cluster.foreign), gathered_ms(&o->cluster.workloads)));
}

void react_run(struct job *j, bool before_tick)
{
    j->loop->mend.reacts = false;
    if ((!before_tick || j->ask->users_must_move) && !j->gone && j->loop->state != JOB_CHANGED &&
        j->loop->finalize_ms == INT64_MAX)
        (void)job_tick(j, TICK_REACT);
    j->ask->users_must_move = false;
}

/*
 * Is a repair of Services and routes due? Changes by others are gathered for a moment, but repaired
 * before the next analysis tick, which would mistake their weights for an unsaved step of its own.
 * A repair is also due if a command blocks that tick, so that traffic still moves to the version
 * that has pods.
 */
bool mend_is_due(const struct job *j, int64_t now, bool before_tick)
{
    return j->loop->mend.due_ms <= now ||
           (before_tick && (foreign_changes_concern(j) ||
                            (command_stands(j) && deviates(&j->op->o, USERS_FOLLOW_PODS))));
}

/* Do the Canary's regular ticks end before they write Services? */
static bool ticks_end_early(const struct job *j)
{
    return j->rollout->release.memory.paused || j->loop->held;
}

/*
 * Schedule a repair of Services and routes after an edit of a paused or blocked Canary. Normally
 * the first tick with a new spec sets them up, and from then on their changes are noticed. The
 * ticks of such a Canary do not get that far.
 */
void mend_after_tick(struct job *j)
{
    struct mending *m = &j->loop->mend;

    if (m->edited && j->loaded && deviates(&j->op->o, USERS_FOLLOW_PODS) && ticks_end_early(j))
        m->due_ms = op_now_ms(j->op);
    m->edited = false;
}

/*
 * Read the Service with the apex name plus `suffix`; the caller frees it. Returns NULL if it is
 * missing or unreadable.
 */
static cJSON *service_get(struct op_tick *t, const char *suffix)
{
    const char *name = arena_printf(t->arena, "%s%s", t->decoded->objects.apex, suffix);
    cJSON *service = NULL;

    if (name)
        (void)cluster_get(t, &RESOURCE_SERVICE, t->job->ns, name, &service, &t->text);
    strbuf_clear(&t->text);
    return service;
}

/*
 * Read the apex and primary Services, so that their changes are noticed. If their selectors differ,
 * schedule a repair in `delay_ms`.
 */
static void look_at_service(struct op_tick *t, int64_t delay_ms)
{
    struct mending *m = &t->job->loop->mend;
    cJSON *apex, *primary;

    if (!canary_is_installed(t->canary) || !deviates(&t->op->o, USERS_FOLLOW_PODS))
        return;
    apex = service_get(t, "");
    primary = service_get(t, "-primary");
    if (apex && primary && !t->spec->lacks_pods &&
        !json_equal(json_at(apex, "spec", "selector", NULL),
                    json_at(primary, "spec", "selector", NULL)))
        m->due_ms = earlier(m->due_ms, op_now_ms(t->op) + delay_ms);
    json_free(apex);
    json_free(primary);
}

void mend_until_first_tick(struct op_tick *t)
{
    struct job *j = t->job;

    if (j->loaded || j->loop->next_ms <= op_now_ms(j->op) || !canary_is_installed(t->canary) ||
        !deviates(&j->op->o, USERS_FOLLOW_PODS))
        return;
    routes_watch(t);
    look_at_service(t, 0);
    j->loop->mend.watches = true;
    j->loop->mend.reacts = true; /* a deploy may be waiting, or pods may have failed */
}

void mend_without_ticks(struct op_tick *t)
{
    struct job *j = t->job;

    if (j->loaded) {
        look_at_service(t, 0);
    } else if (canary_is_installed(t->canary) && deviates(&j->op->o, USERS_FOLLOW_PODS)) {
        j->loop->mend.first_look = true;
        j->loop->mend.due_ms = op_now_ms(j->op);
    }
}

void mend_stores_refusal(struct job *j)
{
    struct mending *m = &j->loop->mend;

    if (j->loop->next_ms != INT64_MAX || m->due_ms != INT64_MAX)
        return; /* another tick comes, and stores it */
    m->first_look = true;
    m->due_ms = op_now_ms(j->op) + STORE_AGAIN_MS;
}

/*
 * Schedule another repair of the Services soon, while a targetPort fits only the old or only the
 * new pods. That targetPort has to change when most pods are new.
 */
static void follow_moving_port(struct op_tick *t)
{
    struct mending *m = &t->job->loop->mend;

    if (t->ask->pods.moves && is_under_way(&t->job->rollout->stored))
        m->due_ms = earlier(m->due_ms, op_now_ms(t->op) + FOLLOW_MS);
}

/*
 * Schedule an extra tick to stop the canary's spare pods once they have drained, when its steps
 * start over for lack of metric values. If the next regular tick stopped them, it would find the
 * Deployment unready because of its own write, and lose an interval.
 */
static void stop_drained_pods(struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;
    struct mending *m = &t->job->loop->mend;

    if (shifting_of(t)->sizes_sides && r->release.memory.fell_silent &&
        r->stored.canary_weight == 0 && t->job->ask->drained_ms > op_now_ms(t->op))
        m->due_ms = earlier(m->due_ms, t->job->ask->drained_ms);
}

void mend_what_was_skipped(struct op_tick *t, enum phase before)
{
    struct job *j = t->job;

    follow_moving_port(t);
    stop_drained_pods(t);
    if (t->kind == TICK_UNCHECKED || ticks_end_early(j))
        look_at_service(t, 0);
    /* A revert has ended the wait, and nobody has looked at the pods. */
    if (before == PHASE_WAITING && j->rollout->stored.phase == PHASE_SUCCEEDED &&
        deviates(&j->op->o, USERS_FOLLOW_PODS))
        j->loop->mend.due_ms = op_now_ms(j->op);
}

/*
 * Limit the first repair tick of a Canary with an invalid spec to correcting the route's weights.
 * Nothing is built from such a spec until somebody else changes an object.
 */
static void take_first_look(struct op_tick *t)
{
    t->job->loop->mend.first_look = false;
    t->kind = TICK_UNCHECKED;
    look_at_service(t, 0);
}

void mend_run(struct job *j)
{
    j->loop->mend.due_ms = INT64_MAX;
    if (j->loop->state == JOB_CHANGED || j->loop->finalize_ms != INT64_MAX ||
        (!j->loaded && !j->loop->mend.first_look && !j->loop->mend.watches))
        return;
    if (j->loop->mend.edited && j->loop->next_ms != INT64_MAX && !command_stands(j) &&
        phase_is_at_rest(j->rollout->stored.phase))
        j->loop->next_ms = op_now_ms(j->op); /* only a whole tick can install what an edit wants */
    else
        (void)job_tick(j, TICK_MEND);
}

static void count_correction(struct mending *m, int64_t now)
{
    if (now > m->pause_until_ms + CALM_MS)
        m->corrections = 0;
    if (m->corrections < FREE_CORRECTIONS + DOUBLINGS_MAX)
        m->corrections++;
    m->pause_until_ms = now;
    if (m->corrections >= FREE_CORRECTIONS)
        m->pause_until_ms += (int64_t)PAUSE_MS_MIN << (m->corrections - FREE_CORRECTIONS);
}

/*
 * Schedule a repair if the primary's Service needs one of its earlier targetPorts again. After a
 * rollout is undone, the primary's next pods may listen on an earlier port.
 */
static void look_at_ports(struct op_tick *t)
{
    const char *name = arena_printf(t->arena, "%s-primary", t->spec->target_name);
    cJSON *service, *primary = NULL;

    if (!shifting_of(t)->has_service || t->spec->in_place || name == NULL)
        return;
    service = service_get(t, "-primary");
    if (json_at(service, "metadata", "annotations", PORT_HISTORY_ANNOTATION, NULL))
        (void)cluster_get(t, target_traits(t->spec->target_kind)->resource, t->job->ns, name,
                          &primary, &t->text);
    strbuf_clear(&t->text);
    if (port_history_is_needed(service, json_at(primary, "spec", "template", "spec", NULL)))
        t->job->loop->mend.due_ms = op_now_ms(t->op);
    json_free(service);
    json_free(primary);
}

/*
 * Handle a change of the target. Run the engine only if the change needs a decision, as a deploy or
 * lost pods do. Most changes are just pods that become ready.
 */
static void react(struct op_tick *t)
{
    if (!target_has_news(t)) {
        shifting_of(t)->follow(t);
        shifting_of(t)->trim(t);
        undone_tell(t);
        tell_rest(t);
        return;
    }
    steps_run(t);
    if (tick_is_orphan(t))
        return;
    shifting_of(t)->follow(t);
    others_update(t->job);
    tell_rest(t);
    command_note_events(t);
}

/*
 * Repair Services and routes (TICK_MEND), or react to a changed workload (TICK_REACT). This also
 * runs while repairs are backing off, so that status, gauges and Events stay accurate.
 */
void mend_tick(struct op_tick *t)
{
    struct mending *m = &t->job->loop->mend;

    if (t->job->keep->end != END_NONE || t->job->reads.missing || canary_is_deleted(t->canary))
        return;
    if (t->kind == TICK_REACT) {
        react(t);
        if (!tick_is_orphan(t))
            look_at_ports(t);
        return;
    }
    if (m->first_look)
        take_first_look(t);
    t->ask->backs_off = t->began_ms < m->pause_until_ms;
    steps_run(t);
    if (tick_is_orphan(t))
        return;
    tell_rest(t);
    command_note_events(t); /* the engine may have refused one */
    if (t->ask->had_writes && t->ask->backs_off)
        m->due_ms = m->pause_until_ms;
    else if (t->ask->had_writes)
        count_correction(m, t->began_ms);
    follow_moving_port(t);
    /* The write may have been refused, or withheld because the primary has no pods. */
    if (t->refused || ticks_end_early(t->job))
        look_at_service(t, t->spec->analysis.interval_ms);
}
