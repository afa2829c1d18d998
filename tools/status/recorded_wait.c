/*
 * What holds a release that has a record. The record names the wait, and the last check adds the
 * error or value. Both are in the status, so no Event is needed.
 */
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/denial.h"
#include "adapters/base/empty_metric.h"
#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/words.h"
#include "adapters/notify/notify.h"
#include "engine/counted.h"
#include "engine/pace.h"
#include "tools/status/audience.h"
#include "tools/status/outlook.h"
#include "engine/calendar.h"
#include "engine/facts.h"
#include "engine/text.h"
#include "tools/status/turns.h"

/* Return the name of the next gate, or "a or b" if the Canary has several of that type. */
static const char *next_gate_names(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    const unsigned type = outlook_awaits_start(o) ? HOOK_CONFIRM_ROLLOUT : HOOK_CONFIRM_PROMOTION;
    const char *name = NULL;

    for (uint32_t i = 0; i < a->hook_count; i++) {
        if (a->hooks[i].type == type)
            name = name ? arena_printf(o->arena, "%s or %s", name, a->hooks[i].name)
                        : a->hooks[i].name;
    }
    return name ? name : "";
}

static const char *wait_name(const struct outlook *o)
{
    if (o->waiting.what != release_record_waiting(o->record).what) /* see at_approval() */
        return o->waiting.what == FOR_GATE ? next_gate_names(o) : "";
    return json_text(json_get(o->record, "waits"), "name");
}

/* Return the name of the metric without series that the release waits for, or NULL. */
static const char *metric_without_series(const struct outlook *o)
{
    return o->waiting.what == FOR_REQUESTS ? json_str(o->record, "noSeries") : NULL;
}

static struct holder by_last_check(const struct outlook *o)
{
    struct event_text text;

    if (o->last_check.message == NULL)
        return (struct holder){0};
    text = event_text_read(&o->canary.spec, o->last_check.message);
    return holder_of_event(o, &text);
}

/*
 * Describe what the release waits for in a generic sentence, such as "it waits for its group
 * (pay.shop)". This is for waits that have no sentence of their own.
 */
static struct holder in_plain_words(const struct outlook *o, enum holder_kind kind)
{
    const char *what = release_wait_text((enum release_wait)o->waiting.what), *name = wait_name(o);

    if (o->canary.spec.in_place && o->waiting.what == FOR_PRIMARY)
        what = "the pods of the promoted version";
    return (struct holder){.kind = kind,
                           .sentence =
                               *name ? arena_printf(o->arena, "it waits for %s (%s)", what, name)
                                     : arena_printf(o->arena, "it waits for %s", what)};
}

/*
 * Return the cause of the current wait, such as a gate's answer, from the condition Held. Returns
 * NULL if the condition gives no cause or is about another wait.
 */
static const char *stored_cause(const struct outlook *o)
{
    const unsigned wait = o->held.reason == HELD_GATE_DOWN ? FOR_GATE : o->held.reason;

    return wait == o->waiting.what && held_has_words(&o->held) ? o->held.message : NULL;
}

static struct holder with_cause(const struct outlook *o, struct holder h)
{
    if (stored_cause(o))
        h.sentence = arena_printf(o->arena, "%s: %s", h.sentence, stored_cause(o));
    return h;
}

/*
 * Describe what the release waits for. If the release record does not name the awaited object, use
 * the last check's message if that describes an obstacle of this `kind`. Failing that, add the
 * cause from the condition Held.
 */
static struct holder with_details(const struct outlook *o, enum holder_kind kind)
{
    const struct holder checked = by_last_check(o);
    const struct holder h = in_plain_words(o, kind);

    if (*wait_name(o) != '\0')
        return h;
    return checked.kind == kind ? checked : with_cause(o, h);
}

/* Return why the request to the awaited gate is denied, or NULL if it is not. */
static const char *denial_of_gate(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    const char *cause = o->held.reason == HELD_GATE_DOWN ? stored_cause(o) : NULL;

    for (uint32_t i = 0; cause && i < a->hook_count; i++) {
        if (denial_is_of_webhook(cause, a->hooks[i].name))
            return cause;
    }
    return NULL;
}

/* The setting may be the operator's or a load tester's, and the `cause` says which. */
static const char *denial_sentence(const struct outlook *o, const char *cause)
{
    return cause ? arena_printf(o->arena, "it waits for a permission: %s", cause)
                 : "it waits for a permission";
}

static struct holder with_answer(const struct outlook *o, struct holder gate)
{
    const char *cause = stored_cause(o);

