#include "tools/status/outlook.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/advice.h"
#include "adapters/base/release_record.h"
#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/flight/pod_words.h"
#include "adapters/kube/events.h"
#include "adapters/manifest/group.h"
#include "adapters/manifest/salvage.h"
#include "adapters/operator/stored.h"
#include "engine/hurry.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "sim/run.h"
#include "tools/status/hide.h"

#define ARENA_BYTES (16u << 20)

#define LATE_MS 3000          /* a tick that is due may still ask its metrics and hooks */
#define TICKS_MAX 1000        /* foreseen of a rollout */
#define CHECKS_AHEAD 30000    /* in those ticks */
#define ALL_CHECKS_MAX 200000 /* of a release that is played: each is a row in memory */

bool phase_moves(enum phase phase)
{
    return phase == PHASE_WAITING || phase == PHASE_PROGRESSING ||
           phase == PHASE_WAITING_PROMOTION || phase == PHASE_PROMOTING ||
           phase == PHASE_FINALISING;
}

bool spec_is_playable(const struct spec *spec)
{
    const struct analysis_spec *a = &spec->analysis;
    int64_t iterations = a->iterations > FORECAST_TICKS_MAX ? FORECAST_TICKS_MAX : a->iterations;

    return a->metric_count <= CHECKS_MAX && a->hook_count <= CHECKS_MAX &&
           (iterations + pace_long_checks(spec)) * (a->metric_count + a->hook_count) <=
               ALL_CHECKS_MAX;
}

/* ---- what comes next ---- */

/*
 * Return the time of the first tick after the release window opens, or 0 if no window comes. Ticks
 * keep their interval while a release waits.
 */
static int64_t first_tick_in_window(const struct outlook *o)
{
    int64_t interval = o->canary.spec.analysis.interval_ms, last = o->status.transition_ms;
    int64_t opens = o->holder.until_ms;

    return opens == 0 ? 0 : last + (opens - last + interval - 1) / interval * interval;
}

/*
 * Estimate the time of the next tick, or return 0 if it is not known. Ticks come an interval apart,
 * counted from the last status or Event. A blocked release does not report every tick, so there a
 * tick counts as done after LATE_MS. If nothing blocks the release, the tick stays overdue.
 */
static int64_t next_tick(const struct outlook *o, int64_t now_ms)
{
    int64_t interval = o->canary.spec.analysis.interval_ms, last = o->status.transition_ms, passed;
    const struct canary_event *told = outlook_last_told(o);

    if (o->holder.kind == HOLDER_GROUP || o->holder.kind == HOLDER_TURN)
        return 0; /* that depends on other rollouts */
    if (o->holder.kind == HOLDER_WINDOW)
        return first_tick_in_window(o);
    if (told && told->at_ms > last)
        last = told->at_ms;
    if (o->waiting.since_ms > last)
        last = o->waiting.since_ms;
    if (last > now_ms || interval <= 0)
        return last;
    passed = o->holder.kind == HOLDER_NONE ? 0 : now_ms - last - LATE_MS;
    return last + (passed > 0 ? passed / interval + 1 : 1) * interval;
}

/*
 * Check in the Events whether traffic was switched to the new version before its promotion. A
 * person may have promoted it before the switch.
 */
static bool was_switched(const struct outlook *o)
{
    for (size_t i = o->events.count; i > 0; i--) {
        struct event_text r = event_text_read(&o->canary.spec, o->events.items[i - 1].message);

        if (event_text_is_start(&r) || event_text_weight(&o->canary.spec, &r) >= 0)
            return event_text_weight(&o->canary.spec, &r) > 0;
    }
    return !o->canary.spec.skip_analysis;
}

/*
 * Check whether the new version gets all the traffic that its strategy gives it. For A/B and
 * blue/green, the weight in the status does not show that.
 */
static bool has_switched(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    enum strategy strategy = spec_strategy(spec);
    enum phase phase = o->status.phase;
    int32_t begun = strategy == STRATEGY_AB ? 0 : spec->analysis.iterations;

    if (!spec_has_routes(spec))
        return false;
    if (o->memory.primary_lost)
        return true;
    if (strategy != STRATEGY_AB && strategy != STRATEGY_BLUE_GREEN)
        return false;
    return (phase == PHASE_PROGRESSING && o->status.iterations > begun) ||
           (phase == PHASE_WAITING_PROMOTION && strategy == STRATEGY_AB) ||
           (phase == PHASE_PROMOTING && was_switched(o));
}

