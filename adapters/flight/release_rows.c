#include "adapters/flight/release_rows.h"

#include <string.h>

#include "adapters/base/time.h"
#include "adapters/flight/code.h"
#include "adapters/flight/pod_words.h"

struct reader {
    const struct recorded_release *release;
    const struct sink *sink;
    struct recording record;
    struct recorded_tick tick;
    uint32_t tick_count;
    struct spec spec;         /* of the tick, with the pods that its shares were taken of */
    struct pod_total pods;    /* as last recorded */
    struct routes_row routes; /* as last read or written */
    struct routes_row drawn;  /* in the last row */
    int32_t drawn_pods;
    uint8_t phase;
    bool has_stepped; /* the new version has had a weight */
    bool has_checked; /* in this tick */
};

static ms_t whole_seconds(ms_t ms)
{
    return ms / 1000 * 1000;
}

static void put(const struct reader *r, struct row row)
{
    row.rollout = 1;
    row.tick = r->tick_count;
    row.at_ms = whole_seconds(r->tick.at_ms);
    row.spec = &r->spec;
    r->sink->put(r->sink->self, &row);
}

static void put_text(const struct reader *r, enum row_kind kind, const char *text)
{
    put(r, (struct row){.kind = (uint8_t)kind,
                        .text = text,
                        .text_len = text ? (uint32_t)strlen(text) : 0});
}

static void put_answered(const struct reader *r, struct row row, const struct answer *answer)
{
    if (answer->outcome != OUTCOME_OK) {
        row.text = answer->text;
        row.text_len = answer->text_len;
    }
    put(r, row);
}

/* ---- the beginning and the end ---- */

/*
 * Extract "app:2" from the change "app:1 → app:2". Returns NULL unless exactly one image changed.
 */
static const char *new_image(struct arena *arena, const char *change)
{
    static const char arrow[] = " → ";
    const char *at = change ? strstr(change, arrow) : NULL;

    if (at == NULL)
        return NULL;
    at += strlen(arrow);
    return strstr(at, arrow) ? NULL : arena_strndup(arena, at, strcspn(at, ","));
}

static void put_beginning(const struct reader *r)
{
    const char *change = r->release->change;

    put_text(r, ROW_CANARY, NULL);
    if (!r->release->is_whole)
        put_text(r, ROW_WORLD, "the record begins here");
    if (change)
        put_text(r, ROW_WORLD, change);
    put_text(r, ROW_ROLLOUT, new_image(r->record.arena, change));
}

static void put_end(const struct reader *r)
{
    static const uint8_t results[ENDING_REPLACED + 1] = {[ENDING_PROMOTED] = ROLLOUT_SUCCEEDED,
                                                         [ENDING_ROLLED_BACK] = ROLLOUT_FAILED,
                                                         [ENDING_CANCELLED] = ROLLOUT_CANCELLED,
                                                         [ENDING_REPLACED] = ROLLOUT_SUPERSEDED};
    const enum ending ending = r->release->ending;

    if (ending >= ENDING_PROMOTED && ending <= ENDING_REPLACED)
        put(r, (struct row){.kind = ROW_ROLLOUT_END, .u.rollout_end.result = results[ending]});
}

/* ---- phases and shares ---- */

static void follow_phase(struct reader *r, const struct status *status)
{
    if (status->phase != r->phase)
        put(r, (struct row){.kind = ROW_STATUS, .u.status.after = *status});
    r->phase = status->phase;
}

/*
 * Return the weight to show for the new version. In in-place mode, or for a workload without a
 * Service, the first step's pods already serve before any weight is written.
 */
static int16_t weight_with_users(const struct reader *r, const struct rollout *now)
{
    const unsigned wait = now->release.waiting.what, phase = now->stored.phase;
    const bool is_late = phase == PHASE_FAILED && now->stored.stage == RELEASE_PROMOTION_LATE;

    if (r->spec.in_place && (phase == PHASE_PROMOTING || is_late))
        return r->drawn.canary; /* the record does not count the pods that Kubernetes replaces */
    if (r->spec.in_place && phase_is_at_rest(phase))
        return 0;
    if (r->has_stepped || phase != PHASE_PROGRESSING || wait == FOR_WINDOW ||
        wait == FOR_OLD_ERRORS || wait == FOR_SPEC)
        return r->routes.canary;
    return (int16_t)working_weight(&r->spec, phase, r->routes.canary);
}