    if (denial_of_gate(o))
        gate.sentence = denial_sentence(o, cause);
    else if (cause && o->held.reason == HELD_GATE_DOWN)
        gate.sentence = *wait_name(o) ? arena_printf(o->arena, "gate \"%s\" does not answer: %s",
                                                     wait_name(o), cause)
                                      : arena_printf(o->arena, "a gate does not answer: %s", cause);
    else
        gate.answer = cause;
    return gate;
}

/* Find the gate that the release waits for, and store its Event in *ret_halt. NULL if it is gone.
 */
static const struct hook_spec *closed_gate(const struct outlook *o, struct event_text *ret_halt)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;

    for (uint32_t i = 0; i < a->hook_count; i++) {
        enum hook_type type = (enum hook_type)a->hooks[i].type;
        struct event_text halt = {.index = (uint16_t)i};

        if (strcmp(a->hooks[i].name, wait_name(o)) != 0)
            continue;
        /* Gates of different types may share a name. The phase says which type is asked. */
        if (type == HOOK_CONFIRM_ROLLOUT && outlook_awaits_start(o))
            halt.id = EVENT_CR_HALT;
        else if (type == HOOK_CONFIRM_TRAFFIC_INCREASE && o->status.phase == PHASE_PROGRESSING)
            halt.id = EVENT_CTI_HALT;
        else if (type == HOOK_CONFIRM_PROMOTION && o->status.phase != PHASE_WAITING)
            halt.id = EVENT_CP_HALT;
        else
            continue;
        *ret_halt = halt;
        return &a->hooks[i];
    }
    return NULL;
}

static struct holder at_gate(const struct outlook *o)
{
    struct event_text halt;

    return closed_gate(o, &halt) ? holder_of_event(o, &halt) : in_plain_words(o, HOLDER_GATE);
}

/* Say where and how the closed gate is opened. Its URL may hold a token, so only the host shows. */
static const char *advice_at_gate(const struct outlook *o)
{
    struct event_text halt;
    const struct hook_spec *gate = closed_gate(o, &halt);

    if (gate == NULL || gate->url == NULL)
        return release_wait_advice(FOR_GATE);
    return arena_printf(
        o->arena, "have the gate opened at %s (%s), or remove it from the Canary's manifest",
        or_no_memory(notify_redact(o->arena, gate->url)),
        ends_with(gate->url, "/gate/check") ? "docs/reference/load-tester.md#gates says how"
                                            : "that server must answer with status 200");
}

static struct holder before_window(const struct outlook *o)
{
    const struct calendar *calendar = o->canary.spec.calendar;
    const char *opens;
    char start[16];
    struct text t;

    if (calendar == NULL || o->waiting.until_ms == 0)
        return in_plain_words(o, HOLDER_WINDOW);
    text_init(&t, start, sizeof start);
    calendar_add_time(&t, calendar, o->waiting.until_ms);
    opens =
        arena_printf(o->arena, "%s %s", *wait_name(o) ? wait_name(o) : start, calendar->zone.name);
    return (struct holder){.kind = HOLDER_WINDOW,
                           .name = opens,
                           .sentence = arena_printf(o->arena, "it waits for its window on %s",
                                                    opens ? opens : "")};
}

static struct holder by_wait(const struct outlook *o)
{
    unsigned wait = o->waiting.what;
    const char *name = wait_name(o);

    if (wait == FOR_GATE)
        return with_answer(o, at_gate(o));
    if (wait == FOR_WINDOW)
        return before_window(o);
    if (wait == FOR_TURN) /* the stored record has only words for which limit it is */
        return (struct holder){
            .kind = HOLDER_TURN,
            .queue = starts_with(name, "its namespace") ? "namespace" : "cluster",
            .sentence = arena_printf(o->arena, TURNS_WAIT "%s%s", *name ? ": " : "", name)};
    if (wait == FOR_GROUP)
        return (struct holder){
            .kind = HOLDER_GROUP,
            .sentence = arena_printf(o->arena, "it waits for %s", *name ? name : "its group")};
    if (wait == FOR_MORE_REQUESTS)
        return in_plain_words(o, HOLDER_METRIC);
    if (metric_without_series(o))
        return (struct holder){.kind = HOLDER_METRIC,
                               .sentence = arena_printf(o->arena, "metric %s has no series",
                                                        metric_without_series(o))};
    if (wait == FOR_METRICS || wait == FOR_REQUESTS)
        return with_details(o, HOLDER_METRIC);
    if (wait == FOR_LATE_DATA)
        return with_cause(o, in_plain_words(o, HOLDER_METRIC));
    if (wait == FOR_OLD_ERRORS || wait == FOR_WARM_UP || wait == FOR_NEXT_CHECK)
        return in_plain_words(o, HOLDER_METRIC);
    if (wait == FOR_REPLICAS)
        return in_plain_words(o, HOLDER_PODS);
    if (wait == FOR_PERMISSION)
        return (struct holder){.kind = HOLDER_PERSON,
                               .sentence = denial_sentence(o, stored_cause(o))};
    if (wait == FOR_SPEC)
        return with_details(o, HOLDER_PERSON);
    return release_wait_has_deadline(wait) ? with_details(o, HOLDER_PODS)
                                           : in_plain_words(o, HOLDER_PERSON);
}

