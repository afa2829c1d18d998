/*
 * Queues for alerts to chats, and for Events to event hooks.
 *
 * A chat may be slow or away, or ask for a pause. That delays only its own line. A write of the
 * status waits a moment for its alerts, so that they get out even if the process dies next. It does
 * not wait again for a chat that was too slow.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/hook/hook.h"
#include "adapters/http/url_text.h"
#include "adapters/notify/notify.h"
#include "adapters/operator/tell/queues.h"

#define WAITING_MAX 200 /* alerts; further ones are dropped and logged */
#define EVENTS_MAX 100  /* Events of one Canary to one hook; further ones are dropped and logged */
#define ALL_EVENTS_MAX 2000  /* the same for all Canaries together */
#define CALLS_MAX 256        /* event hooks called at one time; the others wait */
#define RESERVED_MAX 20      /* each namespace may queue this many beyond the limits for all */
#define TRIES_MAX 5          /* for a chat that asks for a pause each time */
#define PAUSE_GROWS_MS 10000 /* pauses below this double each time */
#define PATIENCE_MS 1000     /* how long a write of the status waits for alerts */

struct alert {
    struct alert *next;
    struct arena *arena; /* holds everything here */
    struct notify_target target;
    struct http_request request;
    struct hook_call hook;     /* an event hook to call instead of a chat, if it has a url */
    struct event_object about; /* the Canary */
    struct events *events;     /* the queue of its Events */
    const char *who; /* begins the log line of a failure: "alert provider slack.prod send error" */
    uint64_t number; /* counts the alerts of the process */
};

/* The alerts for one address in their order, or one Canary's Events for one hook. */
struct line {
    struct line *next;
    struct controller *op;
    char *address;
    struct alert *first;
    size_t count;
    uint64_t task;
    bool slow; /* a wait for this line has timed out, and nothing was delivered since */
    bool is_denied; /* a load tester has denied its last call, and an Event has said so */
};

struct alert_queue {
    struct line *lines;
    size_t waiting, events, calls;
    uint64_t said, lost;
};

static void alert_free(struct alert *a)
{
    struct arena *arena = a->arena;

    arena_free(arena);
}

/* ---- one line ---- */

static void lose(struct controller *o, struct events *events, const struct event_object *about,
                 const char *why, struct arena *arena)
{
    struct strbuf text = STRBUF_INIT;

    o->tell->alerts->lost++;
    op_log(o, LEVEL_FAULT, HERE, NULL, "%s", why);
    strbuf_addf(&text, "An alert was not delivered: %s", why);
    if (deviates(&o->o, HIDE_CHAT_URL))
        url_text_shorten(&text, o->api_servers);
    secrets_hide(secrets_of_namespace(o->secrets, about->ns, arena), &text);
    if (deviates(&o->o, DELIVER_ALERTS))
        (void)events_record(events, about, true, strbuf_str(&text));
    strbuf_release(&text);
}

/* Send an alert. Try again with growing pauses while that may help, at most TRIES_MAX times. */
static void send(struct line *l, struct alert *a)
{
    struct controller *o = l->op;
    const struct clock *clock = o->o.clock;
    const char *why = "the process ends";

    for (int tries = 0; tries < TRIES_MAX && !task_is_cancelled(o->o.tasks); tries++) {
        int64_t pause_ms;

        why =
            notify_perform(&a->target, &a->request, o->o.web, a->arena, &pause_ms, &(bool){false});
        if (!why || pause_ms <= 0)
            break;
        if (tries > 0 && pause_ms < PAUSE_GROWS_MS)
            pause_ms <<= tries;
        if (tries + 1 < TRIES_MAX)
            clock->sleep_ms(clock->self, pause_ms);
    }
    if (why)
        lose(o, a->events, &a->about, or_no_memory(arena_printf(a->arena, "%s: %s", a->who, why)),
             a->arena);
    else
        l->slow = false;
}

