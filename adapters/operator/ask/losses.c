#include "adapters/operator/ask/losses.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/operator/ask/policy_copies.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover.h"
#include "adapters/workload/scaler_faults.h"

enum { LIST_WAIT_MS = 30000, LOOK_AGAIN_MS = 3600000 };

#define LIST_FAILED "ListFailed"
/* This names no kind, so that it alerts once, however many lists fail in turn. */
#define UNREAD_TEXT                                                                                \
    "the operator cannot list all policies, so the primary might lack one: it keeps trying, and "  \
    "the condition Routed names the kinds"

/* ---- reading ---- */

/* How long may the list of `f` still take? All ticks share this time, so none waits twice. */
static int64_t patience_ms(const struct feed *f)
{
    return f->unread_ms + LIST_WAIT_MS - op_now_ms(f->op);
}

static void await_first_list(struct feed *f)
{
    while (!f->listed && !f->absent && !f->ended && !f->failing && patience_ms(f) > 0) {
        if (cond_wait(f->op->o.tasks, &f->changed, patience_ms(f)) != 0)
            return;
    }
}

/* Nothing polls for such a kind, so a release asks whether it has been installed since. */
static bool is_due(const struct loss_search *s, const struct feed *f)
{
    return f->on_demand && s->t->job->rollout->stored.phase == PHASE_PROGRESSING &&
           op_now_ms(f->op) - f->absent_ms >= LOOK_AGAIN_MS;
}

/* Note a list that a new Canary lacks. A refused one may still turn out to be forbidden. */
static void add_unread(struct loss_search *s, const struct feed *f)
{
    const struct resource *kind = f->resource;

    if (patience_ms(f) > 0 || f->refusals > 0)
        s->awaits_list = true;
    else
        losses_add(&s->found, LOSS_UNKNOWN, LIST_FAILED, "the operator cannot list %s%s%s",
                   kind->plural, *kind->group != '\0' ? "." : "", kind->group);
}

struct feed *loss_search_feed(struct loss_search *s, const struct resource *kind)
{
    struct feed *f = or_abort(feed_find_on_demand(s->t->op, kind));
    const char *dot = *kind->group != '\0' ? "." : "";

    if (is_due(s, f))
        feed_look_again(f);
    if (!s->is_incomplete)
        await_first_list(f);
    /* A new Canary cannot stop later, so it trusts no cache that may lack a policy. */
    if (s->is_new ? feed_is_current(f) : f->listed && !f->absent)
        return f;
    f->awaited = true;
    cluster_depend(s->t, f, "", "");
    if (feed_is_forbidden(f))
        losses_add(&s->found, LOSS_UNKNOWN, "PermissionMissing",
                   "the operator may not list and watch %s%s%s, so it cannot tell whether they "
                   "apply to the primary: grant that permission%s",
                   kind->plural, dot, kind->group,
                   /* For an operator of one namespace, the chart makes only a Role. */
                   kind->cluster_scoped ? " in a ClusterRole" : ", as the chart does");
    else if (!f->absent && s->is_new)
        add_unread(s, f);
    s->is_incomplete |= !f->absent;
    return NULL;
}

cJSON *loss_search_list(struct loss_search *s, const struct resource *kind, const char *ns)
{
    struct feed *f = loss_search_feed(s, kind);
    cJSON *list = build_list(NULL);
    const struct kube_entry *entry;

    if (f == NULL)
        return list;
    f->is_searched = true;
    cluster_depend(s->t, f, ns ? ns : "", ANY_OBJECT);
    for (size_t i = ns ? kube_cache_place(f->cache, ns, "") : 0;
         (entry = kube_cache_at(f->cache, i)) && (ns == NULL || strcmp(entry->ns, ns) == 0); i++)
        build_append(list, build_own(kube_cache_read(f->cache, entry->ns, entry->name)));
    return list;
}

cJSON *cluster_list_optional(void *tick, const struct resource *kind, const char *ns)
{
    struct loss_search s = {.t = tick};
    cJSON *list = loss_search_list(&s, kind, ns);

    losses_release(&s.found); /* the search before the takeover has reported them */
    return list;
}

