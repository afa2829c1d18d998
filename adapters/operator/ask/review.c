/*
 * After a tick: do users get what the status says? What speaks against that goes into an Event,
 * once, and stays in the condition Routed. Only caches are read, so this costs the API server
 * nothing.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/router/reach.h"

/* A gateway has this long to answer for a new route. */
#define ANSWER_MS 60000

enum { PROBLEMS_MAX = 5 };

struct review {
    struct op_tick *t;
    size_t count;
    const char *reasons[PROBLEMS_MAX], *texts[PROBLEMS_MAX];
};

static void add_problem(struct review *v, const char *reason, const struct strbuf *text)
{
    struct strbuf clean = STRBUF_INIT;

    if (text->len == 0)
        return;
    strbuf_adds(&clean, strbuf_str(text));
    clean_text(v->t, &clean);
    v->reasons[v->count] = reason;
    v->texts[v->count] = arena_strdup(v->t->arena, strbuf_str(&clean));
    v->count += v->texts[v->count] != NULL;
    strbuf_release(&clean);
}

/* A process that starts anew does not wait again for what the status says already. */
static bool has_waited(struct op_tick *t, const char *text)
{
    int64_t *since_ms = &t->job->ask->unanswered_ms;

    if (*since_ms == 0)
        *since_ms = t->began_ms + 1;
    if (t->began_ms + 1 - *since_ms >= ANSWER_MS ||
        strstr(problem_message(t, ROUTED_TYPE), text) != NULL)
        return true;
    t->needs_tick = true;
    return false;
}

static void review_route(struct review *v)
{
    struct object_plan verdict;
    struct requests r;
    int code;

    requests_init(v->t, &r);
    r.world.get = cluster_peek;
    code = router_review(&r.router, &verdict);
    if (code != ROUTER_UNANSWERED)
        v->t->job->ask->unanswered_ms = 0;
    if (code == -EINVAL)
        add_problem(v, "RouteInvalid", &verdict.error);
    else if (code == ROUTER_REFUSED)
        add_problem(v, "RouteRefused", &verdict.error);
    else if (code == ROUTER_BYPASSED)
        add_problem(v, "RouteBypassed", &verdict.error);
    else if (code == ROUTER_UNANSWERED && has_waited(v->t, strbuf_str(&verdict.error)))
        add_problem(v, "RouteUnanswered", &verdict.error);
    plan_release(&verdict);
}

/* ---- other routes for the same host or Service ---- */

struct search {
    struct op_tick *t;
    const struct resource *kind;
    cJSON *found;
};

static void find_rivals(void *ctx, const char *key)
{
    const struct search *s = ctx;

    neighbours_find(s->t, s->kind, key, s->found);
}

/* Of two routes with the same age, proxies prefer the first by name. */
static bool is_older(const cJSON *a, const cJSON *b)
{
    static const char *const members[] = {"creationTimestamp", "namespace", "name"};
    int order = 0;

    for (size_t i = 0; i < 3 && order == 0; i++)
        order = strcmp(json_text(json_get(a, "metadata"), members[i]),
                       json_text(json_get(b, "metadata"), members[i]));
    return order < 0;
}

static void review_rivals(struct review *v)
{
    struct op_tick *t = v->t;
    struct search s = {t, reach_resource(t->decoded, t->canary), NULL};
    struct strbuf what = STRBUF_INIT, hidden = STRBUF_INIT, bypassed = STRBUF_INIT;
    cJSON *route = NULL, *own;
    char *service;

    if (!reach_has_hosts(s.kind) ||
        cluster_peek(t, s.kind, t->job->ns, t->decoded->objects.apex, &route, NULL) != 0)
        return;
    s.found = build_object(NULL);
    own = reach_of_canary(t->decoded, s.kind, t->job->ns);
    reach_name(own, t->decoded->objects.apex);
    service = reach_service_key(own);
    reach_keys(own, find_rivals, &s);
    find_rivals(&s, service);
    for (const cJSON *o = s.found->child; o != NULL; o = o->next) {
        cJSON *other = reach_of_object(o, s.kind, json_text(json_get(o, "metadata"), "namespace"));

        if (hidden.len == 0 && is_older(o, route) && reach_hides(other, own, &what))
            strbuf_addf(&hidden, "%s %s is older and takes %s, whatever the Canary's weights",
                        s.kind->kind, o->string, strbuf_str(&what));
        if (bypassed.len == 0 && reach_bypasses(other, own))
            strbuf_addf(&bypassed, REACH_BYPASS_TEXT "; %s", s.kind->kind, o->string, service,
                        reach_bypass_hint(own));
        json_free(other);
    }
    add_problem(v, "RouteHidden", &hidden);
    add_problem(v, "RouteBypassed", &bypassed);
    strbuf_release(&what);
    strbuf_release(&hidden);
    strbuf_release(&bypassed);
    json_free(s.found);
    json_free(route);
    json_free(own);
    free(service);
}

/* ---- all of it ---- */

/* The Event follows the status, so that a status which cannot be written repeats no Events. */
static void report(const struct review *v)
{
    struct op_tick *t = v->t;
    const char *before = arena_strdup(t->arena, problem_message(t, ROUTED_TYPE));
    struct strbuf message = STRBUF_INIT;

    for (size_t i = 0; i < v->count; i++)
        strbuf_addf(&message, "%s%s", i > 0 ? "\n" : "", v->texts[i]);
    if (before != NULL && strcmp(before, strbuf_str(&message)) != 0 &&
        problem_keep(t, ROUTED_TYPE, v->count > 0 ? v->reasons[0] : "",
                     strbuf_str(&message)) == 0) {
        for (size_t i = 0; i < v->count; i++) {
            if (strstr(before, v->texts[i]) == NULL)
                tell_event_for(t, v->reasons[i], LEVEL_WARNING, "", v->texts[i]);
        }
    }
    strbuf_release(&message);
}

void routes_review(struct op_tick *t)
{
    struct review v = {.t = t};
    struct strbuf empty = STRBUF_INIT;

    /* A repeated end works with the status from before it, which must not be written. */
    if (!t->ask->has_services || !canary_is_installed(newest(t)) || t->op->o.dry_run ||
        t->job->keep->end != END_NONE || canary_is_deleted(t->canary))
        return;
    if (deviates(&t->op->o, READ_STATUS)) {
        review_route(&v);
        review_rivals(&v);
    }
    if (deviates(&t->op->o, KEEP_SERVING)) {
        services_left_empty(t, &empty);
        add_problem(&v, "ServiceWithoutPods", &empty);
        add_problem(&v, "PortKept", &t->ask->pods.kept);
    }
    strbuf_release(&empty);
    if (v.count > 0 || *problem_message(t, ROUTED_TYPE) != '\0')
        report(&v);
}
