/* Who holds a rollout. Without a record of the release, the last Event has to say it. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/flight/why.h"
#include "engine/render.h"
#include "tools/status/outlook.h"
#include "engine/text.h"

#define SILENCE_MS 660000 /* an operator says something at least every five minutes */

const char *holder_kind_name(enum holder_kind kind)
{
    static const char *const names[] = {NULL,     "gate",  "hook", "metric", "pods",    "person",
                                        "window", "group", "turn", "spec",   "command", "rollback"};

    return names[kind];
}

/* ---- sentences ---- */

/*
 * What blocks a release according to an Event, and a sentence that says so. The placeholders are %m
 * metric, %h webhook, %x value, %v bound and %e error.
 */
struct meaning {
    enum holder_kind kind;
    const char *sentence;
};
/* clang-format off */
static const struct meaning meanings[EVENT_COUNT] = {
    [EVENT_RAW] = {HOLDER_PODS, "%e"},
    [EVENT_RAW_E] = {HOLDER_PODS, "%e"},
    [EVENT_CR_HALT] = {HOLDER_GATE, "gate \"%h\" has not approved the release yet"},
    [EVENT_CTI_HALT] = {HOLDER_GATE, "gate \"%h\" has not approved more traffic yet"},
    [EVENT_CP_HALT] = {HOLDER_GATE, "gate \"%h\" has not approved the promotion yet"},
    [EVENT_PRE_FAIL] = {HOLDER_HOOK, "webhook %h fails: %e"},
    [EVENT_RO_FAIL] = {HOLDER_HOOK, "webhook %h fails: %e"},
    [EVENT_M_RATE_LOW] = {HOLDER_METRIC, "%m is %x, less than %v"},
    [EVENT_M_RATE_HIGH] = {HOLDER_METRIC, "%m is %x, more than %v"},
    [EVENT_M_DUR_HIGH] = {HOLDER_METRIC, "%m is %x, more than %v"},
    [EVENT_M_DUR_LOW] = {HOLDER_METRIC, "%m is %x, less than %v"},
    [EVENT_M_VAL_HIGH] = {HOLDER_METRIC, "%m is %x, more than %v"},
    [EVENT_M_VAL_LOW] = {HOLDER_METRIC, "%m is %x, less than %v"},
    [EVENT_M_RATE_NONE] = {HOLDER_METRIC, "%m has no values: the new version seems to get no traffic"},
    [EVENT_M_DUR_NONE] = {HOLDER_METRIC, "%m has no values: the new version seems to get no traffic"},
    [EVENT_M_INL_NONE] = {HOLDER_METRIC, "%m has no values"},
    [EVENT_M_TPL_NONE] = {HOLDER_METRIC, "%m has no values"},
    [EVENT_M_PROM_ERR] = {HOLDER_METRIC, "the metric server gives no value: %e"},
    [EVENT_M_INL_ERR] = {HOLDER_METRIC, "%m cannot be measured: %e"},
    [EVENT_M_TPL_ERR] = {HOLDER_METRIC, "%m cannot be measured: %e"},
    [EVENT_M_CLIENT] = {HOLDER_METRIC, "the metric server cannot be asked: %e"},
    [EVENT_M_TPL_GET] = {HOLDER_METRIC, "a metric template cannot be read: %e"},
    [EVENT_M_TPL_SECRET] = {HOLDER_METRIC, "the secret of a metric template cannot be read: %e"},
    [EVENT_M_TPL_PROV] = {HOLDER_METRIC, "the provider of a metric template cannot be used: %e"},
    [EVENT_M_TPL_RENDER] = {HOLDER_METRIC, "the query of a metric template cannot be rendered: %e"},
    [EVENT_M_KNATIVE] = {HOLDER_METRIC, "the Knative service cannot be read: %e"},
    [EVENT_M_NOT_FINITE] = {HOLDER_METRIC, "%m is %x, which is not a finite number"},
    [EVENT_M_JUDGED] = {HOLDER_METRIC, "%m failed its judge at %x"},
    [EVENT_M_HELD] = {HOLDER_METRIC, "its metrics cannot be read"},
    [EVENT_M_WAIT] = {HOLDER_METRIC, "%m waits for more requests"},
    [EVENT_M_RECOVERS] = {HOLDER_METRIC, "%m waits for a whole good window after a failed check"},
    [EVENT_M_OUTAGE] = {HOLDER_METRIC, "%m is out of bounds for both versions"},
    [EVENT_RB_GROUP] = {HOLDER_GROUP, "%e failed"},
    [EVENT_CRASHED] = {HOLDER_PODS, "a pod of the new version has failed: %e"},
    [EVENT_WINDOW_NONE] = {HOLDER_PERSON, "it fits none of its windows"},
    [EVENT_NO_GRPC_CHECK] = {HOLDER_PERSON, NO_GRPC_CHECK_TEXT},
    [EVENT_NO_STEPS] = {HOLDER_PERSON, "its analysis has no steps: stepWeight, stepWeights or iterations is needed"},
    [EVENT_HELD_ON_CANARY] = {HOLDER_PODS, "the primary is not ready, and the canary keeps the traffic"},
};
/* clang-format on */

