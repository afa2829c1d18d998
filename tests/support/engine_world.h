/*
 * tests/support/engine_world.h — a world in which all goes well, for tests that step the engine
 * through single ticks, and a log of what was asked and said.
 */
#ifndef COALMINE_TESTS_ENGINE_WORLD_H
#define COALMINE_TESTS_ENGINE_WORLD_H

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "engine/engine.h"
#include "engine/render.h"

struct world {
    struct spec spec;
    struct metric_spec metric;
    struct hook_spec hooks[2];
    struct rollout rollout;
    struct step step;
    int32_t primary, canary;
    revision_t target;
    double value;
    enum ready_pods ready_pods[2]; /* of primary and canary, where they are not ready */
    uint8_t outcomes[ASK_KIND_COUNT]; /* what to answer */
    uint8_t hook_outcome;
    uint8_t raw_phase; /* payload phase of the last error event */
    uint8_t refusal;   /* why the last command was refused */
    bool promoted;     /* the primary is what is analysed */
    ms_t now;
    uint64_t notes; /* so far */
    char log[8192];
};

static inline void say(struct world *w, const char *text)
{
    strncat(w->log, text, sizeof w->log - strlen(w->log) - 1);
    strncat(w->log, "; ", sizeof w->log - strlen(w->log) - 1);
}

static inline void note_events(struct world *w)
{
    w->notes += w->step.note_count;
    for (uint32_t i = 0; i < w->step.note_count; i++) {
        const struct note *n = &w->step.notes[i];
        if (n->kind == NOTE_EVENT)
            say(w, event_name((enum event_id)n->id));
        if (n->kind == NOTE_EVENT && n->id == EVENT_RAW)
            w->raw_phase = n->phase;
        if (n->kind == NOTE_EVENT && n->id == EVENT_COMMAND_REFUSED)
            w->refusal = n->detail;
        if (n->kind == NOTE_ALERT) {
            say(w, "alert");
            say(w, alert_name((enum alert_id)n->id));
        }
    }
}

static inline void log_effect(struct world *w)
{
    const struct ask *q = &w->step.ask;
    char text[64];

    if (q->kind == ASK_ROUTES_SET)
        snprintf(text, sizeof text, "routes %d/%d", q->primary, q->canary);
    else if (q->kind == ASK_SAVE)
        snprintf(text, sizeof text, "save %s", phase_name((enum phase)q->save.phase));
    else if (q->kind == ASK_PROMOTE || q->kind == ASK_SCALE_ZERO || q->kind == ASK_SCALE_UP ||
             (q->kind >= ASK_REVERT_TARGET && q->kind != ASK_CAPACITY) ||
             (q->kind == ASK_CAPACITY && w->outcomes[ASK_CAPACITY] != OUTCOME_OK) ||
             (q->kind == ASK_CANARY_READY && q->wait_ms > 0))
        snprintf(text, sizeof text, "%s", ask_kind_name((enum ask_kind)q->kind));
    else
        return;
    say(w, text);
}

static inline struct answer answer_for(struct world *w)
{
    const struct ask *q = &w->step.ask;
    struct answer a;

    memset(&a, 0, sizeof a);
    a.id = q->id;
    a.outcome = q->kind == ASK_HOOK ? w->hook_outcome : w->outcomes[q->kind];
    a.target = w->target;
    a.primary = w->primary;
    a.canary = w->canary;
    a.value = w->value;
    a.promoted = w->promoted;
    a.ready_pods = (uint8_t)w->ready_pods[q->kind == ASK_CANARY_READY];
    if (q->kind == ASK_ROUTES_SET && a.outcome == OUTCOME_OK) {
        w->primary = q->primary;
        w->canary = q->canary;
    }
    return a;
}

static inline void tick_kind(struct world *w, enum tick_kind kind)
{
    w->log[0] = '\0';
    w->now += 60000;
    engine_begin(&w->rollout, &w->spec, kind, w->now, &w->step);
    for (int asks = 0; asks < 200; asks++) {
        struct answer a;
        note_events(w);
        if (w->step.ask.kind == ASK_DONE)
            return;
        log_effect(w);
        a = answer_for(w);
        engine_answer(&w->rollout, &w->spec, &a, &w->step);
    }
    ck_abort_msg("the tick does not end");
}

static inline void tick(struct world *w)
{
    tick_kind(w, TICK_ANALYSIS);
}

static inline void ticks(struct world *w, int n)
{
    while (n-- > 0)
        tick(w);
}

static inline enum phase phase_of(const struct world *w)
{
    return (enum phase)w->rollout.stored.phase;
}

static struct world world;

static inline void setup(void)
{
    struct world *w = &world;
    struct analysis_spec *an = &w->spec.analysis;

    memset(w, 0, sizeof *w);
    w->spec.name = w->spec.target_name = "podinfo";
    w->spec.ns = "test";
    w->spec.target_kind_name = "Deployment";
    w->spec.provider = w->spec.metrics_provider = "istio";
    w->spec.deviations = PROFILE_DEFAULT;
    an->present = true;
    an->interval_ms = 60000;
    an->threshold = 2;
    an->step_weight = 20;
    an->max_weight = 60;
    w->metric.name = "request-success-rate";
    w->metric.has_range = w->metric.range.has_min = true;
    w->metric.range.min = 99;
    an->metrics = &w->metric;
    an->metric_count = 1;
    an->hooks = w->hooks;
    w->primary = 100;
    w->value = 100;
    w->target = 1;
    rollout_init(&w->rollout);
}

/* Installed, a new revision pushed, first step made. */
static inline void to_first_step(struct world *w)
{
    tick(w);
    ck_assert_int_eq(phase_of(w), PHASE_INITIALIZED);
    w->target = 2;
    ticks(w, 2);
    ck_assert_int_eq(phase_of(w), PHASE_PROGRESSING);
    ck_assert_int_eq(w->canary, 20);
}

#endif