static void read_weight(struct outlook *o)
{
    bool switched = o->status.canary_weight == 0 && has_switched(o);

    o->weight = switched ? WEIGHT_TOTAL : o->status.canary_weight;
    o->is_matched =
        switched && o->memory.primary_lost == 0 && spec_strategy(&o->canary.spec) == STRATEGY_AB;
}

bool outlook_follows_group(const struct outlook *o)
{
    return o->group && o->status.phase == PHASE_FAILED &&
           (o->memory.taken_back || o->waiting.what == FOR_GROUP);
}

bool outlook_promotes(const struct outlook *o)
{
    return o->status.phase == PHASE_PROMOTING || o->status.stage == RELEASE_PROMOTION_LATE;
}

int32_t outlook_working_weight(const struct outlook *o)
{
    const unsigned wait = o->waiting.what;

    if (outlook_promotes(o))
        return working_weight(&o->canary.spec, PHASE_PROMOTING, o->weight);
    if (wait == FOR_WINDOW || wait == FOR_OLD_ERRORS || wait == FOR_SPEC)
        return o->weight; /* these stop the pods that run before the first step */
    return working_weight(&o->canary.spec, o->status.phase, o->weight);
}

/*
 * Read the Canary's promoted versions into `ret`, for simulating the rest of the release. The
 * simulation has its own clock and revisions. So reduce each time to whether the version is recent
 * enough to return to without analysis, and each config revision to 0 if it is current, or else 1.
 */
static void recall_versions(const struct outlook *o, int64_t now_ms, struct promoted_version *ret)
{
    const int64_t earliest_ms = now_ms - o->canary.spec.quick_revert_ms;
    cJSON *state = state_parse(o->object);

    versions_read(state, ret);
    json_free(state);
    for (int i = 0; i < VERSIONS_MAX; i++) {
        ret[i].configs = ret[i].configs != o->status.configs;
        if (ret[i].replaced_ms > TAKEN_BACK_MS)
            ret[i].replaced_ms = ret[i].replaced_ms >= earliest_ms ? MS_NEVER : INT64_MIN;
    }
}

bool outlook_reverts_quickly(const struct outlook *o, revision_t target, int64_t now_ms)
{
    struct rollout r = {.stored = o->status, .release.memory = o->memory, .now_ms = now_ms};
    bool ran_lately = false;
    cJSON *state;

    /* In phase Waiting, the status still names the previous release. */
    if (target == 0 && (!phase_moves(o->status.phase) || o->status.phase == PHASE_WAITING))
        return false;
    state = state_parse(o->object);
    versions_read(state, r.release.versions);
    json_free(state);
    if (target == 0)
        return urgency_of(&r, &o->canary.spec, nullptr) == URGENCY_QUICK_REVERT;
    for (int i = 0; i < VERSIONS_MAX && !ran_lately; i++) /* few users may read the configs */
        ran_lately = rollout_ran_lately(&r, &o->canary.spec, target, r.release.versions[i].configs);
    return ran_lately;
}

static int foresee(struct outlook *o, int64_t now_ms)
{
    const uint32_t checks =
        o->canary.spec.analysis.metric_count + o->canary.spec.analysis.hook_count;
    struct standing now = {.status = o->status,
                           .memory = o->memory,
                           .canary_weight = o->weight,
                           .ticks_max = checks * TICKS_MAX > CHECKS_AHEAD ? CHECKS_AHEAD / checks
                                                                          : TICKS_MAX};

    now.memory.paused = false;
    now.mirrored =
        now.canary_weight == 0 &&
        (o->memory.mirror_tried || (o->canary.spec.analysis.mirror && o->status.iterations > 0));
    recall_versions(o, now_ms, now.versions);
    now.status.configs = 0;
    now.status.transition_ms = SIM_EPOCH_MS;
    now.status.condition_update_ms = now.status.condition_transition_ms = SIM_EPOCH_MS;
    /* A gate holds a revision that is not stored yet; else the primary has another one. */
    now.target = now.status.applied;
    if (o->status.phase == PHASE_WAITING && !o->memory.retrying && !o->memory.unapproved)
        now.target = ~now.status.applied;
    else if (now.status.promoted == 0 || now.status.promoted == now.status.applied)
        now.status.promoted = ~now.status.applied;
    return forecast_continue(&o->forecast, &o->canary.spec, &now);
}