static void call_hook(struct line *l, struct alert *a)
{
    struct hook_answer answer;

    hook_perform(&a->hook, l->op->o.web, l->op->o.clock, a->arena, &answer);
    l->slow = l->slow && !answer.ok;
    /* One Event for all denied calls in a row, because a Canary may send few. */
    if (answer.is_denied && !l->is_denied)
        lose(l->op, a->events, &a->about,
             or_no_memory(arena_printf(a->arena, "%s: %s", a->who, answer.text)), a->arena);
    else if (!answer.ok)
        op_log(l->op, LEVEL_FAULT, HERE, NULL, "%s: %s", a->who, answer.text);
    l->is_denied = answer.is_denied;
}

static void forget(struct line *l)
{
    struct line **at = &l->op->tell->alerts->lines;

    while (*at != l)
        at = &(*at)->next;
    *at = l->next;
    free(l->address);
    free(l);
}

static void begin_next(struct controller *o, const char *ns);

static void run(void *arg)
{
    struct line *l = arg;
    struct controller *o = l->op;
    bool calls = l->first->hook.url != NULL;
    char *ns = build_dup(l->first->about.ns);

    while (l->first) {
        struct alert *a = l->first;

        if (a->hook.url)
            call_hook(l, a);
        else
            send(l, a);
        *(calls ? &o->tell->alerts->events : &o->tell->alerts->waiting) -= 1;
        l->first = a->next;
        l->count--;
        alert_free(a);
        cond_notify(o->o.tasks, &o->tell->told);
    }
    l->task = 0;
    if (!l->slow && !l->is_denied)
        forget(l);
    o->tell->alerts->calls -= calls;
    begin_next(o, ns);
    free(ns);
    cond_notify(o->o.tasks, &o->wake);
}

/* Is one of this namespace's event hooks being called? */
static bool is_calling(const struct alert_queue *c, const char *ns)
{
    for (const struct line *l = c->lines; l; l = l->next) {
        if (l->task && l->first && l->first->hook.url && strcmp(l->first->about.ns, ns) == 0)
            return true;
    }
    return false;
}

static void begin(struct line *l)
{
    struct alert_queue *c = l->op->tell->alerts;
    bool calls = l->first->hook.url != NULL;

    if (calls && c->calls >= CALLS_MAX && is_calling(c, l->first->about.ns))
        return;
    c->calls += calls;
    l->task = task_spawn(l->op->o.tasks, run, l);
}

/*
 * Start sending one waiting queue of alerts or hook calls. While CALLS_MAX hooks are being called,
 * only a queue of namespace `ns` may start.
 */
static void begin_next(struct controller *o, const char *ns)
{
    const struct alert_queue *c = o->tell->alerts;
    struct line *l = c->lines;

    while (l && (l->task != 0 || l->first == NULL ||
                 (c->calls >= CALLS_MAX && strcmp(l->first->about.ns, ns) != 0)))
        l = l->next;
    if (l && !task_is_cancelled(o->o.tasks))
        begin(l);
}

static struct line *line_to(struct controller *o, const char *address)
{
    struct line *l = o->tell->alerts->lines;

    while (l && strcmp(l->address, address) != 0)
        l = l->next;
    if (l)
        return l;
    l = calloc(1, sizeof(*l));
    if (l && (l->address = strdup(address)) == NULL) {
        free(l);
        return NULL;
    }
    if (l) {
        l->op = o;
        l->next = o->tell->alerts->lines;
        o->tell->alerts->lines = l;
    }
    return l;
}

/* ---- the queue ---- */

struct alert_queue *alert_queue_new(void)
{
    return calloc(1, sizeof(struct alert_queue));
}

void alert_queue_free(struct alert_queue *c)
{
    while (c && c->lines) {
        struct line *l = c->lines;

        c->lines = l->next;
        while (l->first) {
            struct alert *a = l->first;

            l->first = a->next;
            alert_free(a);
        }
        free(l->address);
        free(l);
    }
    free(c);
}