/*
 * Describe the last check if it failed and still blocks the release, or else return {0}. A failed
 * check is not recorded as a wait, but blocks the release until the status moves on.
 */
static struct holder by_failed_check(const struct outlook *o)
{
    const struct last_check *c = &o->last_check;
    struct holder h = by_last_check(o);

    if (!h.failed_check || !phase_moves(o->status.phase) ||
        o->status.transition_ms > c->at_ms + TOGETHER_MS)
        return (struct holder){0};
    h.since_ms = c->since_ms;
    return h;
}

/* Return the number of requests below which the Canary allows no promotion, or 0. */
static uint64_t demanded_requests(const struct spec *spec)
{
    uint64_t requests = 0;

    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];

        if (!m->observe_only && m->judge.min_samples > requests)
            requests = m->judge.min_samples;
    }
    return requests;
}

static const char *advice_on_denial(const struct outlook *o)
{
    const bool has_traffic = outlook_working_weight(o) > 0 || audience_now(o) != NULL;

    return arena_printf(o->arena,
                        "have a setting changed, as the error says. This wait has no deadline%s",
                        has_traffic ? ", and the new version keeps its traffic until then, unless "
                                      "a check fails or you abort"
                                    : "");
}

static bool awaits_last_requests(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;

    /* The stored record has only words for the shorter wait after a failed check. */
    return o->waiting.what == FOR_MORE_REQUESTS && !starts_with(wait_name(o), "a whole") &&
           counted_is_last(spec, o->status.canary_weight, o->status.iterations,
                           pace_is_watching(spec, &o->status));
}

/* Say what follows when the last check has waited for requests for as long as it may. */
static const char *advice_on_quiet_service(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    const bool has_step_left =
        pace_has_weights(spec) && pace_next_weight(spec, o->status.canary_weight) > 0;
    const char *then = "is then promoted", *condition = "on few requests";

    if (pace_is_at_manual_step(spec, &o->status) || spec_has_hooks(spec, HOOK_CONFIRM_PROMOTION) ||
        (has_step_left && spec_has_hooks(spec, HOOK_CONFIRM_TRAFFIC_INCREASE)))
        then = "then goes on, as far as it is approved,";
    else if (o->group)
        then = "then goes on with its group";
    else if (has_step_left || pace_watch_checks(spec) > 0)
        then = "then gets all traffic";
    if (demanded_requests(spec) > 0)
        condition = arena_printf(o->arena, "if it has had %llu requests, or else is rolled back",
                                 (unsigned long long)demanded_requests(spec));
    return arena_printf(o->arena,
                        "unless a check fails, the new version %s %s; more traffic shortens the "
                        "wait",
                        then, condition ? condition : "");
}

/*
 * Return advice for the current wait, or NULL if a person can do nothing. Too few requests and no
 * value at all need different advice.
 */
static const char *advice_for(const struct outlook *o)
{
    const char *advice = release_wait_advice((enum release_wait)o->waiting.what);

    if (o->waiting.what == FOR_PERMISSION || denial_of_gate(o))
        return advice_on_denial(o);
    if (awaits_last_requests(o))
        return advice_on_quiet_service(o);
    if (o->waiting.what == FOR_GATE && o->held.reason == HELD_GATE_DOWN)
        return "repair the gate or its URL, or remove it from the Canary's manifest";
    if (o->waiting.what == FOR_GATE)
        return advice_at_gate(o);
    if (release_wait_is_for_pods(o->waiting.what) && release_record_advances(o->record))
        return NULL;
    if (metric_without_series(o))
        return EMPTY_METRIC_ADVICE;
    if (o->waiting.what == FOR_REQUESTS && demanded_requests(&o->canary.spec) > 0 &&
        o->last_check.message &&
        event_text_read(&o->canary.spec, o->last_check.message).id == EVENT_M_WAIT)
        return "send traffic, or lower gather or min-samples in the annotation of the metric's "
               "judge";
    return *advice ? advice : NULL;
}

static struct holder of_wait(const struct outlook *o)
{
    const struct waiting *w = &o->waiting;
    struct holder h;

