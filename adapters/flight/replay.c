#include "adapters/flight/replay.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/flight/code.h"
#include "adapters/flight/gaps.h"
#include "adapters/flight/ticks.h"

/* One tick being decided again. */
struct again {
    struct recording *record;
    const struct recorded_tick *t;
    const struct spec *spec;
    struct rollout rollout;
    struct step step;
    struct replay_tick *told;
    /* Another version keeps another state, so only its requests and messages are compared. */
    bool is_own_version;
};

/*
 * One character of JSON text, or one escape; returns its length. What stands for bytes that are no
 * UTF-8 is written as an escape when they are met, and as itself when it is read again.
 */
static size_t next_character(const char *s, bool *ret_stands_in)
{
    static const char escape[] = "\\ufffd", itself[] = "\xef\xbf\xbd";

    *ret_stands_in = true;
    if (strncmp(s, escape, strlen(escape)) == 0)
        return strlen(escape);
    if (strncmp(s, itself, strlen(itself)) == 0)
        return strlen(itself);
    *ret_stands_in = false;
    return *s == '\\' && s[1] ? 2 : 1;
}

static bool same_text(const char *a, const char *b)
{
    while (*a && *b) {
        bool a_stands_in, b_stands_in;
        size_t a_len = next_character(a, &a_stands_in), b_len = next_character(b, &b_stands_in);

        if (a_stands_in != b_stands_in ||
            (!a_stands_in && (a_len != b_len || memcmp(a, b, a_len) != 0)))
            return false;
        a += a_len;
        b += b_len;
    }
    return *a == *b;
}

/* The first difference of a tick is kept. */
static bool same(struct again *a, int64_t step, const char *what, const char *recorded,
                 const char *decided)
{
    struct replay_tick *told = a->told;

    if (strcmp(recorded, decided) == 0 || same_text(recorded, decided))
        return true;
    told->difference = what;
    told->step = step;
    told->recorded = recorded;
    told->decided = arena_strdup(a->record->arena, decided);
    return false;
}

/* What the engine says and asks now, against step `n` of the record. */
static bool same_step(struct again *a, size_t n)
{
    struct strbuf notes = STRBUF_INIT, ask = STRBUF_INIT;
    bool ok = false;

    code_notes(&notes, a->spec, &a->step);
    code_ask(&ask, &a->step.ask);
    if (n >= a->t->step_count)
        (void)same(a, (int64_t)n, "ask", "(the record ends)", strbuf_str(&ask));
    else
        ok = same(a, (int64_t)n, "notes", a->t->steps[n].notes, strbuf_str(&notes)) &&
             same(a, (int64_t)n, "ask", a->t->steps[n].ask, strbuf_str(&ask));
    strbuf_release(&notes);
    strbuf_release(&ask);
    return ok;
}

static int read_before(struct again *a)
{
    struct recording *r = a->record;
    struct strbuf again = STRBUF_INIT;
    const char *why = decode_rollout(r->arena, a->t->before, &a->rollout);
    int rc = 0;

    if (why)
        return recording_bad(r, a->t->tick, -1, "before", why);
    code_rollout(&again, &a->rollout);
    if (a->is_own_version && strcmp(strbuf_str(&again), a->t->before) != 0)
        rc = recording_bad(r, a->t->tick, -1, "before", "is not as this program writes it");
    strbuf_release(&again);
    return rc;
}

static void compare_end(struct again *a)
{
    struct strbuf after = STRBUF_INIT;

    code_rollout(&after, &a->rollout);
    (void)same(a, (int64_t)a->t->step_count - 1, "state after the tick", a->t->after,
               strbuf_str(&after));
    strbuf_release(&after);
}

