/*
 * Stories drawn from seeds, as people would write them: a Canary, releases good and bad, and
 * troubles (troubles.c).
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "testbed/story/rules.h"
#include "engine/least.h"
#include "testbed/swarm/draft.h"
#include "testbed/swarm/swarm.h"

#define REST_S 1500 /* after the last thing that happens */
#define MIN_READY_STREAM 21 /* of the seed's randomness */

int64_t draft_between(struct draft *d, int64_t low, int64_t high)
{
    return low + (int64_t)rng_below(&d->r, (uint64_t)(high - low + 1));
}

bool draft_chance(struct draft *d, uint32_t percent)
{
    return rng_chance(&d->r, percent * 10000);
}

int draft_number(struct draft *d, int low, int high)
{
    return (int)draft_between(d, low, high);
}

void draft_happen(struct draft *d, int64_t at_ms, const char *format, ...)
{
    struct draft_line *l;
    va_list args;

    if (d->line_count == LINES_MAX)
        return;
    l = &d->lines[d->line_count];
    l->at_ms = at_ms;
    l->order = d->line_count++;
    va_start(args, format);
    vsnprintf(l->text, sizeof(l->text), format, args);
    va_end(args);
}

int64_t draft_under_way(struct draft *d)
{
    return (d->release_s + d->interval_s) * 1000 +
           draft_between(d, 0, ((d->steps + 3) * d->interval_s + d->steps * d->gather_s) * 1000);
}

void draft_item(struct strbuf *b, const char *format, ...)
{
    va_list args;

    if (b->len > 0)
        strbuf_adds(b, ", ");
    va_start(args, format);
    strbuf_addv(b, format, args);
    va_end(args);
}

/* ---- the Canary and its releases ---- */

/* One in five has no mesh and takes its steps by pods; one in ten waits for a person. */
static void draw_kind_of_steps(struct draft *d, struct rng *r)
{
    bool by_pods = rng_chance(r, 300000), worker = rng_chance(r, 300000),
         no_surge = rng_chance(r, 300000), manual = rng_chance(r, 100000);
    int64_t replicas = 2 + (int64_t)rng_below(r, 11);

    d->manual = manual;
    d->by_pods = by_pods && d->strategy != MATCHES;
    d->recreates = rng_chance(r, 60000) && !(d->by_pods && no_surge);
    if (!d->by_pods)
        return;
    d->provider = "kubernetes";
    d->worker = worker && d->strategy == STEPS;
    d->no_surge = no_surge;
    d->replicas = replicas;
    draft_item(&d->annotations, "coalmine.dev/weight-by: pods");
    if (d->worker)
        draft_item(&d->spec, "service: null");
}

/* The person looks every few minutes, and approves whatever waits. */
static void draw_approvals(struct draft *d, struct rng *r)
{
    bool at_step = rng_chance(r, 700000) && d->strategy == STEPS;
    int64_t at = d->release_s * 1000;

    d->calm = false;
    draft_item(&d->annotations, "coalmine.dev/step-lengths: %s=manual",
               at_step ? "10" : "promotion");
    for (int i = 0; i < 4; i++) {
        at += 1000 + (int64_t)rng_below(r, 300000);
        draft_happen(d, at, "command: approve");
    }
}

