#include "sim/prove/delays.h"

#include "engine/calendar.h"
#include "engine/enough_pods.h"
#include "engine/pace.h"
#include "engine/pod_split.h"

#define YEAR_MS (53 * WEEK_MS)
#define STORY_SPARE_MS 1000
#define STORY_ATTEMPT_MAX_MS DAY_MS

/*
 * Pods that start near the end of an interval, or after it, are not ready at the next tick. That
 * tick is lost, and while the canary starts it still asks the rollback webhooks.
 */
static ms_t lost_tick(const struct move *m, const ms_t *hooks_ms, ms_t busy_ms)
{
    const struct analysis_spec *an = &m->spec->analysis;
    bool starts_canary = m->now.world.scaled_up && !m->before->world.scaled_up;
    ms_t tick_ms = 0;

    if (busy_ms <= an->interval_ms / 2 || !(starts_canary || (m->facts & MOVE_PROMOTED)))
        return 0;
    for (uint32_t i = 0; starts_canary && i < an->hook_count; i++)
        if (an->hooks[i].type == HOOK_ROLLBACK)
            tick_ms = delay_sum(tick_ms, hooks_ms[i]);
    return delay_sum(busy_ms < an->interval_ms ? an->interval_ms - busy_ms : 0,
                     tick_ms > an->interval_ms ? tick_ms : an->interval_ms);
}

static bool can_have_slow_ticks(const struct analysis_spec *an, const ms_t *hooks_ms)
{
    ms_t sum_ms = 0;

    for (uint32_t i = 0; i < an->hook_count; i++)
        if (an->hooks[i].type != HOOK_POST_ROLLOUT && an->hooks[i].type != HOOK_EVENT)
            sum_ms = delay_sum(sum_ms, hooks_ms[i]);
    return sum_ms > an->interval_ms / 2;
}

/*
 * With weight by pods, a later step needs pods that an earlier tick has requested. Without a surge
 * that is a tick of its own, and so is the one that gives the primary its pods back. After a slow
 * tick, the next one comes before those pods are ready.
 */
static int64_t ticks_for_pods(const struct move *m, const ms_t *hooks_ms)
{
    const struct spec *s = m->spec;
    int32_t from = prove_weight(&m->before->world, s), to = prove_weight(&m->now.world, s);

    if (s->in_place)
        return from > 0 && to > from && can_have_slow_ticks(&s->analysis, hooks_ms);
    if (!s->weight_by_pods || s->is_worker || from == 0)
        return 0;
    if (to == 0)
        return spec_repeats_steps(s) && m->now.world.stored.phase == PHASE_FINALISING;
    if (to <= from || !spec_step_starts_pods(s, from, to))
        return 0;
    return spec_step_waits_for_pods(s, from, to) + can_have_slow_ticks(&s->analysis, hooks_ms);
}

/* In place, a promotion leaves the users on the pods that they have. */
static bool returns_users(const struct move *m)
{
    return prove_exposure(&m->now.world, m->spec) < prove_exposure(&m->before->world, m->spec) &&
           !(m->spec->in_place && (m->facts & MOVE_PROMOTED));
}

struct move_delay delay_of_move(const struct move *m, const ms_t *hooks_ms)
{
    const struct spec *s = m->spec;
    struct move_delay d = {.repeats = ticks_for_pods(m, hooks_ms)};
    uint32_t i = 0;

    for (uint64_t asked = m->asked; asked != 0; asked >>= 1, i++) {
        ms_t *sum = s->analysis.hooks[i].type == HOOK_POST_ROLLOUT ? &d.after_ms : &d.hooks_ms;

        if (asked & 1)
            *sum = delay_sum(*sum, hooks_ms[i]);
    }
    d.after_ms = delay_sum(d.after_ms, lost_tick(m, hooks_ms, d.hooks_ms));
    if ((m->facts & MOVE_BEGAN_STEP) && d.hooks_ms > s->analysis.interval_ms / 2)
        d.after_ms = delay_sum(d.after_ms, s->analysis.interval_ms);
    if (pods_may_lack(s, m->now.world.stored.phase == PHASE_FINALISING) && returns_users(m))
        d.pods_ms = PODS_WAIT_MS_MAX;
    /* After that wait the next tick may come at once, and then waits before it stops the canary. */
    if (d.pods_ms > 0 && deviates(s, CAPACITY_FIRST) &&
        m->now.world.stored.phase == PHASE_FINALISING)
        d.after_ms = delay_sum(d.after_ms, PODS_DRAIN_MS);
    return d;
}

