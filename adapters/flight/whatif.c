/* What a changed spec would have done to the releases of a record. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "adapters/flight/code.h"
#include "adapters/flight/pod_words.h"
#include "adapters/flight/releases.h"

struct story {
    const struct replay_change *change;
    replay_on_line *on_line;
    void (*on_outcome)(void *ctx, const struct replay_outcome *outcome);
    void *ctx;
    struct arena *arena; /* of the changed specs, and of the texts of the outcome */
    char ns[256], name[256];
    struct replay_outcome outcome;
    const struct spec *was, *spec; /* the last recorded one, and what was made of it */
    const struct recorded_release *release;
    struct strbuf said; /* by the changed rollout in this tick: "phase\nmessage\0" each */
    char *reterr;
    size_t reterr_size;
    int rc;
};

/* ---- both stories, side by side ---- */

static void say(struct story *s, const struct step *step)
{
    struct strbuf notes = STRBUF_INIT;
    cJSON *list;

    if (step->note_count == 0)
        return;
    code_notes(&notes, s->spec, step);
    list = json_parse(strbuf_str(&notes), notes.len, NULL);
    for (const cJSON *n = list ? list->child : NULL; n; n = n->next) {
        const char *message = json_str(n, "message");

        if (message && json_str(n, "event")) {
            strbuf_adds(&s->said, json_str_or(n, "phase", ""));
            strbuf_addc(&s->said, '\n');
            strbuf_add(&s->said, message, strlen(message) + 1);
        }
    }
    json_free(list);
    strbuf_release(&notes);
}

static void tell_line(struct story *s, char side, int64_t at_ms, const char *line)
{
    size_t phase = strcspn(line, "\n");
    char name[64];

    if (s->rc != 0)
        return; /* the change makes no Canary */
    snprintf(name, sizeof(name), "%.*s", (int)phase, line);
    s->on_line(s->ctx, side, at_ms, name, line + phase + 1);
}

/* Print the lines with which both ticks begin, then the rest of the recorded and the changed. */
static void tell_tick(struct story *s, const struct release_tick *t, int64_t at_ms)
{
    const char *a = t && t->said ? t->said : "", *b = strbuf_str(&s->said),
               *b_end = b + s->said.len;

    while (*a && b < b_end && strcmp(a, b) == 0) {
        tell_line(s, ' ', at_ms, a);
        a += strlen(a) + 1;
        b += strlen(b) + 1;
    }
    for (; *a; a += strlen(a) + 1)
        tell_line(s, '-', at_ms, a);
    for (; b < b_end; b += strlen(b) + 1)
        tell_line(s, '+', at_ms, b);
    strbuf_clear(&s->said);
}

static void on_step(void *ctx, const struct release_tick *tick, ms_t at_ms,
                    const struct rollout *rollout, const struct step *step)
{
    struct story *s = ctx;

    (void)rollout;
    if (step)
        say(s, step);
    else
        tell_tick(s, tick, at_ms);
}

/* ---- the changed spec ---- */

void replay_take_policy(cJSON *canary, const cJSON *policy)
{
    cJSON *annotations = json_at(policy, "metadata", "annotations", NULL);

    (void)json_set(canary, "spec", json_copy(json_get(policy, "spec")));
    json_remove(json_get(canary, "metadata"), "annotations");
    if (annotations)
        (void)json_set(json_get(canary, "metadata"), "annotations", json_copy(annotations));
}

/* Unknown fields are typing errors of the user's, unless the recorded Canary has some itself. */
static bool has_unknown_fields(struct story *s, const struct recorded_spec *was)
{
    struct canary_options options = was->options;
    struct canary *unused = arena_alloc(s->arena, sizeof(*unused));
    struct diags diags;
    bool bad;

    options.lenient = false;
    diags_init(&diags, s->arena);
    bad = !unused || canary_read(s->arena, &diags, document_of_json(s->arena, "", was->canary),
                                 &options, unused) != 0;
    diags_release(&diags);
    return bad;
}

/* NULL, with the reason in the story, when the change makes no Canary. */
static const struct spec *make_spec(struct story *s, const struct recorded_spec *was)
{
    struct canary_options options = was->options;
    cJSON *canary = json_copy(was->canary);
    struct canary *out = arena_alloc(s->arena, sizeof(*out));
    const char *why =
        canary && out ? s->change->change(s->change->ctx, canary, s->arena) : "out of memory";
    struct diags diags;

    if (s->change->has_deviations)
        options.deviations = s->change->deviations;
    options.lenient = has_unknown_fields(s, was);
    diags_init(&diags, s->arena);
    if (!why &&
        canary_read(s->arena, &diags, document_of_json(s->arena, "", canary), &options, out) != 0)
        why = diags.count == 0 ? "cannot be read"
              : diags.items[0].path
                  ? arena_printf(s->arena, "%s: %s", diags.items[0].path, diags.items[0].what)
                  : diags.items[0].what;
    diags_release(&diags);
    json_free(canary);
    if (!why)
        return &out->spec;
    snprintf(s->reterr, s->reterr_size, "%s/%s: the changed Canary: %s", s->ns, s->name, why);
    s->rc = -EDOM;
    return NULL;
}

static const struct spec *changed_spec(void *ctx, const struct spec *recorded)
{
    struct story *s = ctx;
    const struct recorded_spec *was = release_spec(s->release, recorded);

    /* The changed spec is made once for each recorded one. A failure is not cached. */
    if (s->was != recorded) {
        s->spec = was ? make_spec(s, was) : NULL;
        s->was = s->spec ? recorded : NULL;
    }
    if (s->spec == NULL)
        s->spec = recorded; /* the error is told when the release has been played */
    return s->spec;
}