static const char *name_of(const struct spec *spec, const struct event_text *h, bool hook)
{
    const struct analysis_spec *a = &spec->analysis;

    if (h->index >= (hook ? a->hook_count : a->metric_count))
        return NULL;
    return hook ? a->hooks[h->index].name : a->metrics[h->index].name;
}

/*
 * Append a metric's value, such as `96.50%`, `1.2s` or `17.00`. With `exact`, as for bounds, it is
 * not rounded to two decimals.
 */
static void add_value(struct strbuf *out, const struct event_text *h, double value, bool exact)
{
    bool duration = h->id == EVENT_M_DUR_HIGH || h->id == EVENT_M_DUR_LOW;
    bool percent = h->id == EVENT_M_RATE_HIGH || h->id == EVENT_M_RATE_LOW;
    char bytes[64];
    struct text t;

    text_init(&t, bytes, sizeof bytes);
    if (duration)
        text_add_duration(&t, (int64_t)(value * 1e6));
    else if (exact)
        text_add_float(&t, value);
    else
        text_add_fixed2(&t, value);
    strbuf_adds(out, bytes);
    strbuf_adds(out, percent ? "%" : "");
}

/* Find `words` between `text` and `end`, or return `end`. The string may go on after `end`. */
static const char *find(const char *text, const char *end, const char *words)
{
    const char *at = text < end ? strstr(text, words) : NULL;

    return at && at + strlen(words) <= end ? at : end;
}

/*
 * Find the comma that ends the API server's first complaint, or return `end`. `next` points after
 * the field name of the second complaint, or is `end`.
 */
static const char *first_complaint_end(const char *text, const char *next, const char *end)
{
    while (next < end && next > text && *next != ',')
        next--;
    return next > text ? next : end;
}

/*
 * Append the first complaint of the API server about an invalid object, shortened:
 * `Service "x" is invalid: [metadata.name: Invalid value: "x": must be ... (e.g. ...), ...]`
 * becomes `metadata.name: must be ...`. Returns false if the text is no such refusal.
 */
static bool add_refusal(struct strbuf *out, const char *text, const char *end)
{
    static const char invalid[] = " is invalid: ", value[] = ": Invalid value: ";
    const char *at = find(text, end, invalid), *given;

    if (at == end)
        return false;
    text = at + strlen(invalid);
    if (text < end && *text == '[') {
        text++;
        end -= end[-1] == ']';
    }
    end = find(text, end, " (e.g. ");
    given = find(text, end, value);
    at = find(given, end, "\": ");
    strbuf_adds(out, "the API server refuses it: ");
    if (given < end && at < end) {
        strbuf_add(out, text, (size_t)(given - text));
        strbuf_adds(out, ": ");
        text = at + strlen("\": ");
        end = first_complaint_end(text, find(text, end, value), end);
    }
    strbuf_add(out, text, (size_t)(end - text));
    return true;
}

/*
 * Return where an error ends without the server's JSON or HTML body, which is meant for programs.
 */
static const char *without_body(const char *text, const char *end)
{
    static const char *const begins[] = {": {", ": <"};

    for (size_t i = 0; i < sizeof begins / sizeof *begins; i++)
        end = find(text, end, begins[i]);
    return end;
}

/*
 * Skip to OUTPUT in a load tester's "command COMMAND failed: OUTPUT: exit status 1", because the
 * output says why. Returns `text` for other errors.
 */
static const char *without_command(const char *text, const char *end)
{
    static const char failed[] = " failed: ";
    const char *at = find(find(text, end, ": command "), end, failed);

    if (at == end)
        return text;
    at += strlen(failed);
    return find(at, end, ": ") == at && at < end ? at + strlen(": ") : at;
}

