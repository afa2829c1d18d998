#include "adapters/router/route_size.h"

#include <string.h>

#include "adapters/manifest/defaults.h"
#include "adapters/manifest/salvage.h"

enum {
    KIB = 1024,
    ROUTE_KIB_MAX = 1024,
    FLAGGER_KIB_MAX = 6144, /* about what an API server stores, where Flagger stops too */
    RULE_BYTES = 512,       /* the destinations of one rule */
    CONDITION_BYTES = 128,  /* a condition that the operator adds, without its texts */
};

struct estimate {
    uint64_t rules, matches, bytes; /* the bytes are those of the matches */
};

/* Add a rule that pairs each of `count` conditions, of `bytes` in all, with each path. */
static void add_rule(struct estimate *e, const struct estimate *paths, uint64_t count,
                     uint64_t bytes)
{
    e->rules++;
    e->matches += count * paths->matches;
    e->bytes += count * paths->bytes + paths->matches * bytes;
}

static void add_header_rule(struct estimate *e, const struct estimate *paths, const char *name,
                            const char *value)
{
    if (name != NULL && *name != '\0')
        add_rule(e, paths, 1, CONDITION_BYTES + strlen(name) + (value ? strlen(value) : 0));
}

/* Estimate the rules during a release, when the route has the most. */
static struct estimate estimate_rules(const struct call *c)
{
    const struct spec *spec = &c->request->canary->spec;
    const cJSON *match = c->service->match;
    struct estimate paths = {1, 1, 0};
    struct estimate all;

    if (c->router == &router_contour)
        paths.bytes = strlen(call_first_prefix(c));
    else if (!json_is_empty(match))
        paths = (struct estimate){1, json_count(match), manifest_size(match)};
    all = paths;
    if (c->match != NULL)
        add_rule(&all, &paths, json_count(c->match), manifest_size(c->match));
    add_header_rule(&all, &paths, spec->tester_header, spec->tester_value);
    if (c->affinity != NULL) {
        const struct session_cookies *stored = &c->plan->cookies;

        add_header_rule(&all, &paths, c->affinity->cookie_name,
                        strlen(stored->session) > strlen(stored->previous) ? stored->session
                                                                           : stored->previous);
        add_header_rule(&all, &paths, c->affinity->primary_cookie_name, stored->primary);
    }
    return all;
}

/* Estimate what every rule repeats beside its matches. */
static uint64_t settings_bytes(const struct call *c)
{
    const struct service_spec *s = c->service;
    const cJSON *found = json_get(c->found_proxy, "routes");
    const cJSON *const parts[] = {s->rewrite, s->retries, s->cors_policy, s->headers,
                                  s->mirror,  c->kept,    c->filters};
    uint64_t bytes =
        RULE_BYTES + 2 * strlen(c->names.apex) + strlen(s->timeout) + strlen(s->backend_timeout);
    uint64_t largest = 0;

    for (size_t i = 0; i < sizeof parts / sizeof(cJSON *); i++)
        bytes += manifest_size(parts[i]);
    for (const cJSON *r = found ? found->child : NULL; r != NULL; r = r->next) {
        const uint64_t size = manifest_size(r) - manifest_size(json_get(r, "conditions"));

        largest = size > largest ? size : largest;
    }
    if (c->affinity != NULL)
        bytes += manifest_size(json_get(canary_analysis_json(json_get(c->request->object, "spec")),
                                        "sessionAffinity"));
    return bytes > largest ? bytes : largest;
}

static uint64_t route_bytes(const struct call *c)
{
    const struct estimate e = estimate_rules(c);
    const bool has_rule_per_match =
        c->router == &router_contour || (c->router == &router_gateway && c->service->rewrite);
    const uint64_t one_port =
        e.bytes + (has_rule_per_match ? e.matches : e.rules) * settings_bytes(c);

    return one_port + json_count(c->other_ports) * (one_port + e.matches * CONDITION_BYTES);
}

int route_size_check(struct call *c)
{
    const int most = deviates(c->options, NAME_REFUSAL) ? ROUTE_KIB_MAX : FLAGGER_KIB_MAX;
    uint64_t kib;

    /* The other routers write each part of the Canary only a few times. */
    if (c->plan->code != 0 || (c->router != &router_istio && c->router != &router_gateway &&
                               c->router != &router_contour))
        return c->plan->code;
    if (!c->match && !c->service->match && !c->other_ports)
        return 0;
    kib = (route_bytes(c) + KIB - 1) / KIB;
    if (kib <= (uint64_t)most)
        return 0;
    return plan_fail(c->plan, -EINVAL,
                     "no route is written: it would take about %llu KiB, and the limit is %d KiB; "
                     "shorten spec.analysis.match or spec.service.match%s",
                     (unsigned long long)kib, most,
                     json_is_empty(c->other_ports) ? "" : ", or give the Service fewer ports");
}