/* ---- release after release ---- */

static struct replay_end end_of(const struct status *status, int64_t at_ms)
{
    return (struct replay_end){(enum phase)status->phase, status->canary_weight,
                               status->failed_checks, at_ms,
                               status->stage == RELEASE_PROMOTION_LATE};
}

static const char *pod_share_of(const struct story *s, const struct recorded_release *r,
                                int32_t weight)
{
    struct spec spec;

    if (s->spec == NULL)
        return NULL;
    spec = *s->spec;
    spec.pods = r->pods;
    return pod_words(s->arena, &spec, weight);
}

static void count(struct story *s, const struct recorded_release *r, const struct played *p)
{
    const bool is_known = p->ending != ENDING_UNKNOWN && p->ending != ENDING_NOT_COMPARABLE;
    struct replay_outcome *o = &s->outcome;
    struct replay_release told = {.ns = s->ns,
                                  .name = s->name,
                                  .began_ms = r->began_ms,
                                  .group = s->spec ? s->spec->group : NULL,
                                  .was = r->ending,
                                  .would = p->ending,
                                  .is_flipped = is_known && p->ending != r->ending,
                                  .recorded = end_of(&r->end, r->at_ms),
                                  .changed = end_of(&p->status, p->at_ms)};

    if (p->ending == ENDING_UNKNOWN) {
        const char *what = ask_kind_name(p->unknown);

        told.undecided = *p->unknown_name ? arena_printf(s->arena, "%s %s", what, p->unknown_name)
                                          : arena_strdup(s->arena, what);
        told.pod_share = pod_share_of(s, r, p->status.canary_weight);
        if (o->undecided == NULL)
            o->undecided = told.undecided;
    }
    if (p->ending == ENDING_NOT_COMPARABLE)
        told.not_comparable = release_why_not_comparable(r->ticks, s->arena);
    o->recorded = told.recorded;
    o->changed = told.changed;
    o->ticks += r->ticks->tick_count;
    o->as_recorded += p->as_recorded;
    o->carried += p->carried;
    o->taken_for_done += p->taken_for_done;
    o->oldest_ms = p->oldest_ms > o->oldest_ms ? p->oldest_ms : o->oldest_ms;
    if (!r->is_release)
        return;
    o->releases++;
    o->unknown += p->ending == ENDING_UNKNOWN;
    o->not_comparable += p->ending == ENDING_NOT_COMPARABLE;
    o->flipped += told.is_flipped;
    if (s->change->on_release)
        s->change->on_release(s->ctx, &told);
}

/* Report the outcome of a Canary when the next one begins or the record ends. */
static void close_canary(struct story *s)
{
    if (s->outcome.ticks > 0 && s->on_outcome)
        s->on_outcome(s->ctx, &s->outcome);
    memset(&s->outcome, 0, sizeof(s->outcome));
    s->was = NULL;
}

/* Replay a release with the change, if it is comparable. Returns 0 or -ENOMEM. */
static int play_changed(struct story *s, const struct recorded_release *r, struct played *ret)
{
    const struct play how = {.spec = changed_spec,
                             .on_step = s->on_line ? on_step : NULL,
                             .ctx = s,
                             .assume_last = s->change->assume_last,
                             .go_on = ending_is_verdict(r->ending)};
    const int is_comparable = release_is_comparable(r->ticks);

    if (is_comparable != 0)
        return is_comparable < 0 ? is_comparable : release_play(r->ticks, &how, ret);
    (void)changed_spec(s, r->ticks->ticks[0].spec); /* a wrong change is still an error */
    *ret = (struct played){.ending = ENDING_NOT_COMPARABLE, .status = r->end, .at_ms = r->at_ms};
    return 0;
}

static bool play(void *ctx, const struct recorded_release *r)
{
    struct story *s = ctx;
    struct played played;

    if (strcmp(s->ns, r->ns) != 0 || strcmp(s->name, r->name) != 0) {
        close_canary(s);
        snprintf(s->ns, sizeof(s->ns), "%s", r->ns);
        snprintf(s->name, sizeof(s->name), "%s", r->name);
    }
    s->outcome.ns = s->ns;
    s->outcome.name = s->name;
    s->release = r;
    if (play_changed(s, r, &played) != 0) {
        snprintf(s->reterr, s->reterr_size, "out of memory");
        s->rc = -ENOMEM;
    }
    if (s->rc == 0)
        count(s, r, &played);
    return s->rc == 0;
}

int replay_whatif(struct sqlite3 *db, const struct replay_choice *choice,
                  const struct replay_change *change, replay_on_line *on_line,
                  void (*on_outcome)(void *ctx, const struct replay_outcome *outcome), void *ctx,
                  char *reterr, size_t reterr_size)
{
    struct story s = {.change = change,
                      .on_line = on_line,
                      .on_outcome = on_outcome,
                      .ctx = ctx,
                      .arena = arena_new(0),
                      .reterr = reterr,
                      .reterr_size = reterr_size};
    struct replay_choice whole = *choice;
    int rc;

    whole.every_tick = true; /* a stricter bound may fail any check of a wait */
    rc = s.arena ? releases_read(db, &whole, play, &s, reterr, reterr_size) : -ENOMEM;
    if (rc == 0)
        rc = s.rc;
    if (rc == 0)
        close_canary(&s);
    strbuf_release(&s.said);
    arena_free(s.arena);
    return rc;
}
