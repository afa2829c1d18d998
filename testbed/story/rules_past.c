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

/* May this fault keep users from coming back? */
static bool is_of_routes(const struct story_fault *f)
{
    return f->plural && strcmp(f->plural, "events") != 0;
}

static bool is_of_primary(const struct story_fault *f)
{
    return f->name && strcmp(f->plural, "deployments") == 0 && strstr(f->name, "-primary");
}

bool met_refusal(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &s->past[i].event->fault;

        if (is_of_routes(f) && (f->times >= 0 || !is_of_primary(f)) && s->past[i].met > 0)
            return true;
    }
    return false;
}

int64_t lost_ticks(const struct stage *s)
{
    int64_t count = s->processes - 1;

    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &s->past[i].event->fault;

        count += is_of_routes(f) && f->times >= 0 ? s->past[i].met : 0;
    }
    return count;
}

/* Is this a fault that refuses every request of its kind, and is it not over yet? */
static bool still_refuses(const struct stage *s, const struct happened *h)
{
    const struct story_fault *f = &h->event->fault;

    return is_of_routes(f) && f->times < 0 &&
           (f->for_ms == MS_NEVER || stage_now(s) < h->at_ms + f->for_ms);
}

bool is_blocked(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_fault *f = &s->past[i].event->fault;

        if (still_refuses(s, &s->past[i]) && !is_of_primary(f) && f->holds == NULL)
            return true;
    }
    return false;
}

bool primary_is_frozen(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (still_refuses(s, &s->past[i]) && is_of_primary(&s->past[i].event->fault))
            return true;
    }
    return false;
}

bool only_weights_change(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->fault.holds)
            return true;
    }
    return false;
}

bool has_happened(const struct stage *s, enum story_deed deed)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->deed == deed)
            return true;
    }
    return false;
}

bool happened_between(const struct stage *s, enum story_deed deed, ms_t from_ms, ms_t to_ms)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->deed == deed && s->past[i].at_ms >= from_ms &&
            s->past[i].at_ms <= to_ms)
            return true;
    }
    return false;
}

bool restart_hid(const struct stage *s, const struct watched *w, enum story_deed deed)
{
    ms_t next_tick_ms = asked_by(s, w).interval_ms + PATIENCE_MS; /* a tick may wait */

    for (size_t i = 0; i < s->past_count; i++) {
        ms_t at_ms = s->past[i].at_ms;

        if (s->past[i].event->deed == deed &&
            happened_between(s, DEED_RESTART, at_ms - SLACK_MS, at_ms + next_tick_ms))
            return true;
    }
    return false;
}

bool is_halted(const struct stage *s, const struct watched *w)
{
    return w->paused_ms != MS_NEVER || w->pause_may_last ||
           json_bool(json_get(stage_canary(s, w->name), "spec"), "suspend", false);
}

bool was_refused(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (is_of_routes(&s->past[i].event->fault))
            return true;
    }
    return false;
}

bool is_hindered(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        const struct story_event *e = s->past[i].event;

        if (e->fault.holds || e->deed == DEED_EDIT || (e->deed == DEED_APPLY && e->object))
            return true;
    }
    return false;
}

/* Crashes end by themselves, and rules_pods.c knows which of them may fail a check. */
static bool is_plain_event(const struct story_event *e)
{
    const struct node *kind = e->deed == DEED_APPLY ? node_get(e->object, "kind") : NULL;

    if (e->deed == DEED_PODS)
        return e->sides[SIDE_PRIMARY] < 0 && e->sides[SIDE_CANARY] < 0;
    if (e->deed == DEED_SCALE)
        return e->sides[SIDE_PRIMARY] != 0 && e->sides[SIDE_CANARY] != 0;
    if (e->deed == DEED_APPLY)
        return story_is_config(e->object) || node_is(kind, "HorizontalPodAutoscaler");
    if (e->deed == DEED_COMMAND)
        return strcmp(e->text, "approve") == 0;
    return e->deed == DEED_DEPLOY || e->deed == DEED_METRICS || e->deed == DEED_NOTE ||
           e->deed == DEED_HOOK || e->deed == DEED_LOAD;
}

bool is_plain(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (!is_plain_event(s->past[i].event))
            return false;
    }
    return s->story->broken == NULL;
}

bool is_disturbed(const struct stage *s)
{
    return has_happened(s, DEED_PODS) || has_happened(s, DEED_SCALE) ||
           has_happened(s, DEED_ROUTES);
}

bool is_analysing(const struct seen *seen)
{
    return !seen->alike && (strcmp(seen->phase, "Progressing") == 0 ||
                            strcmp(seen->phase, "WaitingPromotion") == 0);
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

bool may_be_quick_revert(const struct watched *w, const struct asked *a)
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

bool is_refusing(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (still_refuses(s, &s->past[i]))
            return true;
    }
    return false;
}

bool primary_can_serve(const struct seen *seen)
{
    return (int64_t)seen->users.ready[SIDE_PRIMARY] * 4 >= seen->wanted[SIDE_PRIMARY] * 3 &&
           seen->wanted[SIDE_PRIMARY] > 0;
}