static void follow_share(struct reader *r, const struct rollout *now)
{
    const int16_t weight = weight_with_users(r, now);

    if (weight == r->drawn.canary && r->routes.mirror == r->drawn.mirror &&
        r->pods.replicas == r->drawn_pods)
        return;
    r->drawn = (struct routes_row){.primary = (int16_t)(WEIGHT_TOTAL - weight),
                                   .canary = weight,
                                   .mirror = r->routes.mirror,
                                   .stands = true};
    r->drawn_pods = r->pods.replicas;
    put(r, (struct row){.kind = ROW_ROUTES, .u.routes = r->drawn});
}

static void hear_routes(struct reader *r, int32_t weight, bool mirror)
{
    if (!spec_has_routes(&r->spec))
        return; /* the answer only tells the engine how far the release is */
    r->routes = (struct routes_row){.canary = (int16_t)weight, .mirror = mirror};
    r->has_stepped = r->has_stepped || weight > 0;
}

/* ---- what was asked ---- */

static struct row check_row(const struct reader *r, const struct ask *ask,
                            const struct answer *answer, const struct step *after)
{
    struct row row = {.kind = ROW_CHECK, .u.check = check_row_of(&r->spec, ask, answer, after)};

    row.u.check.canary_weight = r->drawn.canary;
    return row;
}

static bool asks_metric(const struct reader *r, const struct ask *ask)
{
    return ask->kind == ASK_METRIC && ask->index < r->spec.analysis.metric_count;
}

/*
 * Emit the row for a webhook's or a metric's answer. If `ask` read or set the routes, remember
 * their weight and mirroring instead. `after` is the engine's reply to the answer.
 */
static void hear_answer(struct reader *r, const struct ask *ask, const struct answer *answer,
                        const struct step *after)
{
    const bool is_ok = answer->outcome == OUTCOME_OK;

    if (answer->outcome == OUTCOME_GIVEN_UP)
        return;
    if (ask->kind == ASK_ROUTES_GET && is_ok) {
        hear_routes(r, answer->canary, answer->mirrored);
    } else if (ask->kind == ASK_ROUTES_SET && is_ok) {
        hear_routes(r, ask->canary, ask->flag);
    } else if (ask->kind == ASK_HOOK) {
        const struct hook_row hook = {
            .index = ask->index, .phase = ask->phase, .outcome = answer->outcome};

        put_answered(r, (struct row){.kind = ROW_HOOK, .u.hook = hook}, answer);
    } else if (asks_metric(r, ask) && r->phase != PHASE_FAILED) { /* else it is only probed */
        put_answered(r, check_row(r, ask, answer, after), answer);
        r->has_checked = true;
    }
}

static void put_notes(const struct reader *r, const struct step *step)
{
    for (const struct note *n = step->notes; n < step->notes + step->note_count; n++) {
        if (n->kind == NOTE_EVENT || alert_is_sent(&r->spec, n))
            put(r, (struct row){.kind = n->kind == NOTE_EVENT ? ROW_EVENT : ROW_ALERT,
                                .u.note = *n});
    }
}

/*
 * Decode the current tick's requests, answers, Events and alerts, and emit their rows. Returns
 * NULL, or why decoding failed. The Events and alerts that an answer causes are stored with the
 * next request.
 */
static const char *read_steps(struct reader *r)
{
    struct arena *arena = r->record.arena;
    const char *why = NULL;

    for (size_t i = 0; !why && i < r->tick.step_count; i++) {
        const struct recorded_step *before = i > 0 ? &r->tick.steps[i - 1] : NULL;
        struct answer answer;
        struct step step;
        struct ask ask;

        why = decode_messages(arena, r->tick.steps[i].notes, &step);
        if (!why && before && before->answer) {
            why = decode_ask(arena, before->ask, &ask);
            why = why ? why : decode_answer(arena, before->answer, &answer);
            if (!why)
                hear_answer(r, &ask, &answer, &step);
        }
        if (!why)
            put_notes(r, &step);
    }
    return why;
}

/* ---- what was recorded beside the tick ---- */

static void read_pods(struct reader *r)
{
    struct recorded_aside aside;

    recording_find_asides(&r->record, &r->tick);
    while (recording_next_aside(&r->record, &aside)) {
        cJSON *change = strcmp(aside.ask, CHANGE_ASK) == 0
                            ? json_parse(aside.answer, strlen(aside.answer), NULL)
                            : NULL;

        if (json_get(change, "pods"))
            r->pods = pod_total_of_record(change);
        json_free(change);
    }
    r->spec.pods = r->pods;
}