/* A Mann-Whitney judge needs two samples, and gets one for each window since the first check. */
int64_t delay_checks_for_samples(const struct spec *spec)
{
    const struct analysis_spec *an = &spec->analysis;
    int64_t most = 0;

    for (uint32_t i = 0; i < an->metric_count && !spec->skip_analysis; i++) {
        const struct metric_spec *m = &an->metrics[i];
        ms_t window_ms = metric_window_ms(m) > 0 ? metric_window_ms(m) : METRIC_WINDOW_DEFAULT_MS;
        int64_t checks = spec_checks_until(window_ms, an->interval_ms) - 1;

        if (m->judge.kind == JUDGE_MANN_WHITNEY && !m->observe_only && checks > most)
            most = checks;
    }
    return most;
}

/* The longest wait begins just after the last moment at which a release fits into a window. */
ms_t delay_of_windows(const struct spec *spec)
{
    const struct calendar *c = spec->calendar;
    ms_t length_ms = pace_release_ms(spec), longest_ms = 0, from_ms = PROVE_NOW_MS;

    while (c && from_ms < PROVE_NOW_MS + YEAR_MS) {
        ms_t start_ms = calendar_next_start(c, from_ms, length_ms), closes_ms;

        if (start_ms == MS_NEVER)
            return PROVE_ENDLESS;
        if (start_ms - from_ms > longest_ms)
            longest_ms = start_ms - from_ms;
        closes_ms = calendar_closes(c, start_ms);
        if (closes_ms == MS_NEVER)
            break;
        from_ms = closes_ms - length_ms > start_ms ? closes_ms - length_ms + 1 : start_ms + 1;
    }
    return longest_ms > 0 ? longest_ms + 1 : 0;
}

ms_t delay_in_story(const struct hook_spec *hook)
{
    ms_t attempt_ms = delay_of_attempt(hook);

    if (hook->type == HOOK_POST_ROLLOUT || attempt_ms <= STORY_SPARE_MS)
        return 0;
    return (attempt_ms < STORY_ATTEMPT_MAX_MS ? attempt_ms : STORY_ATTEMPT_MAX_MS) - STORY_SPARE_MS;
}

static ms_t length_of_scene(const struct prove_story *story, const struct prove_scene *scene,
                            const struct spec *spec)
{
    ms_t length_ms = 0;

    for (size_t i = scene->first_reply; i < scene->end_reply; i++)
        if (story->replies[i].ask == ASK_HOOK)
            length_ms += delay_in_story(&spec->analysis.hooks[story->replies[i].index]);
    return length_ms;
}

bool delay_story(struct prove_story *story, const struct spec *spec)
{
    ms_t interval_ms = spec->analysis.interval_ms, start_ms = 0, origin_ms = 0;
    bool slower = false;

    for (size_t i = 0; i < story->scene_count; i++) {
        if (story->scenes[i].facts & (MOVE_MISHAP | MOVE_PODS_LACK | MOVE_OUT_OF_HOURS))
            return false;
        slower = slower || length_of_scene(story, &story->scenes[i], spec) > 0;
    }
    for (size_t i = 0; slower && i < story->scene_count; i++) {
        ms_t end_ms = start_ms + length_of_scene(story, &story->scenes[i], spec);
        ms_t due_ms = start_ms - (start_ms - origin_ms) % interval_ms + interval_ms;

        story->scenes[i].at_ms = end_ms;
        start_ms = end_ms > due_ms ? end_ms : due_ms;
        if ((story->scenes[i].facts & MOVE_BEGAN_STEP) &&
            pace_is_too_soon(interval_ms, end_ms, start_ms))
            origin_ms = start_ms = end_ms + interval_ms;
    }
    story->has_slow_hooks = slower;
    return slower;
}

ms_t delay_story_span(const struct prove_story *story, const struct spec *spec, int64_t ticks,
                      bool from_start)
{
    const struct prove_scene *last = &story->scenes[story->scene_count - 1];
    const struct prove_scene *first =
        ticks < (int64_t)story->scene_count ? last - ticks : story->scenes;

    return last->at_ms - first->at_ms + (from_start ? length_of_scene(story, first, spec) : 0);
}