/*
 * Append an error without the parts that do not help a person. `text` is `len` bytes within a
 * NUL-terminated message.
 */
static void add_error(struct strbuf *out, const char *text, size_t len)
{
    static const char reading[] = " get query error: ",
                      waiting[] = "waiting for rollout to finish: ";
    const char *end = text + len, *at = find(text, end, reading);

    if (at < end)
        text = at + strlen(reading);
    text = why_root(text, (size_t)(end - text));
    if (add_refusal(out, text, end))
        return;
    text = without_command(text, end);
    end = without_body(text, end);
    at = find(text, end, waiting);
    if (at < end) {
        strbuf_add(out, text, (size_t)(at - text));
        text = at + strlen(waiting);
    }
    if (find(text, end, "observed deployment generation less") < end) {
        strbuf_adds(out, "it has just changed; the operator checks it again within one interval");
        return;
    }
    strbuf_add(out, text, (size_t)(end - text));
}

static void add_place(struct strbuf *out, const struct spec *spec, const struct event_text *h,
                      char place)
{
    const char *name = place == 'm' || place == 'h' ? name_of(spec, h, place == 'h') : NULL;

    if (place == 'x' || place == 'v')
        add_value(out, h, place == 'x' ? h->value : h->bound, place == 'v');
    else if (place == 'e')
        add_error(out, h->text, h->text_len);
    else
        strbuf_adds(out, name ? name : place == 'h' ? "of its analysis" : "a metric");
}

enum holder_kind event_holder(const struct event_text *r)
{
    return meanings[r->id].kind;
}

const char *event_sentence(struct arena *arena, const struct spec *spec, const struct event_text *h)
{
    const char *at = meanings[h->id].sentence, *copy;
    struct strbuf out = STRBUF_INIT;

    if (!at)
        return NULL;
    for (; *at; at++) {
        if (*at == '%')
            add_place(&out, spec, h, *++at);
        else
            strbuf_addc(&out, *at);
    }
    copy = arena_strndup(arena, strbuf_str(&out), out.len);
    strbuf_release(&out);
    return copy;
}

/* ---- who it is ---- */

struct holder holder_of_event(const struct outlook *o, const struct event_text *h)
{
    enum holder_kind kind = meanings[h->id].kind;
    bool hook = kind == HOLDER_GATE || kind == HOLDER_HOOK;

    return (struct holder){.kind = kind,
                           .name = name_of(&o->canary.spec, h, hook),
                           .answer = kind == HOLDER_HOOK && h->text_len > 0
                                         ? arena_strndup(o->arena, h->text, h->text_len)
                                         : NULL,
                           .sentence = event_sentence(o->arena, &o->canary.spec, h),
                           .is_about_primary = event_text_is_about_primary(&o->canary.spec, h),
                           .needs_person = kind == HOLDER_GATE || kind == HOLDER_PERSON,
                           .failed_check = kind == HOLDER_METRIC || kind == HOLDER_HOOK ||
                                           h->id == EVENT_CRASHED};
}

const struct canary_event *outlook_last_told(const struct outlook *o)
{
    for (size_t i = o->events.count; i > 0; i--)
        if (!canary_event_is_aside(&o->events.items[i - 1]))
            return &o->events.items[i - 1];
    return NULL;
}

static const char *advice_if_under_way(const struct outlook *o, enum release_wait wait)
{
    return phase_moves(o->status.phase) ? release_wait_advice(wait) : NULL;
}

/* Describe a release's pause, with who paused it and why if known: "paused by ann: lunch". */
static struct holder by_person(const struct outlook *o)
{
    struct holder h = {.kind = HOLDER_PERSON,
                       .needs_person = true,
                       .since_ms = o->waiting.since_ms,
                       .sentence = "paused",
                       .advice = advice_if_under_way(o, FOR_RESUME)};

    if (o->held.reason == FOR_RESUME && held_has_words(&o->held)) {
        h.sentence = o->held.message;
        h.since_ms = o->held.since_ms;
        return h;
    }
    for (size_t i = o->events.count; i > 0; i--) {
        const struct canary_event *t = &o->events.items[i - 1];
        const char *who = event_text_asker(t->message, "pause");

        if (!who)
            continue;
        h.sentence = arena_printf(o->arena, "paused by %s", who);
        h.since_ms = t->at_ms;
        break;
    }
    return h;
}

