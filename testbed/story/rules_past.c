/* How things stand in a life, and what has happened in it that a rule has to allow for. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

bool is_rest(const char *phase)
{
    return strcmp(phase, "Initialized") == 0 || strcmp(phase, "Succeeded") == 0 ||
           strcmp(phase, "Failed") == 0;
}

bool serves_new(const struct seen *seen)
{
    return seen->there && seen->users.share[SIDE_CANARY] > 0 && seen->revision[SIDE_PRIMARY] &&
           !seen->alike;
}

/* ---- an excuse ends with its release ---- */

#define LASTING (OTHER_TARGET | OTHER_PROVIDER | CLOCK_JUMPS)

static bool fault_lasts(const struct stage *s, const struct happened *h)
{
    const struct story_fault *f = &h->event->fault;

    return (f->times < 0 || h->met < f->times) &&
           (f->for_ms == MS_NEVER || stage_now(s) < h->at_ms + f->for_ms);
}

static bool limits_pods(const struct stage *s, const struct happened *h, enum story_side side)
{
    for (const struct happened *later = h + 1; later < s->past + s->past_count; later++) {
        if (later->event->action == ACTION_PODS && later->event->sides[side] >= 0 &&
            !later->event->canary && !h->event->canary)
            return false;
    }
    return h->event->sides[side] >= 0 && h->event->sides[side] != PODS_ALL;
}

/* Does this exception outlast its release, as a persistent fault or an unanswered command does? */
static bool lasts(const struct stage *s, const struct watched *w, const struct happened *h)
{
    const struct story_event *e = h->event;

    if (e->action == ACTION_FAIL)
        return fault_lasts(s, h);
    if (e->action == ACTION_PODS)
        return limits_pods(s, h, SIDE_PRIMARY) || limits_pods(s, h, SIDE_CANARY);
    return e->action == ACTION_QUOTA ||
           (e->action == ACTION_COMMAND && json_get(annotations_of(s, w), COMMAND_ANNOTATION)) ||
           (e->action == ACTION_SYNC && stage_now(s) < e->sync.until_ms) ||
           (e->action == ACTION_DELETE && w->lacked) ||
           (e->action == ACTION_RESTART && e->options.mesh_provider) ||
           (e->action == ACTION_EDIT &&
            (node_get(e->object, "provider") || node_get(e->object, "targetRef")));
}

/* A second try keeps the excuses of the first. So does a neighbour that is busy or has failed. */
void past_follow_phase(struct stage *s, const struct watched *w)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        const char *phase = s->watched[i].seen.phase;

        if (&s->watched[i] != w && (!is_rest(phase) || strcmp(phase, "Failed") == 0))
            return;
    }
    for (struct happened *h = s->past; h < s->past + s->past_count; h++) {
        if (is_rest(w->seen.phase))
            h->has_ended = h->is_over || !lasts(s, w, h);
        else if (w->pushed_ms > s->rested_ms + SLACK_MS)
            h->is_over = h->has_ended;
    }
    if (is_rest(w->seen.phase))
        s->rested_ms = stage_now(s);
}

/* The i-th event of the past, or a note in its place once it is over. */
static const struct story_event *event_at(const struct stage *s, size_t i)
{
    static const struct story_event note = {.action = ACTION_NOTE};

    return s->past[i].is_over ? &note : s->past[i].event;
}

bool release_has(const struct stage *s, unsigned traits)
{
    unsigned has = (s->story->traits & LASTING) | (s->story->broken ? PODS_FALL : 0);

    for (size_t i = 0; i < s->past_count; i++)
        has |= s->past[i].is_over ? 0 : s->past[i].traits;
    return (has & traits) != 0;
}

/* ---- what has happened ---- */

/* May this fault keep users from coming back? */
static bool is_of_routes(const struct story_fault *f)
{
    return f->plural && strcmp(f->plural, "events") != 0;
}

struct refusals refusals_of(const struct stage *s)
{
    struct refusals r = {0};

    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &event_at(s, i)->fault;
        const bool is_of_primary =
            f->name && strcmp(f->plural, "deployments") == 0 && strstr(f->name, "-primary");
        bool goes_on;

        r.spare_weights |= f->holds != NULL;
        if (!is_of_routes(f))
            continue;
        goes_on = f->times < 0 && fault_lasts(s, &s->past[i]);
        r.any = true;
        r.were_met |= (f->times >= 0 || !is_of_primary) && s->past[i].met > 0;
        r.go_on |= goes_on;
        r.freeze_primary |= goes_on && is_of_primary;
        r.block_moves |= goes_on && !is_of_primary && (f->holds == NULL || s->past[i].refuses_all);
    }
    return r;
}

int64_t lost_ticks(const struct stage *s)
{
    int64_t count = s->processes - 1;

    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &event_at(s, i)->fault;

        count += is_of_routes(f) && f->times >= 0 ? s->past[i].met : 0;
        count -= s->past[i].is_over && (s->past[i].event->action == ACTION_RESTART ||
                                        s->past[i].event->action == ACTION_AWAY);
    }
    return count > 0 ? count : 0;
}

bool has_happened(const struct stage *s, enum story_action action)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (event_at(s, i)->action == action)
            return true;
    }
    return false;
}

