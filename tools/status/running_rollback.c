/*
 * Recognises a rollback that has begun. The operator writes phase Failed only after the old pods
 * are back and the new ones have drained, so until then mostly its Events show the rollback.
 */
#include <string.h>

#include "adapters/base/words.h"
#include "tools/status/outlook.h"

struct rollback {
    bool has_begun, is_aborted, has_moved_traffic;
    int64_t since_ms;
};

/*
 * Check whether the new pods get requests or jobs until they stop, because no route or selector can
 * keep work from them.
 */
static bool serves_until_stopped(const struct spec *spec)
{
    return spec->in_place || spec->is_worker;
}

/*
 * Look for a rollback in the Events, from the newest back to one that shows the release going on.
 */
static void read_events(const struct outlook *o, struct rollback *r)
{
    for (size_t i = o->events.count; i > 0; i--) {
        const struct canary_event *e = &o->events.items[i - 1];
        struct event_text text;
        bool is_end;

        if (e->at_ms < o->status.transition_ms)
            return;
        text = event_text_read(&o->canary.spec, e->message);
        /* The spam filter may drop EVENT_FAILED, but never the reason that follows it. */
        is_end = text.id == EVENT_FAILED || strcmp(e->reason, "Why") == 0;
        if (is_end || event_text_is_rollback(e->message)) {
            r->has_begun = true;
            r->has_moved_traffic |= is_end && !serves_until_stopped(&o->canary.spec);
            r->is_aborted |= text.id == EVENT_ABORTED;
            r->since_ms = e->at_ms;
        } else if (event_text_is_start(&text) || text.id == EVENT_RETRIED ||
                   event_text_weight(&o->canary.spec, &text) > 0) {
            return;
        }
    }
}

static const char *sentence_of(const struct outlook *o, const struct rollback *r)
{
    const char *stage = r->has_moved_traffic ? "the new pods are being stopped"
                                             : "the old version takes over once it has enough pods";
    const bool has_failed_check = o->holder.failed_check && o->holder.sentence && !r->is_aborted;

    if (o->holder.is_stuck && o->holder.sentence)
        return arena_printf(o->arena, "rolling back: %s", o->holder.sentence);
    if (has_failed_check)
        return arena_printf(o->arena, "rolling back: %s; %s", o->holder.sentence, stage);
    return arena_printf(o->arena, "rolling back%s: %s", r->is_aborted ? " after an abort" : "",
                        stage);
}

void running_rollback_find(struct outlook *o, int64_t now_ms)
{
    struct rollback r = {.has_begun = o->memory.rolling_back, .since_ms = o->status.transition_ms};
    bool is_late;

    if (o->status.phase != PHASE_PROGRESSING && o->status.phase != PHASE_WAITING_PROMOTION)
        return;
    read_events(o, &r);
    if (!r.has_begun)
        return;
    o->is_rolling_back = true;
    if (r.has_moved_traffic) {
        o->weight = 0;
        o->is_matched = false;
    }
    is_late = now_ms - r.since_ms > ROLLBACK_MS_MAX;
    o->holder = (struct holder){
        .kind = HOLDER_ROLLBACK,
        .sentence = sentence_of(o, &r),
        .since_ms = r.since_ms,
        .needs_person = is_late,
        .advice =
            is_late
                ? "the rollback is late; read the Canary's Events, and check that the operator runs"
                : NULL};
}
