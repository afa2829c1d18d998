/*
 * Counts crashes of the new version's pods as failed checks, at any weight. At most one crash
 * counts per interval, and the release takes no step in that interval.
 */
#include "engine/tick/tick.h"

static enum crashes crashes_of(const struct tick *t)
{
    return deviates(t->s, REACT_AT_ONCE) ? (enum crashes)t->a->crashes : CRASHES_UNKNOWN;
}

bool reacts_to_crash(const struct tick *t)
{
    return has(t, F_MEND) && crashes_of(t) >= CRASHES_ONE;
}

void note_failed_pods(struct tick *t)
{
    if (has(t, F_MEND) && deviates(t->s, REACT_AT_ONCE))
        t->r->pods_failed = true;
}

bool loss_fails_check(const struct tick *t)
{
    if (t->s->ignores_restarts && crashes_of(t) == CRASHES_ONE)
        return false;
    return crashes_of(t) != CRASHES_NONE && !t->r->pods_failed;
}

/*
 * Does a crash fail a check? Not if, for example, the pods are past their deadline, which ends the
 * release anyway, or a promote command overrides the analysis.
 */
static bool crash_counts(const struct tick *t)
{
    return has(t, F_ANALYSING) && crashes_of(t) >= CRASHES_ONE && t->a->outcome != OUTCOME_FAILED &&
           !t->r->pods_failed && !t->r->reverted && !t->s->skip_analysis && !t->s->suspend &&
           !t->s->ignores_restarts && !person_promotes(t) && !threshold_is_reached(t);
}

/*
 * The bake time tolerates a single container restart. One failed check would roll it back, and in a
 * large service some pod restarts now and then.
 */
static bool watch_forgives(const struct tick *t)
{
    return is_watching(t) && crashes_of(t) == CRASHES_ONE && t->a->ready_pods == PODS_SOME &&
           !t->r->forgave;
}

flow_t judge_crashes(struct tick *t)
{
    RESUMABLE(t) {
        if (!crash_counts(t))
            return NEXT;
        if (watch_forgives(t)) {
            t->r->forgave = true;
            event(t, EVENT_CRASH_FORGIVEN)->subject = t->a->subject;
            return NEXT;
        }
        if (failed(t) && !deviates(t->s, USERS_FOLLOW_PODS))
            report_error(t); /* Flagger's Event about pods that are not ready */
        event(t, EVENT_CRASHED)->subject = t->a->subject;
        note_failed_pods(t);
        CALL(count_failed_check(t)); /* the deadline for missing pods keeps running */
    }
    return END;
}