static const char *copy(struct arena *arena, const char *text)
{
    return arena_strdup(arena, text ? text : "");
}

static void canary_of(const struct op_tick *t, struct arena *arena, struct event_object *ret)
{
    const cJSON *metadata = json_get(t->canary, "metadata");

    *ret = (struct event_object){.api_version = "flagger.app/v1beta1",
                                 .kind = "Canary",
                                 .ns = copy(arena, t->job->ns),
                                 .name = copy(arena, t->job->name),
                                 .reason = "Alert", /* not a step of the rollout */
                                 .uid = copy(arena, json_text(metadata, "uid")),
                                 .resource_version =
                                     copy(arena, json_text(metadata, "resourceVersion"))};
}

/*
 * Build an alert with its HTTP request, in an arena of its own. Returns NULL if there is nothing to
 * send or memory is out. If the alert cannot be sent, *reterr says why.
 */
static struct alert *make(struct op_tick *tick, const struct notify_target *t,
                          const struct notify_message *m, const char *who, const char **reterr)
{
    struct arena *arena = arena_new(0);
    struct alert *a = arena ? arena_alloc(arena, sizeof(*a)) : NULL;

    if (a == NULL) {
        arena_free(arena);
        return NULL;
    }
    a->arena = arena;
    a->who = copy(arena, who);
    a->events = event_queue_of(tick->job)->events;
    canary_of(tick, arena, &a->about);
    a->target = *t;
    a->target.type = copy(arena, t->type);
    a->target.address = copy(arena, t->address);
    a->target.token = copy(arena, t->token);
    a->target.proxy = copy(arena, t->proxy);
    a->target.username = copy(arena, t->username);
    a->target.channel = copy(arena, t->channel);
    if (!arena_failed(arena) && notify_request(&a->target, m, arena, &a->request, reterr) == 0)
        return a;
    if (*reterr)
        *reterr = arena_strdup(tick->arena, *reterr);
    arena_free(arena);
    return NULL;
}

/* Append an alert to the queue for `address`. If memory is out, free `a` and return false. */
static bool put(struct op_tick *t, struct alert *a, const char *address)
{
    struct line *l = line_to(t->op, address);
    struct alert **at;

    if (l == NULL) {
        alert_free(a);
        return false;
    }
    a->number = t->tell->alert = ++t->op->tell->alerts->said;
    if (t->tell->first_alert == 0)
        t->tell->first_alert = a->number;
    for (at = &l->first; *at; at = &(*at)->next)
        ;
    *at = a;
    l->count++;
    *(a->hook.url ? &t->op->tell->alerts->events : &t->op->tell->alerts->waiting) += 1;
    if (l->task == 0)
        begin(l);
    return true;
}

/*
 * Has the namespace filled its RESERVED_MAX places in the queue? It keeps those however much other
 * namespaces queue.
 */
static bool has_used_reserve(const struct op_tick *t, bool for_hooks)
{
    size_t count = 0;

    for (const struct line *l = t->op->tell->alerts->lines; l; l = l->next) {
        for (const struct alert *a = l->first; a; a = a->next) {
            count += (a->hook.url != NULL) == for_hooks && strcmp(a->about.ns, t->job->ns) == 0;
            if (count == RESERVED_MAX)
                return true;
        }
    }
    return false;
}

void alert_queue_lose(struct op_tick *t, const char *why)
{
    struct event_object about;

    canary_of(t, t->arena, &about);
    lose(t->op, event_queue_of(t->job)->events, &about, or_no_memory(why), t->arena);
}