/*
 * Check whether the release is a revert that skips the analysis and waits only for its pods. Its
 * next tick comes when they are ready, so that time cannot be predicted.
 */
static bool waits_only_for_pods(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;

    return deviates(spec, QUICK_WAY_BACK) && !spec->skip_analysis && !spec->in_place &&
           o->status.stage == RELEASE_STARTING && o->forecast.tick_count > 0 &&
           o->forecast.ticks[0].phase_after == PHASE_PROMOTING;
}

/*
 * Does the release wait for requests or for late data? The forecast assumes that the next check
 * passes, so its times would move on with every check. The wait's own end stays.
 */
static bool waits_for_measurements(const struct outlook *o)
{
    const unsigned wait = o->waiting.what;

    return o->holder.kind == HOLDER_METRIC && o->holder.until_ms > 0 &&
           (wait == FOR_MORE_REQUESTS || wait == FOR_REQUESTS || wait == FOR_LATE_DATA);
}

bool outlook_only_checks(const struct outlook *o, size_t n)
{
    const struct forecast_tick *tick = &o->forecast.ticks[n];
    int32_t weight_before = n > 0 ? tick[-1].canary : o->weight;

    return tick->checks > 0 && tick->canary == weight_before &&
           tick->phase_after == tick->phase_before;
}

int64_t outlook_promotion_ms(const struct outlook *o)
{
    const struct forecast *f = &o->forecast;

    if (outlook_promotes(o) && o->holder.kind == HOLDER_PODS)
        return 0; /* the forecast has no pods, and their update is all that is left */
    for (size_t i = 0; o->next_ms > 0 && i < f->tick_count; i++)
        if (f->ticks[i].phase_after == PHASE_SUCCEEDED)
            return o->next_ms + f->ticks[i].at_ms;
    return 0;
}

int32_t outlook_checks_at_rollback(const struct outlook *o)
{
    if (o->status.phase == PHASE_FAILED && json_get(o->record, "failedChecks"))
        return (int32_t)least(json_int(o->record, "failedChecks", -1), INT32_MAX);
    for (size_t i = o->events.count; i > 0 && o->status.phase == PHASE_FAILED; i--) {
        const struct canary_event *e = &o->events.items[i - 1];
        const struct event_text r = event_text_read(&o->canary.spec, e->message);

        if (e->at_ms < o->began_ms || event_text_is_start(&r))
            break;
        if (r.id == EVENT_RB_THRESHOLD)
            return r.number;
    }
    return -1;
}

/* ---- the last check ---- */

/*
 * Return the metric values of the last check that left a message in the status, as the JSON text
 * that Events carry. Returns NULL if there are none.
 */
static const char *last_values(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    const struct last_check *c = &o->last_check;
    struct strbuf values = STRBUF_INIT;
    uint32_t points = c->point_count;
    const char *copy = NULL;

    while (points > 0 && c->points[points - 1].at_ms > c->at_ms + 1000)
        points--; /* later checks had nothing to say */
    for (uint32_t i = 0; points > 0 && i < a->metric_count; i++) {
        double value;

        if (last_check_value(c, a->metrics[i].name, points - 1, &value))
            event_add_value(&values, a->metrics[i].name, value);
    }
    if (values.len > 0)
        copy = arena_printf(o->arena, "%s}", strbuf_str(&values));
    strbuf_release(&values);
    return copy;
}

/*
 * Add the last check to o->events if it is missing there. The API server does not get all Events,
 * but the status always has the last one.
 */
static void hear_last_check(struct outlook *o)
{
    const struct last_check *c = &o->last_check;
    struct event_text text;

    if (!c->message)
        return;
    for (size_t i = o->events.count; i > 0; i--) {
        const struct canary_event *e = &o->events.items[i - 1];

        if (e->at_ms >= c->at_ms - TOGETHER_MS && strstr(e->message, c->message))
            return;
    }
    text = event_text_read(&o->canary.spec, c->message);
    canary_events_add(
        &o->events, o->arena,
        &(struct canary_event){
            .at_ms = c->at_ms,
            .first_ms = c->since_ms > 0 ? c->since_ms : c->at_ms,
            .count = 1,
            .warning = c->warning,
            .reason = text.id == EVENT_RAW && o->status.phase == PHASE_FAILED ? "Why" : "Synced",
            .message = c->message,
            .values = last_values(o),
            .version = ""});
}