/*
 * Return `sentence` with who aborted the release and why, if it is about an abort and lacks that.
 * The operator adds it only while it still has the command.
 */
static const char *with_who_aborted(const struct outlook *o, const char *sentence)
{
    if (!event_text_is_abort(sentence) || event_text_names_aborter(sentence))
        return sentence;
    for (size_t i = o->events.count; i > 0; i--) {
        const char *who = event_text_asker(o->events.items[i - 1].message, "abort");

        if (who)
            return arena_printf(o->arena, "%s (%s)", sentence, who);
    }
    return sentence;
}

/*
 * Describe why the release was rolled back. Use the operator's own sentence. If it wrote none, as
 * with Flagger, use the last Event about a requested rollback or an obstacle other than a gate.
 */
static struct holder of_failure(const struct outlook *o)
{
    const char *sentence = NULL;
    int64_t since_ms = 0;
    bool aborted = false; /* who did so knows, and nobody else is needed */

    for (size_t i = o->events.count; i > 0 && !sentence; i--) {
        const struct canary_event *t = &o->events.items[i - 1];
        struct event_text r = event_text_read(&o->canary.spec, t->message);

        if (strcmp(t->reason, "Why") == 0)
            return (struct holder){.needs_person = !event_text_is_abort(t->message),
                                   .since_ms = t->at_ms,
                                   .sentence = with_who_aborted(o, t->message)};
        if (event_text_is_start(&r))
            break;
        aborted = r.id == EVENT_ABORTED;
        if (aborted || r.id == EVENT_RB_MANUAL)
            sentence = r.id == EVENT_ABORTED ? "aborted by a person" : "a webhook asked for it";
        else if (r.id != EVENT_RAW && meanings[r.id].kind != HOLDER_GATE)
            sentence = event_sentence(o->arena, &o->canary.spec, &r);
        since_ms = t->at_ms;
    }
    return (struct holder){
        .needs_person = !aborted,
        .since_ms = sentence ? since_ms : 0,
        .sentence = sentence ? arena_printf(o->arena, "rolled back: %s", sentence) : "rolled back"};
}

/*
 * Check whether this Event comes early in a tick, before it is known whether the release goes on.
 */
static bool is_preliminary(const struct event_text *r)
{
    return r->id == EVENT_START || r->id == EVENT_PRE_OK || r->id == EVENT_RBH_NO ||
           (r->id >= EVENT_M_OBSERVED && r->id <= EVENT_M_OBSERVED_FEW);
}

/*
 * Find the last Event that says what blocks the release, or return NULL. While a tick still calls
 * its webhooks and metrics, use the previous tick's Event, unless that is about pods: they were
 * ready when this tick began.
 */
static const struct canary_event *telling_event(const struct outlook *o,
                                                struct event_text *ret_heard)
{
    int64_t since_ms = 0;

    for (size_t i = o->events.count; i > 0; i--) {
        const struct canary_event *t = &o->events.items[i - 1];
        enum holder_kind kind;

        if (canary_event_is_aside(t))
            continue;
        *ret_heard = event_text_read(&o->canary.spec, t->message);
        if (ret_heard->id == EVENT_PROV_OK || ret_heard->id == EVENT_PROV_ERR)
            continue; /* each tick of an installation says so, whatever blocks it */
        kind = event_holder(ret_heard);
        if (since_ms != 0 && (kind == HOLDER_PODS || t->at_ms < since_ms))
            return NULL;
        if (kind != HOLDER_NONE)
            return t;
        if (!is_preliminary(ret_heard))
            return NULL;
        if (since_ms == 0)
            since_ms = t->at_ms - o->canary.spec.analysis.interval_ms - TOGETHER_MS;
    }
    return NULL;
}

/*
 * Return since when the Events up to `last` have said the same, apart from their values and errors.
 */
static int64_t said_since(const struct outlook *o, const struct canary_event *last,
                          struct event_text heard)
{
    int64_t since_ms = last->first_ms;

    for (const struct canary_event *t = last; t > o->events.items; t--) {
        struct event_text r = event_text_read(&o->canary.spec, t[-1].message);

        if (r.id != heard.id || r.index != heard.index)
            break;
        since_ms = t[-1].first_ms < since_ms ? t[-1].first_ms : since_ms;
    }
    return since_ms;
}

/* Report only how many checks have failed, for when no Event explains the last one. */
static struct holder not_told(const struct outlook *o)
{
    int32_t failed = o->status.failed_checks;