void alert_queue_add(struct op_tick *t, const struct notify_target *target,
                     const struct notify_message *m, const char *who)
{
    struct alert_queue *c = t->op->tell->alerts;
    const char *why = NULL;
    struct alert *a;

    if (c->waiting >= WAITING_MAX && has_used_reserve(t, false)) {
        alert_queue_lose(t, arena_printf(t->arena, "%s: %d alerts are waiting already: %s", who,
                                         WAITING_MAX, m->text));
        return;
    }
    a = make(t, target, m, who, &why);
    if (why)
        alert_queue_lose(t, arena_printf(t->arena, "%s: %s", who, why));
    if (a)
        (void)put(t, a, a->target.address);
}

bool alert_queue_add_call(struct op_tick *t, const struct hook_call *call)
{
    static const char who[] = "error sending event to webhook";
    struct arena *arena = arena_new(0);
    struct alert *a = arena ? arena_alloc(arena, sizeof(*a)) : NULL;
    const char *key;
    struct line *l;

    if (a == NULL) {
        arena_free(arena);
        return false;
    }
    *a = (struct alert){.arena = arena, .hook = *call, .who = who};
    canary_of(t, arena, &a->about);
    a->events = event_queue_of(t->job)->events;
    a->hook.url = copy(arena, call->url);
    a->hook.timeout = copy(arena, call->timeout);
    a->hook.body = copy(arena, call->body);
    key = arena_printf(arena, "%s/%s %s", t->job->ns, t->job->name, call->url);
    l = arena_failed(arena) ? NULL : line_to(t->op, key);
    if (l && (l->count >= EVENTS_MAX ||
              (t->op->tell->alerts->events >= ALL_EVENTS_MAX && has_used_reserve(t, true)))) {
        op_log(t->op, LEVEL_FAULT, HERE, NULL, "%s: too many are waiting already", who);
        alert_free(a);
        return true;
    }
    if (l)
        return put(t, a, key);
    alert_free(a);
    return false;
}

/* ---- waiting for it ---- */

/* Find a queue that still has an alert of this tick and is not too slow to wait for, or NULL. */
static struct line *line_of(const struct op_tick *t)
{
    for (struct line *l = t->op->tell->alerts->lines; l; l = l->next) {
        for (const struct alert *a = l->first; !l->slow && a; a = a->next) {
            if (a->number >= t->tell->first_alert && a->number <= t->tell->alert)
                return l;
        }
    }
    return NULL;
}

void alert_queue_settle(struct op_tick *t)
{
    struct controller *o = t->op;
    int64_t until = op_now_ms(o) + PATIENCE_MS, left = PATIENCE_MS;
    struct line *l = t->tell->alert ? line_of(t) : NULL;

    while (l && left > 0 && !command_waiting(t->job) &&
           cond_wait(o->o.tasks, &o->tell->told, left) != -ECANCELED) {
        left = until - op_now_ms(o);
        l = line_of(t);
    }
    for (; l && left <= 0; l = line_of(t))
        l->slow = true;
}

/* ---- the end ---- */

bool alert_queue_is_busy(const struct controller *o)
{
    for (const struct line *l = o->tell->alerts->lines; l; l = l->next) {
        if (l->task)
            return true;
    }
    return false;
}

void alert_queue_cancel(struct controller *o)
{
    for (const struct line *l = o->tell->alerts->lines; l; l = l->next) {
        if (l->task)
            task_cancel(o->o.tasks, l->task);
    }
}

void alert_queue_write(const struct controller *o, struct strbuf *out)
{
    strbuf_addf(out,
                "# HELP coalmine_alerts_waiting Alerts on their way into chats\n"
                "# TYPE coalmine_alerts_waiting gauge\ncoalmine_alerts_waiting %llu\n"
                "# HELP coalmine_alerts_lost_total Alerts that no chat has taken\n"
                "# TYPE coalmine_alerts_lost_total counter\ncoalmine_alerts_lost_total %llu\n",
                (unsigned long long)o->tell->alerts->waiting,
                (unsigned long long)o->tell->alerts->lost);
}
