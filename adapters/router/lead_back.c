/*
 * The way back to the primary, whatever the Canary says: the objects stay as they are in the
 * cluster, and nothing but their weights changes. So no server refuses it for a part of the route
 * that somebody has just edited.
 *
 * All routers write a split as a list of destinations with a member `weight`.
 */
#include <stdlib.h>

#include "adapters/router/build.h"
#include "adapters/router/destination.h"
#include "adapters/router/testers.h"

static bool is_split(const cJSON *list)
{
    const cJSON *d = cJSON_IsArray(list) ? list->child : NULL;

    while (d != NULL && json_get(d, "weight") == NULL)
        d = d->next;
    return d != NULL;
}

/* Set a destination's weight. Keep it a string if it is one, as in TrafficSplits of v1alpha1. */
static void set_weight(cJSON *destination, int64_t weight)
{
    bool text = cJSON_IsString(json_get(destination, "weight"));

    build_set(destination, "weight", text ? build_strf("%lld", (long long)weight)
                                          : build_int(weight));
}

struct turn {
    char *primary, *canary; /* the names of the two Services */
    int64_t weight;         /* of the canary */
    bool done;              /* a weight was set */
    const struct spec *spec;
};

static bool leads_to(const struct turn *t, const cJSON *destination, const char *service)
{
    return destination_is_service(destination_name(destination), t->spec->ns, service);
}

/*
 * Set the canary's and the primary's weights in one list of destinations. Returns true if the
 * canary must get no traffic, but the list has the canary without the primary, so no weight helps.
 */
static bool turn_split(struct turn *t, cJSON *list)
{
    bool primary = false, canary = false;

    for (const cJSON *d = list->child; d != NULL; d = d->next) {
        canary = canary || leads_to(t, d, t->canary);
        primary = primary || leads_to(t, d, t->primary);
    }
    if (t->weight > 0 && !(primary && canary))
        return false;
    for (cJSON *d = list->child; d != NULL; d = d->next) {
        if (leads_to(t, d, t->canary))
            set_weight(d, t->weight);
        else if (leads_to(t, d, t->primary))
            set_weight(d, 100 - t->weight);
    }
    t->done = t->done || primary;
    return canary && !primary;
}

/*
 * Set the weights of every split below `v`. At weight 0, remove a rule for the canary alone, such
 * as that for session cookies, so that its traffic falls to the next rule. Returns true if `v`
 * itself must be removed.
 */
static bool turn(struct turn *t, cJSON *v)
{
    const int64_t weight = t->weight;
    bool goes = false;
    cJSON *next;

    if (is_split(v))
        return turn_split(t, v);
    if (cJSON_IsObject(v) && testers_own_rule(t->spec, v))
        t->weight = testers_weight(weight);
    for (cJSON *child = v->child; child != NULL; child = next) {
        next = child->next;
        if (!turn(t, child))
            continue;
        if (cJSON_IsArray(v))
            json_free(cJSON_DetachItemViaPointer(v, child));
        else
            goes = true;
    }
    t->weight = weight;
    return goes;
}

/*
 * Replace the object of the planned write `w` with the live one, with only its weights changed. If
 * the weights are not in the spec, as in an Ingress, keep the planned write, which changes nothing
 * else.
 */
static int keep_the_rest(struct object_plan *plan, struct object_write *w, struct turn *t)
{
    cJSON *live = NULL;
    int code = plan_get_in(plan, w->resource, w->ns, w->name, &live);

    if (code != 0)
        return plan_fail(plan, code, "%s %s.%s get query error: %s", w->resource->kind, w->name,
                         w->ns, plan_api_error(plan));
    live = build_own(live);
    t->done = false;
    (void)turn(t, json_get(live, "spec"));
    if (t->done) {
        json_free(w->object);
        w->object = live;
    } else {
        json_free(live);
    }
    return 0;
}

/*
 * An object reader that intercepts a router's reads. It plans to write back the first object that
 * splits traffic, with the new weights.
 */
struct turning_reader {
    struct object_plan *plan;
    struct turn *turn;
};

static int get_and_turn(void *self, const struct resource *r, const char *ns, const char *name,
                        cJSON **ret_object, struct strbuf *reterr_text)
{
    struct turning_reader *t = self;
    int code = t->plan->reader->get(t->plan->reader->self, r, ns, name, ret_object, reterr_text);
    cJSON *object = code == 0 && t->plan->count == 0 ? build_copy(*ret_object) : NULL;

    t->turn->done = false;
    if (json_get(object, "spec") != NULL)
        (void)turn(t->turn, json_get(object, "spec"));
    if (t->turn->done)
        plan_write(t->plan, WRITE_PUT, r, name, object, "%s %s.%s update error: ", r->kind, name,
                   ns);
    else
        json_free(object);
    return code;
}

/*
 * Replace the `failed` plan with one that sets the weights in the live route, if there is one. A
 * router that cannot plan its route from the spec still knows where to read the weights.
 */
static void turn_what_is_read(const struct router_request *q, struct turn *t,
                              struct object_plan *failed)
{
    struct object_plan plan, unused;
    struct turning_reader self = {&plan, t};
    struct object_reader reader = {&self, get_and_turn};
    struct router_request reading = *q;
    struct routing routing;

    plan_open(&plan, q->world, q->canary->spec.ns);
    reading.world = &reader;
    (void)router_get(&reading, &routing, &unused);
    plan_release(&unused);
    if (plan.count == 0) {
        plan_release(&plan);
        return;
    }
    plan_release(failed);
    *failed = plan;
}

int router_set_weight(const struct router_request *q, int64_t canary, struct object_plan *ret_plan)
{
    const char *apex = q->canary->objects.apex;
    struct turn t = {build_join(apex, "-primary"), build_join(apex, "-canary"), canary, false,
                     &q->canary->spec};
    int code = router_set(q, &(struct routing){100 - canary, canary, false}, ret_plan);

    if (code != 0)
        turn_what_is_read(q, &t, ret_plan);
    for (size_t i = 0; code == 0 && i < ret_plan->count; i++) {
        if (ret_plan->writes[i].verb == WRITE_PUT)
            code = keep_the_rest(ret_plan, &ret_plan->writes[i], &t);
    }
    ret_plan->cookies_changed = false; /* they may still stand in the route */
    free(t.primary);
    free(t.canary);
    return ret_plan->code;
}