    return (struct holder){.kind = HOLDER_METRIC,
                           .since_ms = o->status.transition_ms,
                           .sentence =
                               arena_printf(o->arena, "%d check%s failed; why is not known here",
                                            failed, failed == 1 ? " has" : "s have")};
}

static uint32_t next_hook(const struct analysis_spec *a, enum hook_type type, uint32_t from)
{
    while (from < a->hook_count && a->hooks[from].type != type)
        from++;
    return from;
}

/*
 * Find the gate that blocks a release in phase Waiting or WaitingPromotion. Only the first refusal
 * has an Event, which later Events hide and the cluster forgets. So take that gate, or the one
 * after the last gate that has approved since.
 */
static struct holder by_gate(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    bool starts = o->status.phase == PHASE_WAITING;
    enum hook_type type = starts ? HOOK_CONFIRM_ROLLOUT : HOOK_CONFIRM_PROMOTION;
    struct event_text halt = {.id = starts ? EVENT_CR_HALT : EVENT_CP_HALT};
    uint32_t gate = next_hook(a, type, 0);
    struct holder h;

    if (!starts && o->status.phase != PHASE_WAITING_PROMOTION)
        return (struct holder){0};
    for (size_t i = 0; i < o->events.count; i++) {
        struct event_text r = event_text_read(&o->canary.spec, o->events.items[i].message);

        if (r.id == halt.id)
            gate = r.index;
        else if (r.id == (starts ? EVENT_CR_OK : EVENT_CP_OK) && r.index >= gate)
            gate = next_hook(a, type, r.index + 1u);
    }
    if (gate >= a->hook_count)
        return (struct holder){0};
    halt.index = (uint16_t)gate;
    h = holder_of_event(o, &halt);
    h.since_ms = o->status.condition_update_ms;
    return h;
}

/*
 * Describe the first problem in the condition Routed as what blocks the release, or return {0}.
 * Ignore PortKept, which is harmless.
 */
static struct holder by_route(const struct outlook *o)
{
    const cJSON *routed = condition_find(json_get(o->object, "status"), ROUTED_TYPE);
    const char *message = json_text(routed, "message");
    struct holder h = {.kind = HOLDER_PERSON, .needs_person = true};

    if (*message == '\0' || strcmp(json_text(routed, "reason"), "PortKept") == 0)
        return (struct holder){0};
    if (o->status.phase == PHASE_FAILED && json_count(o->last_check.values) > 0 &&
        strcmp(json_text(routed, "reason"), "RouteUnanswered") == 0)
        return (struct holder){0}; /* the metrics had values, so it does not explain the rollback */
    h.sentence = arena_strndup(o->arena, message, strcspn(message, "\n"));
    (void)kube_time_parse(json_text(routed, "lastTransitionTime"), &h.since_ms);
    return h;
}

static struct holder by_waiting_edits(const struct outlook *o)
{
    const cJSON *scaled = condition_find(json_get(o->object, "status"), SCALED_TYPE);
    const bool is_being_released =
        !phase_is_at_rest(o->status.phase) && !o->memory.paused && !o->canary.spec.suspend;
    struct holder h = {.kind = HOLDER_PERSON};

    if (is_being_released || *json_text(scaled, "message") == '\0')
        return (struct holder){0};
    h.sentence = arena_strdup(o->arena, json_text(scaled, "message"));
    (void)kube_time_parse(json_text(scaled, "lastTransitionTime"), &h.since_ms);
    return h;
}

/*
 * Report a silent operator as what blocks the release, if it has written nothing for too long after
 * `due_ms`. Otherwise, or if `due_ms` is 0, return `h`.
 */
static struct holder unless_silent(const struct outlook *o, struct holder h, int64_t due_ms,
                                   int64_t now_ms)
{
    int64_t silence_ms = 3 * o->canary.spec.analysis.interval_ms;

    if (due_ms == 0 || now_ms - due_ms <= (silence_ms > SILENCE_MS ? silence_ms : SILENCE_MS))
        return h;
    return (struct holder){.kind = HOLDER_PERSON,
                           .needs_person = true,
                           .since_ms = due_ms,
                           .sentence = "its operator has gone silent"};
}

/*
 * Find what blocks the release from the Events, for a Canary without a release record: under
 * Flagger or its profile, and during the first installation.
 */
static struct holder by_events(const struct outlook *o, int64_t now_ms)
{
    const struct canary_event *last = outlook_last_told(o), *telling;
    struct event_text heard;
    struct holder h = {0};