static void hide_quotes(struct outlook *o)
{
    struct last_check *c = &o->last_check;

    for (size_t i = 0; i < o->events.count; i++) {
        struct canary_event *e = &o->events.items[i];

        if (strcmp(e->reason, "Command") != 0) /* a person's words, and the answer to them */
            e->message = hide_quote(o->arena, &o->canary.spec, e->message, e->own_bytes);
    }
    if (c->message)
        c->message = hide_quote(o->arena, &o->canary.spec, c->message, c->own_bytes);
}

/* Tell a viewer without a login where to read the error that blocks the release. */
static void point_to_hidden_part(struct outlook *o)
{
    struct holder *h = &o->holder;

    if (h->sentence && strstr(h->sentence, WITHHELD))
        h->advice = arena_printf(o->arena, "%s%s coalmine status to see the hidden part",
                                 h->advice ? h->advice : "", h->advice ? ". Run" : "run");
}

/* ---- the newest release ---- */

/*
 * Return when the newest release began. The release record and the last check in the status both
 * say so, but read the clock separately. So take the later time, after subtracting a second from
 * the record's.
 */
static int64_t release_began_ms(const struct outlook *o)
{
    const int64_t recorded_ms = json_time(o->record, "began") - 1000;

    return recorded_ms > o->last_check.began_ms ? recorded_ms : o->last_check.began_ms;
}

/* Check whether a person promoted the newest release. Without a record, only an Event says so. */
static bool is_promoted_by_person(const struct outlook *o)
{
    const enum phase phase = o->status.phase;

    if (o->cancelled ||
        !(outlook_promotes(o) || phase == PHASE_FINALISING || phase == PHASE_SUCCEEDED))
        return false;
    if (o->record)
        return json_bool(o->record, "byPerson", false);
    for (size_t i = o->events.count; i > 0 && o->began_ms > 0; i--) {
        const struct canary_event *e = &o->events.items[i - 1];

        if (e->at_ms >= o->began_ms && strcmp(e->reason, "Command") == 0 &&
            event_text_read(&o->canary.spec, e->message).id == EVENT_PROMOTED_NOW)
            return true;
    }
    return false;
}

/* ---- all of it ---- */

/*
 * Find the operator's default mesh provider for a Canary that names none, or return NULL. The
 * operator stores it in the Canary's state. Until then, a valid Canary with replica-based steps
 * implies "kubernetes".
 */
static const char *default_provider(const struct outlook *o)
{
    const cJSON *annotations = json_at(o->object, "metadata", "annotations", NULL);
    cJSON *state = state_parse(o->object);
    const char *noted = json_str(state, "provider");
    const char *provider = noted ? arena_strdup(o->arena, noted) : NULL;

    json_free(state);
    if (provider == NULL && json_get(annotations, "coalmine.dev/weight-by") && !o->is_invalid)
        return "kubernetes";
    return provider;
}

static int decode(struct outlook *o, const struct canary_options *options)
{
    struct canary_options lenient = *options;
    struct diags diags;
    bool unused;
    int rc;

    lenient.lenient = true;
    if (lenient.mesh_provider == NULL && !json_at(o->object, "spec", "provider", NULL))
        lenient.mesh_provider = default_provider(o);
    diags_init(&diags, o->arena);
    rc = canary_read(o->arena, &diags, document_of_json(o->arena, "", o->object), &lenient,
                     &o->canary);
    if (rc == -EINVAL) {
        o->invalid = canary_first_mistake(o->arena, &diags);
        rc = canary_salvage(o->arena, o->arena, &diags, o->object, &lenient, &o->canary, &unused);
    } else if (rc == 0) {
        o->invalid = canary_contradiction(o->arena, &o->canary);
    }
    if (canary_too_large(o->object))
        o->invalid = canary_too_large(o->object);
    diags_release(&diags);
    o->readable = rc == 0;
    return rc == -ENOMEM ? rc : 0;
}