/* 0, or -EINVAL when a row cannot be read. A difference is told, and ends the tick. */
static int decide_again(struct again *a)
{
    const struct recorded_tick *t = a->t;
    int rc = read_before(a);

    if (rc != 0)
        return rc;
    engine_begin(&a->rollout, a->spec, t->kind, t->at_ms, &a->step);
    for (size_t n = 0;; n++) {
        struct answer answer;
        const char *why;

        if (!same_step(a, n))
            return 0;
        if (t->steps[n].answer == NULL) {
            if (t->after && a->is_own_version)
                compare_end(a);
            return n + 1 == t->step_count
                       ? 0
                       : recording_bad(a->record, t->tick, (int64_t)n, "answer", "is missing");
        }
        why = decode_answer(a->record->arena, t->steps[n].answer, &answer);
        if (why)
            return recording_bad(a->record, t->tick, (int64_t)n, "answer", why);
        if (a->step.ask.kind == ASK_DONE || a->step.ask.kind == ASK_NONE)
            return recording_bad(a->record, t->tick, (int64_t)n, "answer",
                                 "answers what nobody asked");
        engine_answer(&a->rollout, a->spec, &answer, &a->step);
    }
}

static int tell_notes(struct recording *r, const struct recorded_tick *t, struct replay_tick *told)
{
    const char **notes = arena_alloc(r->arena, (t->step_count + 1) * sizeof(*notes));

    if (notes == NULL)
        return -ENOMEM;
    for (size_t i = 0; i < t->step_count; i++)
        notes[i] = t->steps[i].notes;
    told->notes = notes;
    told->note_count = t->step_count;
    return 0;
}

/* Does this tick begin where the one before it ended? */
static void look_for_gap(struct recording *r, const struct recorded_tick *t, struct gaps *gaps,
                         struct replay_tick *told)
{
    struct rollout *both = arena_alloc(r->arena, 2 * sizeof(*both));

    if (both == NULL || decode_rollout(r->arena, t->before, &both[0]) != NULL ||
        (t->after && decode_rollout(r->arena, t->after, &both[1]) != NULL))
        return; /* told as a damaged row */
    told->gap = gaps_look(gaps, &(struct gaps_tick){.ns = t->ns,
                                                    .name = t->name,
                                                    .process = t->process,
                                                    .before = &both[0].stored,
                                                    .after = t->after ? &both[1].stored : NULL});
}

static int replay_tick(struct recording *r, const struct recorded_tick *t, struct gaps *gaps,
                       replay_on_tick *on_tick, void *ctx, bool *ret_go_on)
{
    const struct recorded_spec *spec;
    struct replay_tick told = {.tick = t->tick,
                               .ns = t->ns,
                               .name = t->name,
                               .at_ms = t->at_ms,
                               .phase = t->phase,
                               .cut_short = t->after == NULL};
    struct again *a = arena_alloc(r->arena, sizeof(*a));
    int rc = recording_spec(r, t, &spec);

    if (rc != 0)
        return rc;
    if (a == NULL || tell_notes(r, t, &told) != 0)
        return recording_bad(r, t->tick, -1, "row", "is too large");
    a->record = r;
    a->t = t;
    told.other_version = spec->other_version;
    a->is_own_version = spec->other_version == nullptr;
    a->spec = &spec->decoded->spec;
    a->told = &told;
    look_for_gap(r, t, gaps, &told);
    rc = decide_again(a);
    if (rc == 0)
        *ret_go_on = on_tick(ctx, &told);
    return rc;
}

int replay_verify(struct sqlite3 *db, const struct replay_choice *choice, replay_on_tick *on_tick,
                  void *ctx, char *reterr, size_t reterr_size)
{
    struct recording record;
    struct recorded_tick t;
    struct gaps gaps = {0};
    bool go_on = true;
    int rc = recording_open(&record, db, choice, reterr, reterr_size);

    while (rc == 0 && go_on) {
        int more = recording_next(&record, &t);

        if (more <= 0) {
            rc = more;
            break;
        }
        rc = replay_tick(&record, &t, &gaps, on_tick, ctx, &go_on);
    }
    gaps_release(&gaps);
    recording_close(&record);
    return rc;
}
