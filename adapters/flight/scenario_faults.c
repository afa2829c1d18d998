/* Turns the recorded replies of webhooks, and the failed requests, into a scenario's sections. */
#include "adapters/flight/scenario_int.h"

#include <string.h>

#include "adapters/base/json_build.h"

/* ---- webhooks: an answer for each call ---- */

static cJSON *hook_reply(const struct writing *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return build_int(200);
    if (w->anonymous || !a->text || *a->text == '\0')
        return build_int(403);
    /* Of this status the body is the whole text, as recorded. */
    return build_object("status", build_int(403), "body", build_str(a->text), NULL);
}

static bool is_yes(const cJSON *reply)
{
    int64_t status = 0;

    return json_as_int(reply, &status) && status == 200;
}

static cJSON *hook_calls(const struct writing *w, uint32_t index)
{
    cJSON *calls = build_list(NULL), *item;

    for (uint32_t i = 0; i < w->ticks->heard_count; i++) {
        const struct heard *h = &w->ticks->heard[i];

        if (h->kind == ASK_HOOK && h->index == index && was_sent(&h->answer))
            build_append(calls, hook_reply(w, &h->answer));
    }
    /* The last answer stays, so it need not be repeated. */
    while ((item = calls->child) != NULL && item->prev != item &&
           json_equal(item->prev, item->prev->prev))
        cJSON_Delete(cJSON_DetachItemViaPointer(calls, item->prev));
    if (calls->child && calls->child->next == NULL && is_yes(calls->child) &&
        w->spec->analysis.hooks[index].type != HOOK_ROLLBACK) {
        json_free(calls);
        return NULL; /* a webhook that always says yes is what a scenario has without any words */
    }
    return calls;
}

cJSON *recorded_hooks(const struct writing *w)
{
    const struct analysis_spec *an = &w->spec->analysis;
    cJSON *out = build_object(NULL);

    for (uint32_t i = 0; i < an->hook_count; i++) {
        cJSON *calls = hook_calls(w, i);

        if (calls && calls->child)
            build_set(out, w->anonymous ? anonymous_hook(w->arena, i) : an->hooks[i].name, calls);
        else
            json_free(calls);
    }
    return out;
}

/* ---- everything else that did not go as asked ---- */

/* Consecutive engine requests of one kind, numbered `from` to `to`, that failed in the same way. */
struct trouble {
    const struct heard *like;
    uint32_t from, to;
};

static cJSON *fault_text(const struct writing *w, const struct answer *a)
{
    return build_str(w->anonymous ? "not yet" : a->text ? a->text : "");
}

static void add_fault(const struct writing *w, struct trouble *t, cJSON *out)
{
    const struct answer *a = t->like ? &t->like->answer : NULL;
    cJSON *calls;

    if (a == NULL)
        return;
    calls = t->from == t->to ? build_int(t->from)
                             : build_list(build_int(t->from), build_int(t->to), NULL);
    build_append(out, build_object("fail", build_str(ask_kind_name((enum ask_kind)t->like->kind)),
                                   "calls", calls, "outcome",
                                   build_str(a->outcome == OUTCOME_RETRY    ? "retry"
                                             : a->outcome == OUTCOME_DENIED ? "denied"
                                                                            : "failed"),
                                   "text", fault_text(w, a), NULL));
    t->like = NULL;
}

static bool is_alike(const struct answer *a, const struct answer *b)
{
    return a->outcome == b->outcome && strcmp(a->text ? a->text : "", b->text ? b->text : "") == 0;
}

/*
 * Is the answer `at` a successful scale-up that had to be repeated? In in-place mode, a tick may
 * ask for pods before Kubernetes has made their ReplicaSet, and ask again.
 */
static bool started_nothing(const struct release *r, uint32_t at)
{
    if (r->heard[at].kind != ASK_SCALE_UP || r->heard[at].answer.outcome != OUTCOME_OK)
        return false;
    while (++at < r->heard_count && r->heard[at].kind != ASK_SCALE_ZERO) {
        if (r->heard[at].kind == ASK_SCALE_UP)
            return true;
    }
    return false;
}

static const struct heard no_start = {
    .kind = ASK_SCALE_UP, .answer = {.outcome = OUTCOME_RETRY, .text = "no pod could start yet"}};

/* Check whether an answer says that the primary has the new version, but not all of its pods. */
static bool lacks_promoted_pods(const struct writing *w, const struct heard *h)
{
    return h->kind == ASK_PRIMARY_READY && h->answer.promoted &&
           h->answer.outcome == OUTCOME_RETRY && !w->spec->in_place;
}