    if (o->status.phase == PHASE_NONE && !last)
        return (struct holder){.kind = HOLDER_PERSON,
                               .sentence = "no operator has taken it up yet"};
    if ((o->memory.waits_window || o->memory.waits_turn) && o->status.phase == PHASE_WAITING)
        return (struct holder){.kind = HOLDER_TURN,
                               .since_ms = o->status.transition_ms,
                               .sentence = "it waits for a window or for other releases"};
    if ((!phase_moves(o->status.phase) && o->status.phase > PHASE_INITIALIZING) || !last)
        return by_gate(o);
    telling = telling_event(o, &heard);
    if (telling)
        h = holder_of_event(o, &heard);
    if (telling && h.kind != HOLDER_GATE && o->status.transition_ms > telling->at_ms + TOGETHER_MS)
        h = (struct holder){0}; /* the status has changed since, and nothing was said of why */
    h.since_ms = h.sentence ? said_since(o, telling, heard) : 0;
    h.is_stuck =
        telling && h.kind == HOLDER_PODS && !h.failed_check && !event_text_awaits_pods(&heard);
    if (h.sentence && strcmp(h.sentence, WITHHELD) == 0)
        h.sentence = "an error blocks it: " WITHHELD;
    if (!h.sentence)
        h = by_gate(o);
    if (!h.sentence && o->status.failed_checks > 0 &&
        last->at_ms + TOGETHER_MS < o->status.transition_ms)
        h = not_told(o);
    if (h.kind == HOLDER_GATE)
        return h;
    return unless_silent(
        o, h, last->at_ms > o->status.transition_ms ? last->at_ms : o->status.transition_ms,
        now_ms);
}

static struct holder by_release(const struct outlook *o, int64_t now_ms)
{
    if (o->status.phase == PHASE_FAILED) { /* paused or not, this is to be known */
        struct holder h = of_failure(o);

        h.sentence = failure_with_wait(o, h.sentence);
        h.needs_person = h.needs_person && !o->in_sync;
        if (o->memory.paused && o->is_pending)
            h.sentence = arena_printf(o->arena, "%s; now %s", h.sentence, by_person(o).sentence);
        return h;
    }
    if (o->memory.paused)
        return by_person(o);
    if (o->canary.spec.suspend)
        return (struct holder){.kind = HOLDER_PERSON,
                               .needs_person = phase_moves(o->status.phase) || o->is_pending,
                               .since_ms = o->waiting.since_ms,
                               .sentence = "its spec says suspend",
                               .advice = advice_if_under_way(o, FOR_UNSUSPEND)};
    if (o->record &&
        (o->last_check.message || o->waiting.what != FOR_NOTHING || outlook_awaits_approval(o)))
        return unless_silent(o, holder_of_record(o), record_due_ms(o), now_ms);
    return by_events(o, now_ms);
}

struct holder holder_find(const struct outlook *o, int64_t now_ms)
{
    struct holder h = by_release(o, now_ms), route = by_route(o), edits = by_waiting_edits(o);

    if (h.sentence == NULL)
        h = route;
    else if (route.sentence != NULL && o->status.phase == PHASE_FAILED)
        h.sentence = arena_printf(o->arena, "%s; %s", h.sentence, route.sentence);
    if (h.sentence == NULL)
        return edits;
    if (edits.sentence != NULL)
        h.sentence = arena_printf(o->arena, "%s; %s", h.sentence, edits.sentence);
    return h;
}

static double share_used(int32_t count, int32_t limit)
{
    return count <= 0 ? 0 : count >= limit ? 1 : (double)count / limit;
}

double outlook_nearness_to_rollback(const struct outlook *o)
{
    /* A version that crashes loses its pods, and the release then waits for them. */
    bool fails =
        o->holder.failed_check || o->holder.kind == HOLDER_METRIC || o->waiting.what == FOR_CANARY;
    double failed, unread;

    if (o->holder.is_stuck || o->invalid || o->is_rolling_back ||
        (o->holder.kind == HOLDER_COMMAND && strcmp(o->holder.name, "abort") == 0))
        return 1;
    if (!phase_moves(o->status.phase) || !fails)
        return 0;
    failed = share_used(o->status.failed_checks, o->canary.spec.analysis.threshold);
    unread = share_used(o->memory.unread_checks, spec_unread_checks(&o->canary.spec));
    return failed > unread ? failed : unread;
}