/*
 * Emit rows for the tick's extra metrics. A check ends at its first failure, and the operator
 * queries the other metrics only for information.
 */
static void put_extra_checks(struct reader *r)
{
    const struct step no_notes = {0};
    struct recorded_aside aside;
    struct answer answer;
    struct ask ask;

    recording_find_asides(&r->record, &r->tick);
    while (recording_next_aside(&r->record, &aside)) {
        if (decode_ask(r->record.arena, aside.ask, &ask) || !asks_metric(r, &ask) ||
            decode_answer(r->record.arena, aside.answer, &answer) || answer.outcome != OUTCOME_OK)
            continue;
        struct row row = check_row(r, &ask, &answer, &no_notes);
        struct check_row *c = &row.u.check;
        const bool is_low = c->has_min && c->value < c->min;

        c->has_bound = is_low || (c->has_max && c->value > c->max);
        c->bound = is_low ? c->min : c->max;
        c->verdict = c->has_bound ? VERDICT_FAIL : VERDICT_PASS;
        put(r, row);
    }
}

/* ---- ticks ---- */

static int read_tick(struct reader *r)
{
    const struct recorded_tick *t = &r->tick;
    const struct recorded_spec *spec;
    struct rollout before, after;
    const char *why = decode_rollout(r->record.arena, t->before, &before);
    const int rc = recording_spec(&r->record, t, &spec);

    why = why ? why : decode_rollout(r->record.arena, t->after ? t->after : t->before, &after);
    if (rc != 0 || why)
        return rc != 0 ? rc : recording_bad(&r->record, t->tick, -1, "state", why);
    r->spec = spec->decoded->spec;
    r->has_checked = false;
    read_pods(r);
    if (r->tick_count++ == 0) {
        put_beginning(r);
        hear_routes(r, before.stored.canary_weight, false);
    }
    if (r->tick_count > 1 || !r->release->is_whole) { /* ticks may be missing before this one */
        follow_phase(r, &before.stored);
        follow_share(r, &before);
    }
    why = read_steps(r);
    if (why)
        return recording_bad(&r->record, t->tick, -1, "steps", why);
    if (r->has_checked)
        put_extra_checks(r);
    follow_phase(r, &after.stored);
    follow_share(r, &after);
    return 0;
}

int release_rows(const struct recorded_release *release, const struct sink *sink, char *reterr,
                 size_t reterr_size)
{
    const struct replay_choice choice = {
        .ns = release->ns, .name = release->name, .first_tick = release->first_tick};
    struct reader r = {.release = release, .sink = sink, .pods = release->pods, .drawn_pods = -1};
    int rc = recording_open(&r.record, release->record->db, &choice, reterr, reterr_size);

    while (rc == 0 && r.tick.tick < release->last_tick) {
        const int more = recording_next(&r.record, &r.tick);

        rc = more > 0 ? read_tick(&r) : more;
        if (more == 0)
            break;
    }
    if (rc == 0 && r.tick_count > 0)
        put_end(&r);
    recording_close(&r.record);
    return rc;
}

static const char *profile_of(const struct recorded_release *release, struct arena *arena)
{
    static const char sql[] =
        "SELECT profile FROM processes JOIN ticks USING (process) WHERE tick = ?1";
    const unsigned char *profile = NULL;
    sqlite3_stmt *s = NULL;
    const char *copy;

    if (sqlite3_prepare_v2(release->record->db, sql, -1, &s, NULL) == SQLITE_OK &&
        sqlite3_bind_int64(s, 1, release->last_tick) == SQLITE_OK && sqlite3_step(s) == SQLITE_ROW)
        profile = sqlite3_column_text(s, 0);
    copy = profile ? arena_strdup(arena, (const char *)profile) : NULL;
    sqlite3_finalize(s);
    return copy;
}

struct run_info release_run_info(const struct recorded_release *release, struct arena *arena)
{
    char began[KUBE_TIME_MAX];

    kube_time_format(began, release->began_ms);
    return (struct run_info){
        .name = arena_strdup(arena, release->name),
        .title = arena_printf(arena, "The release of %.10s at %.8s UTC", began, began + 11),
        .profile = profile_of(release, arena),
        .epoch_ms = whole_seconds(release->began_ms),
        .end_ms = whole_seconds(release->at_ms)};
}