bool happened_between(const struct stage *s, enum story_action action, ms_t from_ms, ms_t to_ms)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->action == action && s->past[i].at_ms >= from_ms &&
            s->past[i].at_ms <= to_ms)
            return true;
    }
    return false;
}

bool restart_hid(const struct stage *s, const struct watched *w, enum story_action action)
{
    ms_t next_tick_ms = asked_by(s, w).interval_ms + PATIENCE_MS; /* a tick may wait */

    for (size_t i = 0; i < s->past_count; i++) {
        ms_t at_ms = s->past[i].at_ms;

        if (event_at(s, i)->action == action &&
            happened_between(s, ACTION_RESTART, at_ms - SLACK_MS, at_ms + next_tick_ms))
            return true;
    }
    return false;
}

bool is_halted(const struct stage *s, const struct watched *w)
{
    return w->paused_ms != MS_NEVER || w->pause_may_last ||
           json_bool(json_get(stage_canary(s, w->name), "spec"), "suspend", false);
}

bool is_hindered(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_event *e = event_at(s, i);

        if (e->fault.holds || e->action == ACTION_EDIT || (e->action == ACTION_APPLY && e->object))
            return true;
    }
    return false;
}

/* Crashes end by themselves, and rules_pods.c notes that they may fail a check. */
static bool is_plain_event(const struct story_event *e)
{
    const struct node *kind = e->action == ACTION_APPLY ? node_get(e->object, "kind") : NULL;

    if (e->action == ACTION_PODS)
        return e->sides[SIDE_PRIMARY] < 0 && e->sides[SIDE_CANARY] < 0;
    if (e->action == ACTION_SCALE)
        return e->sides[SIDE_PRIMARY] != 0 && e->sides[SIDE_CANARY] != 0;
    if (e->action == ACTION_APPLY)
        return story_is_config(e->object) || node_is(kind, "HorizontalPodAutoscaler");
    if (e->action == ACTION_COMMAND)
        return strcmp(e->text, "approve") == 0;
    return e->action == ACTION_DEPLOY || e->action == ACTION_METRICS || e->action == ACTION_NOTE ||
           e->action == ACTION_HOOK || e->action == ACTION_LOAD;
}

bool is_plain(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (!is_plain_event(event_at(s, i)))
            return false;
    }
    return s->story->broken == NULL;
}

bool is_disturbed(const struct stage *s)
{
    return has_happened(s, ACTION_PODS) || has_happened(s, ACTION_SCALE) ||
           has_happened(s, ACTION_ROUTES);
}

bool is_taking_over(const struct seen *seen)
{
    return *seen->phase == '\0' || strcmp(seen->phase, "Initializing") == 0;
}

bool is_progressing(const struct seen *seen)
{
    return strcmp(seen->phase, "Progressing") == 0 || strcmp(seen->phase, "WaitingPromotion") == 0;
}

bool is_analysing(const struct seen *seen)
{
    return !seen->alike && is_progressing(seen);
}

bool is_promoting(const struct seen *seen)
{
    return strcmp(seen->phase, "Promoting") == 0 || strcmp(seen->phase, "Finalising") == 0;
}

const char *group_of(const struct stage *s, const struct watched *w)
{
    return json_text(annotations_of(s, w), "coalmine.dev/group");
}

bool is_partner(const struct stage *s, const struct watched *w, const struct watched *other)
{
    return other != w && *group_of(s, w) && strcmp(group_of(s, w), group_of(s, other)) == 0;
}

bool is_turned_back(const struct watched *w)
{
    return w->progress.is_promoted_to && w->seen.revision[SIDE_CANARY] == w->progress.settled;
}

/* The rolling update that replaced the version adds its time to that of `quick-revert`. */
bool may_be_quick_revert(const struct watched *w, const struct story_asked *a)
{
    if (is_turned_back(w))
        return true;
    for (size_t i = 0; a->quick_revert_ms > 0 && i < w->checked_count; i++) {
        if (w->checked[i].revision == w->seen.revision[SIDE_CANARY] &&
            w->checked[i].replaced_ms > 0)
            return w->pushed_ms < w->checked[i].replaced_ms + a->quick_revert_ms + UPDATE_MS;
    }
    return false;
}

size_t checked_index(struct watched *w, uint64_t revision)
{
    size_t i = 0;

    while (i < w->checked_count && w->checked[i].revision != revision)
        i++;
    if (i == w->checked_count && i < CHECKED_MAX) {
        w->checked[i].revision = revision;
        w->checked_count++;
    }
    return i < CHECKED_MAX ? i : CHECKED_MAX - 1;
}

ms_t longer_ms(ms_t a, ms_t b)
{
    return a > b ? a : b;
}

void checks_carry_over(struct watched *w, uint64_t revision)
{
    size_t was = checked_index(w, w->seen.revision[SIDE_CANARY]), now = checked_index(w, revision);

    w->checked[now] = w->checked[was];
    w->checked[now].revision = revision;
}

void count_time(ms_t *clock, bool runs, bool stands, ms_t ms)
{
    if (runs)
        *clock += ms;
    else if (!stands)
        *clock = 0;
}

bool primary_can_serve(const struct seen *seen)
{
    return (int64_t)seen->users.ready[SIDE_PRIMARY] * 4 >= seen->wanted[SIDE_PRIMARY] * 3 &&
           seen->wanted[SIDE_PRIMARY] > 0;
}