/* ---- the rules of adapters/router ---- */

/* The inputs of those rules. Do not copy this struct, since its parts point to each other. */
struct takeover_inputs {
    struct op_tick *t;
    struct requests requests;
    struct feed *route_feed;
    cJSON *target, *routes;
    struct takeover takeover;
};

static void add_routes(void *inputs, const char *key)
{
    const struct takeover_inputs *in = inputs;

    neighbours_find(in->t, in->route_feed, key, "", in->routes);
}

static void read_routes(struct takeover_inputs *in, const struct resource *kind)
{
    struct op_tick *t = in->t;
    const char *apex = t->decoded->objects.apex;
    cJSON *own = reach_of_canary(t->decoded, kind, t->job->ns);
    char *full_name = build_text("%s.%s", apex, t->job->ns);
    cJSON *route = NULL;

    in->route_feed = feed_find(t->op, kind, false, NULL);
    if (in->route_feed != NULL && feed_is_usable(in->route_feed)) {
        reach_name(own, apex);
        reach_service_keys(own, add_routes, in);
        reach_keys(own, add_routes, in);
        if (cluster_peek(t, kind, t->job->ns, apex, &route, NULL) == 0)
            build_set(in->routes, full_name, build_own(route));
    }
    json_free(own);
    free(full_name);
}

static cJSON *list_objects(void *search, const struct resource *kind, const char *ns)
{
    return loss_search_list(search, kind, ns);
}

static void inputs_init(struct takeover_inputs *in, struct loss_search *s)
{
    struct op_tick *t = s->t;
    const struct resource *kind = reach_resource(t->decoded, t->canary);

    *in = (struct takeover_inputs){.t = t, .routes = build_object(NULL)};
    requests_init(t, &in->requests);
    in->requests.world.get = cluster_peek;
    in->requests.router_options.list = list_objects;
    in->requests.router_options.list_self = s;
    if (s->is_new)
        (void)cluster_peek(t, pods_kind(t), t->job->ns, t->spec->target_name, &in->target, NULL);
    if (kind != NULL && takeover_needs_routes(&in->requests.router, !s->is_new))
        read_routes(in, kind);
    in->takeover = (struct takeover){.request = &in->requests.router,
                                     .target = in->target,
                                     .primary = s->is_new ? nullptr : t->ask->primary,
                                     .routes = in->routes};
}

static void inputs_release(struct takeover_inputs *in)
{
    json_free(in->target);
    json_free(in->routes);
}

static void find_route_losses(struct loss_search *s)
{
    struct takeover_inputs in;

    inputs_init(&in, s);
    takeover_find_losses(&in.takeover, &s->found);
    inputs_release(&in);
}

/* Does the target serve through the user's Service and route, whether or not a primary exists? */
static bool target_serves_alone(struct op_tick *t)
{
    struct loss_search s = {.t = t, .is_new = true};
    struct takeover_inputs in;
    bool serves;

    inputs_init(&in, &s);
    serves = takeover_serves_alone(&in.takeover) || s.is_incomplete; /* it may have a route */
    inputs_release(&in);
    losses_release(&s.found);
    return serves;
}

bool application_serves_alone(struct op_tick *t)
{
    return !t->ask->metadata.has_primary && target_serves_alone(t);
}

/*
 * Can a new Canary that has its primary still wait without harm? It cannot once the Service has
 * moved, or if only the primary has pods that could serve.
 */
static bool may_delay_move(struct op_tick *t)
{
    struct workload_readiness target;

    if (t->ask->metadata.pod_spec == nullptr || !target_serves_alone(t))
        return false;
    target_ready(t, &target);
    strbuf_release(&target.text);
    return target.available > 0 || !t->ask->metadata.primary_serves;
}

/* ---- the rules of adapters/workload ---- */