static void find_open_gates(struct outlook *o, struct open_gates *gates)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    const cJSON *metadata = json_get(o->object, "metadata");

    for (uint32_t i = 0; i < a->hook_count && i < CHECKS_MAX; i++)
        if (open_gates_has(gates, o->arena, &a->hooks[i], json_text(metadata, "namespace"),
                           json_text(metadata, "name")))
            o->open_gates |= UINT64_C(1) << i;
}

static void read_record(struct outlook *o)
{
    o->record = release_record_parse(json_get(o->object, "status"));
    o->waiting = release_record_waiting(o->record);
    o->held = held_read(json_get(o->object, "status"));
    o->cancelled = strcmp(json_text(o->record, "result"), RELEASE_CANCELLED) == 0;
    o->change = release_record_change(o->arena, o->record);
}

static void read_sync(struct outlook *o)
{
    const cJSON *condition = condition_find(json_get(o->object, "status"), "InSync");

    o->in_sync = strcmp(json_text(condition, "status"), "True") == 0;
    o->is_pending = strcmp(json_text(condition, "reason"), "Pending") == 0;
    o->is_invalid = strcmp(json_text(condition, "reason"), "Invalid") == 0;
    o->is_rejected = strcmp(json_text(condition, "reason"), "Rejected") == 0;
    o->has_diverged = strcmp(json_text(condition, "reason"), "Diverged") == 0;
}

int outlook_read(struct outlook *o, const struct outlook_options *options, const cJSON *canary,
                 struct kube_cache *events)
{
    const cJSON *metadata = json_get(canary, "metadata");
    int rc;

    memset(o, 0, sizeof *o);
    o->object = canary;
    o->arena = arena_new(ARENA_BYTES);
    if (!o->arena)
        return -ENOMEM;
    status_read(canary, &o->status);
    o->weight = o->status.canary_weight;
    o->memory = memory_read(canary);
    release_read(canary, o->release);
    read_record(o);
    read_sync(o);
    rc = decode(o, &options->canary);
    if (rc != 0)
        return rc;
    if (!deviations_decide_alike(options->canary.deviations, PROFILE_FLAGGER_1_44))
        o->group = group_name_of(o->arena, canary);
    if (!o->readable) {
        obstacles_find(o, options->now_ms);
        return 0;
    }
    o->events = canary_events_read(events, o->arena, json_text(metadata, "namespace"),
                                   json_text(metadata, "name"), json_text(metadata, "uid"));
    last_check_read(&o->last_check, o->arena, canary);
    if (options->hides_quotes)
        hide_quotes(o);
    hear_last_check(o);
    o->began_ms = release_began_ms(o);
    o->by_person = is_promoted_by_person(o);
    o->canary.spec.pods = pod_total_of_record(o->record);
    read_weight(o);
    o->is_quick_revert = outlook_reverts_quickly(o, 0, options->now_ms);
    find_open_gates(o, options->gates);
    o->holder = holder_find(o, options->now_ms);
    o->failure = o->status.phase == PHASE_FAILED ? o->holder.sentence : NULL;
    running_rollback_find(o, options->now_ms);
    obstacles_find(o, options->now_ms);
    o->holder.needs_person |= o->holder.is_stuck;
    point_to_hidden_part(o);
    o->holder.advice = advice_complete(o->arena, o->holder.advice, canary,
                                       (struct approval){o->release, o->status.canary_weight});
    if (!phase_moves(o->status.phase) || !spec_is_playable(&o->canary.spec) || o->invalid ||
        o->is_rolling_back)
        return 0;
    if (o->holder.kind != HOLDER_PERSON && o->holder.kind != HOLDER_COMMAND &&
        !(o->holder.kind == HOLDER_GATE && o->holder.is_stuck))
        o->next_ms = next_tick(o, options->now_ms);
    rc = foresee(o, options->now_ms);
    if (rc == 0 && (waits_only_for_pods(o) || waits_for_measurements(o)))
        o->next_ms = 0;
    return rc;
}

void outlook_release(struct outlook *o)
{
    forecast_release(&o->forecast);
    last_check_release(&o->last_check);
    json_free(o->record);
    arena_free(o->arena);
    memset(o, 0, sizeof *o);
}
