#include "adapters/router/router.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/ab_match.h"
#include "adapters/router/build.h"

bool router_reconciles_first(const char *provider)
{
    return strncmp(provider, "appmesh", strlen("appmesh")) == 0;
}

void call_begin(struct call *c, const struct router_request *q, struct object_plan *plan)
{
    const cJSON *status = json_get(q->object, "status");

    plan_open(plan, q->world, q->canary->spec.ns);
    plan->cookies.session = build_dup(json_text(status, "sessionAffinityCookie"));
    plan->cookies.previous = build_dup(json_text(status, "previousSessionAffinityCookie"));
    plan->cookies.primary = build_dup(json_text(status, "primarySessionAffinityCookie"));

    memset(c, 0, sizeof(*c));
    c->request = q;
    c->options = q->options;
    c->provider = q->canary->spec.provider;
    c->router = router_find(c->provider);
    c->spec = &q->canary->objects;
    c->service = &c->spec->service;
    c->analysis = &c->spec->analysis;
    c->affinity = c->analysis->affinity.given ? &c->analysis->affinity : NULL;
    c->match =
        json_is_empty(c->analysis->match) || c->options->ignore_match ? NULL : c->analysis->match;
    c->ns = q->canary->spec.ns;
    c->name = q->canary->spec.name;
    c->phase = json_text(status, "phase");
    c->port = c->service->port;
    c->names.apex = c->spec->apex;
    c->names.primary = build_join(c->spec->apex, "-primary");
    c->names.canary = build_join(c->spec->apex, "-canary");
    c->plan = plan;
}

int call_end(struct call *c)
{
    free(c->names.primary);
    free(c->names.canary);
    free(c->found_port_name);
    free(c->found_scheme);
    json_free(c->found_proxy);
    json_free(c->other_ports);
    json_free(c->kept);
    json_free(c->given);
    json_free(c->filters);
    strbuf_release(&c->label);
    return c->plan->code;
}

int router_reconcile(const struct router_request *q, struct object_plan *ret_plan)
{
    struct call c;

    call_begin(&c, q, ret_plan);
    if (ab_match_check(&c) == 0 && call_refuse_faults(&c, false) == 0)
        (void)c.router->reconcile(&c);
    return call_end(&c);
}

int router_get(const struct router_request *q, struct routing *ret_routing,
               struct object_plan *ret_plan)
{
    struct routing routing = {0, 0, false};
    struct call c;
    int code;

    call_begin(&c, q, ret_plan);
    /* The route at rest works for any strategy, but no release may use it for this one. */
    if (c.router->get(&c, &routing) == 0 && call_refuse_faults(&c, true) != 0)
        ret_plan->code = ROUTER_REFUSED;
    code = call_end(&c);
    if (code == 0 || code == ROUTER_REFUSED)
        *ret_routing = routing;
    return code;
}

int router_set(const struct router_request *q, const struct routing *routing,
               struct object_plan *ret_plan)
{
    struct call c;

    call_begin(&c, q, ret_plan);
    if ((routing->canary == 0 || ab_match_check(&c) == 0) &&
        call_refuse_faults(&c, routing->canary > 0 || routing->mirror) == 0)
        (void)c.router->set(&c, routing);
    return call_end(&c);
}

int router_finalize(const struct router_request *q, struct object_plan *ret_plan)
{
    struct call c;

    call_begin(&c, q, ret_plan);
    (void)c.router->finalize(&c);
    return call_end(&c);
}