/*
 * Check whether the primary lacked pods, but could serve, so that the tick went on. That must not
 * become a fault, which would end the tick in a scenario.
 */
static bool primary_sufficed(const struct writing *w, const struct heard *h)
{
    return h->kind == ASK_PRIMARY_READY && h->answer.outcome == OUTCOME_RETRY &&
           h->answer.can_serve && deviates(w->spec, WAITS_END) && !w->spec->in_place;
}

/*
 * Return the answer for which a tick's promotion waited, or NULL. A tick that saves the status has
 * not waited: it stores the promotion after a failed write.
 */
static const struct heard *find_promotion_delay(const struct writing *w,
                                                const struct release_tick *t)
{
    const struct heard *first = &w->ticks->heard[t->heard_at], *delay = NULL;

    for (const struct heard *h = first; h < first + t->heard_count; h++) {
        if (h->kind == ASK_SAVE)
            return NULL;
        if (!delay && lacks_promoted_pods(w, h) && !primary_sufficed(w, h))
            delay = h;
    }
    return delay;
}

static const struct heard *find_denied_alerts(const struct writing *w, const struct release_tick *t)
{
    const struct heard *first = &w->ticks->heard[t->heard_at];

    return t->heard_count > 0 && first->answer.alerts_denied ? first : NULL;
}

typedef const struct heard *answer_finder(const struct writing *w, const struct release_tick *t);

/*
 * Add the ticks in which `find` finds an answer as faults, by time. The numbers of the calls would
 * not fit, because the scenario's engine does not ask as often as the operator did.
 */
static void add_timed_faults(const struct writing *w, answer_finder *find, const char *outcome,
                             cJSON *out)
{
    const ms_t interval_ms = w->spec->analysis.interval_ms;
    cJSON *last = NULL;
    ms_t at_ms = 0;

    for (uint32_t i = 0; i < w->ticks->tick_count; i++) {
        const struct release_tick *t = &w->ticks->ticks[i];
        const struct heard *h = find(w, t);

        if (t->kind != TICK_ANALYSIS)
            continue;
        if (!h) {
            last = NULL;
        } else if (!last) {
            last = build_object("fail", build_str(ask_kind_name((enum ask_kind)h->kind)), "from",
                                scenario_time(at_ms), "outcome", build_str(outcome), "text",
                                fault_text(w, &h->answer), NULL);
            build_append(out, last);
        }
        at_ms += interval_ms;
        if (last)
            build_set(last, "to", scenario_time(at_ms));
    }
}

cJSON *recorded_faults(const struct writing *w)
{
    const struct release_tick *tick = w->ticks->ticks, *last = tick + w->ticks->tick_count - 1;
    struct trouble troubles[ASK_KIND_COUNT] = {{0}};
    uint32_t calls[ASK_KIND_COUNT] = {0};
    cJSON *out = build_list(NULL);

    for (uint32_t i = 0; i < w->ticks->heard_count; i++) {
        const struct heard *h = &w->ticks->heard[i];
        struct trouble *t = &troubles[h->kind];
        uint32_t call;

        while (i >= tick->heard_at + tick->heard_count && tick < last)
            tick++;
        /* In place, each move of pods has such a tick, and the scenario's pods move at once. */
        if (w->spec->in_place && (tick->kind == TICK_REACT || tick->kind == TICK_MEND))
            continue;
        if (h->is_extra)
            continue;
        call = ++calls[h->kind];
        if (w->spec->in_place && started_nothing(w->ticks, i))
            h = &no_start;
        /* A replica-based release ends with a wait for pods, and those of a scenario need none. */
        if (h->kind == ASK_CAPACITY && w->spec->weight_by_pods && tick == last)
            continue;
        if (h->answer.outcome != OUTCOME_DENIED &&
            (h->kind == ASK_HOOK || h->kind == ASK_METRIC || lacks_promoted_pods(w, h) ||
             primary_sufficed(w, h) ||
             (h->answer.outcome != OUTCOME_RETRY && h->answer.outcome != OUTCOME_FAILED)))
            continue;
        if (t->like && t->to + 1 == call && is_alike(&t->like->answer, &h->answer)) {
            t->to = call;
            continue;
        }
        add_fault(w, t, out);
        *t = (struct trouble){h, call, call};
    }
    for (int kind = 0; kind < ASK_KIND_COUNT; kind++)
        add_fault(w, &troubles[kind], out);
    add_timed_faults(w, find_promotion_delay, "retry", out);
    add_timed_faults(w, find_denied_alerts, "denied", out);
    return out;
}