static void draw_canary(struct draft *d, struct rng *steps)
{
    static const char *const meshes[] = {"istio", "istio", "gatewayapi:v1", "contour", "traefik"};
    static const int64_t intervals[] = {10, 10, 20, 60};

    d->strategy = (enum strategy)draft_between(d, 0, 2);
    d->provider = meshes[draft_between(d, 0, 4)];
    if (d->strategy == ITERATIONS && draft_chance(d, 40))
        d->provider = "kubernetes";
    if (d->strategy == MATCHES && strcmp(d->provider, "traefik") == 0)
        d->provider = "istio"; /* Traefik's routes cannot tell requests apart */
    d->interval_s = intervals[draft_between(d, 0, 3)];
    d->threshold = draft_between(d, 1, 5);
    d->steps = draft_between(d, 1, 4);
    d->replicas = draft_between(d, 1, 4);
    d->release_s = draft_between(d, 3 * d->interval_s, 4 * d->interval_s);
    if (d->in_place)
        draw_in_place_canary(d);
    else
        draw_kind_of_steps(d, steps);
    if (strcmp(d->provider, "gatewayapi:v1") == 0)
        draft_item(&d->spec,
                   "service: {port: 80, gatewayRefs: [{name: gateway, namespace: mesh}]}");
    d->service = d->spec.len > 0;
    d->deadline_s = draft_between(d, 1, 10) * 60;
    draft_item(&d->analysis, "interval: %ds, threshold: %d", (int)d->interval_s, (int)d->threshold);
    if (d->strategy == STEPS)
        draft_item(&d->analysis, "maxWeight: %d, stepWeight: 10", (int)d->steps * 10);
    else
        draft_item(&d->analysis, "iterations: %d", (int)d->steps);
    if (d->strategy == MATCHES)
        draft_item(&d->analysis, "match: [{headers: {x-canary: {exact: \"yes\"}}}]");
}

static void draw_releases(struct draft *d)
{
    int64_t at = d->release_s * 1000 + draft_between(d, 0, 999);

    draft_happen(d, at, "deploy: v2");
    if (draft_chance(d, 30)) {
        d->good = false;
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: 10}}");
    }
    if (draft_chance(d, 20)) {
        d->calm = false;
        draft_happen(d, draft_under_way(d) + 300000, "deploy: v4");
    }
}

/* ---- the file ---- */

static void write_flow(struct strbuf *out, const char *name, const struct strbuf *items)
{
    if (items->len > 0)
        strbuf_addf(out, "%s: {%s}\n", name, strbuf_str(items));
}

static int by_time(const void *a, const void *b)
{
    const struct draft_line *x = a, *y = b;

    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return x->order < y->order ? -1 : 1;
}

static void write_operator(const struct draft *d, struct strbuf *out)
{
    struct strbuf options = STRBUF_INIT;

    if (d->untracked)
        draft_item(&options, "enable-config-tracking: false");
    if (d->takes_turns)
        draft_item(&options, "max-rollouts: 1");
    write_flow(out, "operator", &options);
    strbuf_release(&options);
}

/* Version vN listens on port 8080 + N, and has N in a label. */
static void write_deployment(const struct draft *d, int version, struct strbuf *out)
{
    strbuf_adds(out, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: "
                     "{template: {");
    if (d->port != PORT_NONE && !d->in_place)
        strbuf_addf(out, "metadata: {labels: {" VERSION_LABEL ": v%d}}, ", version);
    strbuf_addf(out, "spec: {containers: [{name: podinfo, image: \"podinfo:v%d\"", version);
    if (d->config || d->secret)
        strbuf_addf(out, ", envFrom: [%s%s%s]", d->config ? "{configMapRef: {name: settings}}" : "",
                    d->config && d->secret ? ", " : "", d->secret ? "{secretRef: {name: db}}" : "");
    if (d->port != PORT_NONE)
        strbuf_addf(out, ", ports: [{%scontainerPort: %d}]",
                    d->port == PORT_NAMED ? "name: web, " : "", 8080 + version);
    strbuf_adds(out, "}]}}}}");
}