static void find_keda_losses(struct loss_search *s)
{
    struct op_tick *t = s->t;
    const struct object_spec *o = &t->decoded->objects;
    const struct scaler_setup setup = {t->spec->provider, t->spec->target_name, o->apex, t->job->ns,
                                       o->scaler.queries};
    struct feed *f;
    cJSON *scaled = NULL;
    char *name;

    if (o->scaler_kind != SCALER_KEDA)
        return;
    f = feed_find(t->op, &RESOURCE_SCALED_OBJECT, false, NULL);
    name = build_join(o->scaler.name, s->is_new ? "" : "-primary");
    if (f == NULL || !feed_is_usable(f))
        s->is_incomplete = true;
    else if (cluster_peek(t, f->resource, t->job->ns, name, &scaled, NULL) == 0)
        (s->is_new ? scaler_find_losses : scaler_find_losses_of_copy)(&setup, scaled, &s->found);
    json_free(scaled);
    free(name);
}

/* ---- the search ---- */

static void (*const finders[])(struct loss_search *s) = {
    find_route_losses,
    find_keda_losses,
    policies_find_losses,
};

void loss_search_run(struct loss_search *s)
{
    const struct op_tick *t = s->t;

    if (t->spec->in_place || t->ask->metadata.pod_spec == NULL)
        return;
    if (!s->is_new && t->ask->primary == NULL) {
        s->is_incomplete = true;
        return;
    }
    for (size_t i = 0; i < sizeof finders / sizeof *finders; i++)
        finders[i](s);
}

/* Ask again for the absent kinds that searches have wanted. Has any been installed since? */
static bool finds_new_kinds(struct controller *o)
{
    bool finds = false;

    for (struct feed *f = o->cluster.feeds; f != NULL; f = f->next) {
        if (f->absent && f->awaited) {
            feed_look_again(f);
            finds |= !f->absent;
        }
    }
    return finds;
}

/* Copy the losses that name a kind whose list fails. The caller releases the result. */
static struct losses failed_lists(const struct losses *found)
{
    struct losses failed = {};

    for (size_t i = 0; i < found->count; i++) {
        if (strcmp(found->items[i].reason, LIST_FAILED) == 0)
            losses_add(&failed, LOSS_UNKNOWN, LIST_FAILED, "%s", found->items[i].text);
    }
    return failed;
}

/*
 * Replace `s` with a new search, and return the loss that stops this new Canary, or NULL. Once the
 * primary exists, only a failing list stops it.
 */
static const char *find_stop(struct op_tick *t, struct loss_search *s)
{
    struct losses failed;
    const char *stop;
    bool is_unread;

    losses_release(&s->found);
    *s = (struct loss_search){.t = t, .is_new = true};
    loss_search_run(s);
    failed = failed_lists(&s->found);
    is_unread = failed.count > 0;
    losses_release(&failed);
    if (t->ask->metadata.has_primary)
        return is_unread ? UNREAD_TEXT : nullptr;
    if (is_unread)
        losses_add(&s->found, LOSS_STOPS, POLICY_REASON, UNREAD_TEXT);
    stop = losses_first_stop(&s->found);
    return stop != NULL && application_serves_alone(t) ? stop : NULL;
}

int refuse_losses(struct op_tick *t, struct object_plan *plan)
{
    const bool has_primary = t->ask->metadata.has_primary;
    struct loss_search s = {0};
    const char *stop;
    int code = 0;

    if (has_primary && !may_delay_move(t))
        return 0;
    stop = find_stop(t, &s);
    /* A Canary may stay stopped for weeks, so only one that would continue asks the server. */
    if (stop == NULL && !has_primary && finds_new_kinds(t->op))
        stop = find_stop(t, &s);
    if (stop != NULL) {
        struct losses failed = failed_lists(&s.found);

        code = plan_fail(plan, -EEXIST, "%s", stop);
        routes_report_losses(t, &failed);
        losses_release(&failed);
    } else if (s.awaits_list) {
        code = plan_fail(plan, -EBUSY, "waiting for the lists of policies");
    } else if (!has_primary && s.found.count > 0) {
        routes_report_losses(t, &s.found);
    }
    losses_release(&s.found);
    return code;
}
