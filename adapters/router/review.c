/* Looks at a route without writing it: may it be written, and does anybody serve it? */
#include <errno.h>
#include <string.h>

#include "adapters/router/build.h"
#include "adapters/router/found.h"
#include "adapters/router/limits.h"
#include "adapters/router/reach.h"
#include "adapters/router/route_status.h"
#include "adapters/router/service_found.h"

struct refusal {
    struct call *c;
    bool splits;
};

static void refuse_fault(void *ctx, const struct limit *fault)
{
    const struct refusal *r = ctx;
    struct call *c = r->c;
    bool refused = fault->kind == LIMIT_PATTERN ? deviates(c->options, NAME_REFUSAL)
                                                : r->splits && deviates(c->options, REFUSE_EMPTY);

    if (c->match == NULL && strstr(fault->path, ".analysis.match") != NULL)
        return; /* the route leaves the A/B test out for now */
    if (refused && c->plan->code == 0)
        (void)plan_fail(c->plan, -EINVAL, "no route is written for %s: %s; %s", fault->path + 1,
                        fault->what, fault->instead);
}

/* The name of a port in the apex Service may rule a strategy out. */
static bool has_opaque_port(const struct call *c)
{
    struct object_plan unused;
    struct call look;
    bool opaque;

    if (c->router != &router_istio ||
        (c->match == NULL && !c->analysis->mirror && !c->request->canary->spec.tester_header))
        return false;
    call_begin(&look, c->request, &unused);
    opaque = service_look_at_ports(&look) == 0 && look.is_opaque;
    (void)call_end(&look);
    plan_release(&unused);
    return opaque;
}

int call_refuse_faults(struct call *c, bool splits)
{
    provider_faults(c->request->canary, splits && has_opaque_port(c), refuse_fault,
                    &(struct refusal){c, splits});
    return c->plan->code;
}

static void refuse_loss(struct call *c, const struct resource *r, const cJSON *live)
{
    cJSON *found = reach_of_object(live, r, c->ns),
          *own = reach_of_canary(c->request->canary, r, c->ns);
    struct strbuf what = STRBUF_INIT, instead = STRBUF_INIT;

    reach_name(own, c->names.apex);
    if (reach_is_lost(found, own, &what, &instead))
        (void)plan_fail(c->plan, -EEXIST, "%s: %s", strbuf_str(&what), strbuf_str(&instead));
    strbuf_release(&what);
    strbuf_release(&instead);
    json_free(found);
    json_free(own);
}

int router_may_take_over(const struct router_request *q, struct object_plan *ret_plan)
{
    const struct resource *r = reach_resource(q->canary, q->object);
    cJSON *live = NULL;
    struct call c;

    call_begin(&c, q, ret_plan);
    if (deviates(c.options, KEEP_SERVING) && call_refuse_faults(&c, true) == 0 && r != NULL &&
        plan_get(c.plan, r, c.names.apex, &live) == 0 && found_is_untouched(&c, live))
        refuse_loss(&c, r, live);
    json_free(live);
    return call_end(&c);
}

static void refuse_bypass(void *ctx, const struct limit *bypass)
{
    struct call *c = ctx;

    if (c->plan->code == 0)
        (void)plan_fail(c->plan, ROUTER_BYPASSED, "%s; %s", bypass->what, bypass->instead);
}

int router_review(const struct router_request *q, struct object_plan *ret_plan)
{
    const struct resource *r = reach_resource(q->canary, q->object);
    cJSON *live = NULL;
    struct call c;

    call_begin(&c, q, ret_plan);
    if (call_refuse_faults(&c, true) == 0 &&
        (c.router == &router_contour || c.router == &router_gateway) &&
        plan_get(c.plan, r, c.names.apex, &live) == 0) {
        if (r == &RESOURCE_CONTOUR_HTTPPROXY)
            (void)route_status_of_proxy(&c, live, true);
        else
            (void)route_status_of_parents(&c, live, r->kind, true);
    }
    if (c.plan->code == 0 && c.router == &router_istio && service_look_at_ports(&c) == 0)
        provider_bypasses(q->canary, c.is_tls, c.is_headless, refuse_bypass, &c);
    json_free(live);
    return call_end(&c);
}