/* Where ports move, the commit of a release changes the Deployment's and the Canary's too. */
static void write_line(const struct draft *d, const struct draft_line *l, struct strbuf *out)
{
    static const char deploy[] = "deploy: v";
    /* An undo of the target alone would leave the Canary with a port that it does not have. */
    const bool reverts = d->port != PORT_NONE && strcmp(l->text, "undo: canary") == 0;
    const char *text = reverts ? "deploy: v1" : l->text;
    const char *action = d->port != PORT_NONE ? strstr(text, deploy) : NULL;
    int version = action ? (int)strtol(action + strlen(deploy), NULL, 10) : 0;

    strbuf_addf(out, "- {at: %lldms, %s}\n", (long long)l->at_ms, text);
    if (action == NULL)
        return;
    strbuf_addf(out, "- {at: %lldms, %.*sapply: ", (long long)l->at_ms, (int)(action - text), text);
    write_deployment(d, version, out);
    strbuf_addf(out, "}\n- {at: %lldms, %.*sedit: {service: {targetPort: %d}}}\n",
                (long long)l->at_ms, (int)(action - text), text, 8080 + version);
}

/* The Service and the route by which the app is reached before the Canary comes. */
static void write_old_routes(const struct draft *d, struct strbuf *out)
{
    strbuf_addf(out,
                "--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: "
                "{app: podinfo}, ports: [{name: http, port: 80, targetPort: %d}]}}\n",
                d->port != PORT_NONE ? 8081 : 80);
    if (strcmp(d->provider, "contour") == 0)
        strbuf_adds(out, "--- {apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: "
                         "podinfo}, spec: {virtualhost: {fqdn: a.example.com}, routes: [{services: "
                         "[{name: podinfo, port: 80}]}]}}\n");
    else if (strcmp(d->provider, "istio") == 0)
        strbuf_adds(out,
                    "--- {apiVersion: networking.istio.io/v1beta1, kind: VirtualService, metadata: "
                    "{name: podinfo}, spec: {hosts: [a.example.com], gateways: [public], http: "
                    "[{route: [{destination: {host: podinfo}}]}]}}\n" DRAWN_CANARY
                    "}, spec: {service: {hosts: [a.example.com], gateways: [public]}}}\n");
}

static void write_documents(const struct draft *d, struct strbuf *out)
{
    if (d->config)
        strbuf_adds(out, "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
                         "{color: red}}\n");
    if (d->config || d->secret || d->port != PORT_NONE) {
        strbuf_adds(out, "--- ");
        write_deployment(d, 1, out);
        strbuf_addc(out, '\n');
    }
    if (d->no_surge)
        strbuf_adds(out, "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, "
                         "spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}}}\n");
    if (d->recreates)
        strbuf_adds(out, "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, "
                         "spec: {strategy: {type: Recreate, rollingUpdate: null}}}\n");
    if (d->port != PORT_NONE)
        strbuf_adds(out, DRAWN_CANARY "}, spec: {service: {targetPort: 8081}}}\n");
    if (d->taken_over)
        write_old_routes(d, out);
    strbuf_adds(out, strbuf_str(&d->documents));
    if (d->annotations.len > 0)
        strbuf_addf(out, DRAWN_CANARY ", annotations: {%s}}}\n", strbuf_str(&d->annotations));
}