    /* A person has ended the wait, and the next tick has not come yet. */
    if (w->what == FOR_NOTHING || w->what == FOR_RESUME || w->what == FOR_UNSUSPEND ||
        (w->what == FOR_APPROVAL && o->status.stage == RELEASE_APPROVED))
        return by_failed_check(o);
    h = by_wait(o);
    h.since_ms = w->since_ms;
    h.until_ms = w->until_ms;
    h.advice = advice_for(o);
    h.is_stuck = w->alerted || w->what == FOR_OBJECTS || w->what == FOR_TARGET ||
                 w->what == FOR_SPEC || w->what == FOR_PERMISSION ||
                 o->held.reason == HELD_GATE_DOWN;
    h.needs_person =
        h.kind == HOLDER_GATE || h.kind == HOLDER_PERSON || w->alerted || w->what == FOR_TARGET;
    return h;
}

int64_t outlook_wait_ends_ms(const struct outlook *o)
{
    const bool ends_by_itself =
        o->waiting.what == FOR_MORE_REQUESTS || o->waiting.what == FOR_LATE_DATA;

    return o->holder.kind == HOLDER_METRIC && ends_by_itself ? o->holder.until_ms : 0;
}

bool outlook_awaits_approval(const struct outlook *o)
{
    const bool is_at_gate = o->status.phase == PHASE_WAITING_PROMOTION ||
                            o->status.stage == RELEASE_WATCH || o->memory.unapproved;

    if (!o->record || !(phase_facts[o->status.phase] & F_ANALYSING))
        return false;
    if (o->held.reason == FOR_APPROVAL)
        return o->status.stage == RELEASE_MANUAL;
    return is_at_gate && (o->held.reason == FOR_GATE || o->held.reason == HELD_GATE_DOWN);
}

/* Describe the wait for an approval from the condition Held, which outlasts the recorded wait. */
static struct holder at_approval(const struct outlook *o)
{
    struct outlook held = *o;

    held.waiting =
        (struct waiting){.what = o->held.reason == FOR_APPROVAL ? FOR_APPROVAL : FOR_GATE,
                         .since_ms = o->held.since_ms};
    return of_wait(&held);
}

struct holder holder_of_record(const struct outlook *o)
{
    const struct holder h = of_wait(o);
    const bool check_has_failed = o->waiting.what == FOR_NOTHING && h.failed_check;

    return outlook_awaits_approval(o) && !check_has_failed ? at_approval(o) : h;
}

const char *outlook_second_wait(const struct outlook *o)
{
    if (!outlook_awaits_approval(o) || o->is_rolling_back || !held_is_planned(o->waiting.what))
        return NULL;
    if (o->waiting.what == FOR_NOTHING)
        return o->holder.failed_check ? at_approval(o).sentence : NULL;
    return arena_printf(o->arena, "an approval takes effect at the next passed check; %s",
                        by_wait(o).sentence);
}

const char *failure_with_wait(const struct outlook *o, const char *failure)
{
    const char *cause = stored_cause(o);
    unsigned wait = o->waiting.what;

    if (o->status.stage == RELEASE_PROMOTION_LATE)
        return arena_printf(
            o->arena,
            "its promotion missed the deadline, and goes on once the %s pods are ready%s%s",
            o->canary.spec.in_place ? "new" : "primary's", cause ? ": " : "", cause ? cause : "");
    if (o->in_sync && condition_find(json_get(o->object, "status"), REJECTED_CONFIG_TYPE))
        return arena_printf(o->arena, "%s; it has been reverted, but its config is still in use",
                            failure);
    if (o->in_sync && condition_find(json_get(o->object, "status"), SCALED_TYPE))
        return arena_printf(o->arena, "%s; it has been reverted", failure);
    if (o->in_sync)
        return arena_printf(o->arena, "%s; it has been reverted, and nothing is pending", failure);
    if (metric_without_series(o))
        return arena_printf(o->arena, "%s; it is tried again when metric %s has a series", failure,
                            metric_without_series(o));
    if (wait == FOR_METRICS || wait == FOR_REQUESTS)
        return arena_printf(o->arena, "%s; it is tried again when %s", failure,
                            wait == FOR_METRICS       ? "its metrics can be read"
                            : o->canary.spec.in_place ? "the old version has enough requests"
                                                      : "the primary has enough requests");
    return wait == FOR_NOTHING ? failure
                               : arena_printf(o->arena, "%s; now %s", failure, by_wait(o).sentence);
}

int64_t record_due_ms(const struct outlook *o)
{
    const struct last_check *c = &o->last_check;
    const struct waiting *w = &o->waiting;

    if (!phase_moves(o->status.phase))
        return 0;
    if (w->what != FOR_NOTHING)
        return w->alerted ? 0 : w->until_ms;
    return c->at_ms > o->status.transition_ms ? c->at_ms : o->status.transition_ms;
}