static void write_draft(struct draft *d, uint64_t seed, struct strbuf *out)
{
    int64_t last = d->release_s * 1000, startup = draft_between(d, 1, 15);
    const int64_t stale_ms = d->in_place ? swarm_draw_stale_status(seed) : 0;

    strbuf_addf(out, "life: v1\ntitle: seed %llu\nseed: %llu\n", (unsigned long long)seed,
                (unsigned long long)seed);
    if (d->webhooks.len > 0)
        draft_item(&d->analysis, "webhooks: [%s]", strbuf_str(&d->webhooks));
    draft_item(&d->spec, "provider: %s, progressDeadlineSeconds: %d, analysis: {%s}", d->provider,
               (int)d->deadline_s, strbuf_str(&d->analysis));
    write_flow(out, "canary", &d->spec);
    strbuf_addf(out, "world: {replicas: %d, startup: %ds", (int)d->replicas,
                (int)(d->startup_s > 0 ? d->startup_s : startup));
    if (d->load > 0)
        strbuf_addf(out, ", load: %d", (int)d->load);
    if (d->traffic > 0)
        strbuf_addf(out, ", traffic: %d", (int)d->traffic);
    if (stale_ms > 0)
        strbuf_addf(out, ", staleStatus: %dms", (int)stale_ms);
    if (d->starts_broken)
        strbuf_adds(out, ", broken: v1");
    strbuf_adds(out, "}\n");
    write_operator(d, out);
    write_flow(out, "metrics", &d->metrics);
    write_flow(out, "hooks", &d->hooks);
    strbuf_adds(out, "timeline:\n");
    qsort(d->lines, d->line_count, sizeof(d->lines[0]), by_time);
    for (size_t i = 0; i < d->line_count; i++) {
        write_line(d, &d->lines[i], out);
        last = d->lines[i].at_ms > last ? d->lines[i].at_ms : last;
    }
    last = last / 1000 + REST_S + (d->steps + d->threshold) * d->gather_s;
    strbuf_addf(out, "until: %llds\n", (long long)last);
    if (d->good && d->calm)
        strbuf_addf(
            out, "expect: {promoted: v2, canaryWeight: 0, states: [{at: %llds, promoted: v1}]}\n",
            (long long)(d->opens_s > d->release_s ? d->opens_s : d->release_s));
    else if (d->ends_with)
        strbuf_addf(out, "expect: {%s}\n", d->ends_with);
    write_documents(d, out);
}

static struct draft *new_draft(uint64_t seed, uint64_t troubles)
{
    struct draft *d = calloc(1, sizeof(*d));

    if (d == NULL)
        return NULL;
    d->r = rng_init(seed, 0, 1);
    d->good = d->calm = true;
    d->in_place = (troubles & TROUBLES_IN_PLACE) != 0;
    return d;
}

static void write_and_free(struct draft *d, uint64_t seed, struct strbuf *out)
{
    write_draft(d, seed, out);
    strbuf_release(&d->spec);
    strbuf_release(&d->analysis);
    strbuf_release(&d->webhooks);
    strbuf_release(&d->metrics);
    strbuf_release(&d->hooks);
    strbuf_release(&d->annotations);
    strbuf_release(&d->documents);
    free(d);
}

/* It is short enough for the takeover, the deadline and the end of the life. */
static void draw_min_ready(struct draft *d, uint64_t seed)
{
    struct rng r = rng_init(seed, 0, MIN_READY_STREAM);
    const int64_t most_s = least(least(d->release_s, d->deadline_s) - 25, REST_S / 3 / d->replicas);

    if (d->in_place && d->startup_s == 0 && most_s > 1 && rng_below(&r, 4) == 0)
        strbuf_addf(&d->documents,
                    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: "
                    "{minReadySeconds: %d}}\n",
                    (int)(most_s - (int64_t)rng_below(&r, (uint64_t)most_s / 2)));
}

void story_draw(uint64_t seed, uint64_t troubles, struct strbuf *out)
{
    struct draft *d = new_draft(seed, troubles);
    struct rng steps = rng_init(seed, 0, 8);

    if (d == NULL)
        return;
    d->has_troubles = (troubles & troubles_all()) != 0;
    draw_canary(d, &steps);
    draw_releases(d);
    if (d->manual)
        draw_approvals(d, &steps);
    if (d->in_place)
        draw_in_place_troubles(d, troubles);
    else
        troubles_draw(d, troubles);
    if (troubles & TROUBLES_VERDICTS)
        draw_verdicts(d, seed);
    if (troubles & TROUBLES_EVERYDAY)
        draw_everyday(d, seed);
    draw_quota(d);
    draw_min_ready(d, seed);
    draw_crash_loop(d);
    draw_policies(d, seed);
    write_and_free(d, seed, out);
}

void story_draw_first_canary(uint64_t seed, uint64_t troubles, struct strbuf *out)
{
    struct draft *d = new_draft(seed, troubles);

    if (d == NULL)
        return;
    draw_first_canary(d);
    draw_first_releases(d);
    write_and_free(d, seed, out);
}
