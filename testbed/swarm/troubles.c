/* What goes wrong in stories of chance. Most of it does not heal. */
#include "testbed/swarm/troubles.h"

#include <string.h>

#include "testbed/story/rules.h"
#include "testbed/swarm/draft.h"

enum { TROUBLES_MAX = 3 }; /* in one life */

static void add_webhook(struct draft *d, const char *name, const char *type)
{
    draft_item(&d->webhooks, "{name: %s, type: %s, url: \"http://%s/\"}", name, type, name);
}

static void fail_later(struct draft *d, int64_t at_ms)
{
    d->good = false;
    draft_happen(d, at_ms, "metrics: {request-success-rate: 10}");
}

static void no_room(struct draft *d)
{
    int64_t at = draft_under_way(d);
    const char *side = draft_chance(d, 50) ? "primary" : "canary";
    int wanted = draft_number(d, 4, 9), room = draft_number(d, 1, 3);

    d->calm = false;
    draft_happen(d, at, "scale: {%s: %d}", side, wanted);
    draft_happen(d, at, "pods: {%s: %d}", side, room);
    if (draft_chance(d, 70))
        fail_later(d, at + draft_between(d, 0, 20000));
}

static void some_pods_away(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int left = draft_number(d, 1, (int)d->replicas);

    d->calm = false;
    draft_happen(d, at, "pods: {canary: %d}", left);
    if (draft_chance(d, 70))
        fail_later(d, draft_under_way(d));
}

static void spec_that_cannot_be_run(struct draft *d)
{
    d->calm = false;
    draft_happen(d, draft_under_way(d),
                 "apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                 "annotations: {coalmine.dev/metric-error-budget: ten minutes}}}");
    if (draft_chance(d, 70))
        fail_later(d, draft_under_way(d));
}

/* If they all fail, the verdict is certain. If none does, only the clock ends the release. */
static void few_requests(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int requests = draft_number(d, 1, 99);

    if (d->judged)
        return;
    d->judged = true;
    d->calm = d->good = false;
    draft_item(&d->annotations,
               "coalmine.dev/judge.request-success-rate: threshold min-samples=100");
    draft_happen(d, at, "metrics: {request-success-rate: {value: %d, requests: %d}}",
                 requests % 2 ? 0 : 100, requests);
}

/* Less than `threshold` checks in a row find no answer, again and again. */
static void unread_now_and_then(struct draft *d)
{
    int64_t at = (d->release_s + 2 * d->interval_s) * 1000 + 500,
            row = draft_chance(d, 50) ? 1 : d->threshold - 1;

    if (d->threshold < 2)
        return;
    if (d->interval_s >= 20) /* they may be unread for as long: some more checks than that */
        d->deadline_s = (row + draft_between(d, 1, 2)) * d->interval_s;
    for (int i = 0; i < 5; i++) {
        draft_happen(d, at, "metrics: {request-success-rate: {error: starting}}");
        draft_happen(d, at + row * d->interval_s * 1000, "metrics: {request-success-rate: 100}");
        at += (row + 1) * d->interval_s * 1000;
    }
}

/* v2 fails, and its repair comes before the rollback. What a judge has counted is not the repair's.
 */
static void repaired_in_time(struct draft *d)
{
    if (d->metrics.len == 0)
        draft_item(&d->metrics, "request-success-rate: {versions: {v2: 10}}");
    if (!d->judged)
        draft_item(&d->annotations, "coalmine.dev/judge.request-success-rate: k-of-n k=1 n=8");
    d->judged = true;
    d->good = d->calm = false;
    draft_happen(d, draft_under_way(d), "deploy: v7");
}

/* One side has no pods from before the release. The fix comes at about the deadline. */
static void repaired_late(struct draft *d)
{
    const char *side = draft_chance(d, 50) ? "canary" : "primary";
    int64_t at = (d->release_s + d->deadline_s) * 1000 + draft_between(d, -20000, 20000);

    d->calm = false;
    draft_happen(d, (d->release_s - 1) * 1000, "pods: {%s: down}", side);
    draft_happen(d, at, "deploy: v8");
    draft_happen(d, at + draft_between(d, 0, (d->steps + 5) * d->interval_s * 1000),
                 "pods: {%s: up}", side);
}

static void push_during_a_pause(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->calm = false;
    draft_happen(d, at, "command: pause");
    draft_happen(d, at + draft_between(d, 1000, 60000), "deploy: v3");
}

static void pods_that_fall(struct draft *d)
{
    int64_t at = draft_under_way(d);
    const char *side = draft_chance(d, 70) ? "canary" : "primary";

    d->calm = false;
    draft_happen(d, at, "pods: {%s: down}", side);
    if (draft_chance(d, 40))
        draft_happen(d, at + draft_between(d, 5000, 120000), "pods: {%s: up}", side);
    else if (strcmp(side, "primary") == 0)
        d->primary_falls_ms = at;
}

static void scaled_to_zero(struct draft *d)
{
    d->calm = false;
    draft_happen(d, draft_under_way(d), "scale: 0");
}

static void other_hands_on_routes(struct draft *d)
{
    int64_t at = draft_under_way(d) + (draft_chance(d, 50) ? 0 : 600000);
    int canary = draft_number(d, 1, 10) * 10;

    if (d->other_default || d->worker)
        return; /* the routes of the provider before are nobody's any more */
    d->other_hands = true;
    d->taken_over |= strcmp(d->provider, "kubernetes") == 0; /* so the Service exists by then */
    if (strcmp(d->provider, "kubernetes") == 0)
        draft_happen(
            d, at,
            "apply: {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: "
            "{app: podinfo}}}");
    else
        draft_happen(d, at, "routes: {primary: %d, canary: %d}", 100 - canary, canary);
}

static void called_back(struct draft *d)
{
    d->good = d->calm = false;
    draft_happen(d, draft_under_way(d), "command: abort");
}

static void refused_part(struct draft *d)
{
    int64_t at = draft_under_way(d);

    if (d->worker)
        return;
    d->calm = false;
    draft_happen(d, at, "fail: update VirtualService, holds: 15 s, status: 422");
    draft_happen(d, at, "edit: {service: {timeout: 15 s}}");
    if (draft_chance(d, 50))
        fail_later(d, at + draft_between(d, 0, 20000));
    else
        draft_happen(d, at + draft_between(d, 0, 20000), "command: abort");
    d->good = false;
}

static void told_to_come_later(struct draft *d)
{
    int64_t at = draft_under_way(d);
    const char *kind = draft_chance(d, 50) ? "VirtualService" : "Deployment";
    int minutes = draft_number(d, 1, 120), times = draft_number(d, 1, 3);

    draft_happen(d, at, "fail: update %s, status: 429, retryAfter: %dm, times: %d", kind, minutes,
                 times);
    if (draft_chance(d, 60))
        fail_later(d, at);
}

static void throttled_events(struct draft *d)
{
    int64_t at = draft_under_way(d);

    draft_happen(d, at, "fail: create Event, status: 429, retryAfter: 60s, for: 20m");
    if (draft_chance(d, 60))
        fail_later(d, at);
}

static void rollback_switch(struct draft *d)
{
    d->good = d->calm = false;
    add_webhook(d, "switch", "rollback");
    draft_item(&d->hooks, "switch: closed");
    draft_happen(d, draft_under_way(d), "open: switch");
    if (draft_chance(d, 50))
        draft_happen(d, (d->release_s - 1) * 1000, "pods: {canary: down}");
}

/* The manifest of the release says fewer. */
static void production_scaled_up(struct draft *d)
{
    int64_t at = draft_between(d, 3 * d->interval_s, d->release_s) * 1000;
    int pods = draft_number(d, 3, 20), said = draft_number(d, 1, 5);

    d->is_scaled_up = true;
    draft_happen(d, at, "scale: {primary: %d}", pods);
    draft_happen(d, d->release_s * 1000 + 999, "scale: %d", said);
}

/* All users are on the new version, and an autoscaler sends the idle pods of production home. */
static void production_sent_home(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int pods = draft_number(d, 2, 9);

    if (d->strategy != ITERATIONS)
        return;
    draft_happen(d, 3 * d->interval_s * 1000, "scale: {primary: %d}", pods);
    draft_happen(d, (d->release_s + d->interval_s) * 1000 + 999, "scale: %d", pods);
    draft_happen(d, at, "scale: {primary: 1}");
}

static void paused_and_replaced(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->calm = false;
    draft_happen(d, at, "command: pause");
    draft_happen(d, at + draft_between(d, 1000, 60000), "replace: true");
    if (draft_chance(d, 40))
        draft_happen(d, at + 400000, "command: resume");
    if (draft_chance(d, 70))
        draft_happen(d, at + draft_between(d, 60000, 120000), "restart: true");
}

static void promoted_as_seen(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->calm = false;
    add_webhook(d, "office", "confirm-rollout");
    draft_item(&d->hooks, "office: closed");
    draft_happen(d, at, "deploy: v3");
    draft_happen(d, at + draft_between(d, 0, 15000), "command: promote, seen: v2");
}

/* The next push comes at any point between the command and the copy. */
static void pushed_while_promoted(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int request = draft_number(d, 1, 20);

    d->calm = false;
    draft_happen(d, at, "command: promote");
    draft_happen(d, at + 5, "request: %d, deploy: v5", request);
}

/* It stands in Git, and comes again with the next release. */
static void command_applied_again(struct draft *d)
{
    static const char apply[] =
        "apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
        "annotations: {coalmine.dev/command: '{\"command\":\"promote\",\"at\":\"noon\"}'}}}";
    int64_t at = draft_under_way(d);

    d->calm = false;
    draft_happen(d, at, "%s", apply);
    draft_happen(d, at + 800000, "deploy: v6");
    draft_happen(d, at + 800000 + draft_between(d, 0, 30000), "%s", apply);
}

static void restarted(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int request = draft_number(d, 1, 30);

    draft_happen(d, at, "request: %d, restart: true", request);
}

static void gate_closed_again(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->calm = false;
    add_webhook(d, "freeze", "confirm-promotion");
    draft_happen(d, at, "fail: update Deployment/podinfo-primary, status: 403, for: 5m");
    draft_happen(d, at + draft_between(d, 0, 60000), "close: freeze");
}

/* In the tick that copies it to the primary, or that fails to store so. */
static void aborted_at_the_end(struct draft *d)
{
    int64_t at = (d->release_s + (d->steps + 1) * d->interval_s) * 1000;
    int times = draft_number(d, 1, 5), request = draft_number(d, 1, 40);

    d->good = d->calm = false;
    draft_happen(d, at, "fail: update Canary, status: 500, times: %d", times);
    draft_happen(d, at, "request: %d, command: abort", request);
}

static void aborted_then_configured(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->good = d->calm = false;
    d->config = true;
    draft_happen(d, at, "command: abort");
    at += draft_between(d, 60000, 300000);
    draft_happen(d, at,
                 "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
                 "{color: blue}}");
    /*
     * In half of the lives, Reloader answers with a restart. If the abort was too late, that is a
     * release, and the in-place invariants cannot tell two ReplicaSets of one image apart.
     */
    if (at % 2 == 0 && !d->in_place)
        draft_happen(d, at,
                     "apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, "
                     "spec: {template: {metadata: {annotations: "
                     "{reloader.stakater.com/last-reloaded-from: settings}}}}}");
}

/* The Canary names no provider, and the operator has another default since. */
static void other_provider(struct draft *d)
{
    int64_t at = draft_under_way(d) + (draft_chance(d, 50) ? 0 : 600000);
    const char *provider = draft_chance(d, 50) ? "kubernetes" : "contour";

    if (strcmp(d->provider, "istio") != 0 || d->other_hands || d->watches || d->long_step ||
        d->manual)
        return;
    d->other_default = true;
    d->provider = "null";
    draft_happen(d, at, "restart: {mesh-provider: %s}", provider);
}

static void tracking_switched_on(struct draft *d)
{
    int64_t at = draft_under_way(d) + (draft_chance(d, 50) ? 0 : 600000);

    d->config = d->untracked = true;
    draft_happen(d, at, "restart: {enable-config-tracking: true}");
}

static void smaller_weight(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int most = draft_number(d, 1, 9) * 5;

    if (d->strategy != STEPS)
        return;
    d->calm = false;
    draft_happen(d, at, "edit: {analysis: {maxWeight: %d}}", most);
}

/* In the very moment in which a webhook is asked: between the checks and the copy, say. */
static void config_during_a_hook(struct draft *d)
{
    d->config = true;
    d->calm = d->good = false;
    add_webhook(d, "asked", draft_chance(d, 60) ? "confirm-promotion" : "rollout");
    draft_happen(
        d, draft_under_way(d),
        "during: asked, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, "
        "data: {color: blue}}");
    draft_happen(d, d->lines[d->line_count - 1].at_ms,
                 "during: asked, metrics: {request-success-rate: 10}");
}

/* Another app with a Canary of its own, whose versions are w1, w2, …. */
void draft_other(struct draft *d, const char *container, const char *spec)
{
    d->other = true;
    strbuf_addf(&d->documents,
                "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: "
                "{selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: "
                "other}}, spec: {containers: [{name: c, image: \"other:w1\"%s}]}}}}\n",
                container);
    strbuf_addf(
        &d->documents,
        "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other}, spec: "
        "{%s, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: "
        "{port: 80}, analysis: {interval: 10s, threshold: 2, maxWeight: 20, stepWeight: 10, "
        "metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}\n",
        spec);
}

/* Both read it; the other one fails with what is written there. */
static void shared_config(struct draft *d)
{
    int64_t at = draft_under_way(d) + (draft_chance(d, 50) ? 0 : 600000);

    d->config = true;
    d->calm = false;
    draft_other(d, ", envFrom: [{configMapRef: {name: settings}}]", "provider: istio");
    draft_happen(d, at, "metrics: {request-success-rate: {versions: {w1: 10}}}");
    draft_happen(
        d, at,
        "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: "
        "blue}}");
}

#define PATH(name)                                                                                 \
    "{path: /" name ", pathType: Prefix, backend: {service: {name: " name ", port: {number: "      \
                                                                          "80}}}}"
#define INGRESS "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}"

static void shared_ingress(struct draft *d)
{
    if (d->strategy != STEPS || d->service || d->by_pods)
        return;
    d->provider = draft_chance(d, 70) ? "nginx" : "skipper";
    draft_item(&d->spec, INGRESS);
    strbuf_adds(&d->documents, "--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: "
                               "{name: web}, spec: {rules: [{host: a.example.com, http: {paths: "
                               "[" PATH("podinfo") ", " PATH("other") "]}}]}}\n");
    draft_other(d, "",
                strcmp(d->provider, "nginx") == 0 ? "provider: nginx, " INGRESS
                                                  : "provider: skipper, " INGRESS);
    draft_happen(d, 900000 + draft_under_way(d), "canary: other, deploy: w2");
}

/* At any point of a tick, so not by the time. */
static void config_with_a_request(struct draft *d)
{
    int request = draft_number(d, 1, 60);
    int64_t at = draft_under_way(d);

    d->config = true;
    d->calm = d->good = false;
    draft_happen(
        d, at,
        "request: %d, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
        "{color: blue}}",
        request);
    draft_happen(d, at, "request: %d, metrics: {request-success-rate: 10}", request);
}

/* ---- annotations, which give the other troubles more to meet ---- */

static void with_a_watch(struct draft *d)
{
    int64_t checks = draft_between(d, 1, 4);
    bool can_switch = d->by_pods ? !d->worker : strcmp(d->provider, "kubernetes") != 0;

    if (d->strategy == MATCHES || !can_switch || d->other_default || d->in_place)
        return;
    d->watches = true;
    draft_item(&d->annotations, "coalmine.dev/watch: %ds", (int)(checks * d->interval_s));
    if (draft_chance(d, 40))
        fail_later(d, (d->release_s + (d->steps + 3) * d->interval_s) * 1000 + 500);
}

static void back_at_once(struct draft *d)
{
    draft_item(&d->annotations, "coalmine.dev/rollback: at-once");
    if (draft_chance(d, 50))
        fail_later(d, draft_under_way(d));
}

static void with_a_long_step(struct draft *d)
{
    int64_t checks = draft_between(d, 2, 4);

    if (d->strategy != STEPS || d->other_default || d->manual)
        return;
    d->long_step = true;
    draft_item(&d->annotations, "coalmine.dev/step-lengths: 10=%ds", (int)(checks * d->interval_s));
}

/* The first version comes back, during the release or after it. */
static void reverted_quickly(struct draft *d)
{
    int64_t at = draft_under_way(d) + draft_between(d, 0, 4 * d->interval_s * 1000);

    d->calm = false;
    draft_item(&d->annotations, "coalmine.dev/quick-revert: 1h");
    draft_happen(d, at, "deploy: v1");
}

/* A life begins on a Thursday at midnight, UTC. */
void trouble_before_its_window(struct draft *d)
{
    int64_t minute = draft_under_way(d) / 60000 + 1;

    if (d->opens_s > 0)
        return;
    d->opens_s = minute * 60;
    draft_item(&d->annotations, "coalmine.dev/window: 'Thu 0:%02d-23'", (int)minute);
}

/* The other member is released at about the same time, and may fail. */
static void in_a_group(struct draft *d)
{
    int64_t at = d->release_s * 1000 + draft_between(d, 0, 3 * d->interval_s * 1000);

    if (d->grouped)
        return;
    d->grouped = true;
    if (!d->other)
        draft_other(d, "", "provider: istio");
    draft_item(&d->annotations, "coalmine.dev/group: shop");
    strbuf_adds(&d->documents, "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: "
                               "{name: other, annotations: {coalmine.dev/group: shop}}}\n");
    draft_happen(d, at, "canary: other, deploy: w3");
    if (draft_chance(d, 40)) {
        d->good = false;
        draft_happen(d, draft_under_way(d),
                     "metrics: {request-success-rate: {versions: {w3: 10}}}");
    }
}

/* ---- what served before ---- */

static void port_that_moves(struct draft *d)
{
    if (d->worker)
        return;
    d->port = draft_chance(d, 50) ? PORT_NAMED : PORT_UNNAMED;
    if (d->by_pods && d->strategy == STEPS && d->port == PORT_UNNAMED)
        d->good = d->calm = false; /* one Service cannot reach both versions */
}

/* Another trouble may still change the provider, so the objects are written last. */
static void taken_over(struct draft *d)
{
    d->taken_over = !d->worker;
}

#define SECOND_SERVICE(selector)                                                                   \
    "{apiVersion: v1, kind: Service, metadata: {name: admin}, spec: {selector: {app: " selector    \
    "}, ports: [{port: 81}]}}"

/* The Canary waits until the Service's owner has changed its selector. */
static void second_service(struct draft *d)
{
    d->calm = false;
    strbuf_adds(&d->documents, "--- " SECOND_SERVICE("podinfo") "\n");
    draft_happen(d, draft_between(d, 1000, d->interval_s * 1000),
                 "apply: " SECOND_SERVICE("podinfo-primary"));
}

#define HPA_KIND "apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler"
#define HPA(name)                                                                                  \
    "{" HPA_KIND ", metadata: {name: " name "}, spec: {scaleTargetRef: {apiVersion: apps/v1, "     \
    "kind: Deployment, name: podinfo}, maxReplicas: 30}}"

/* The pods are busy, and get an HPA that the Canary does not name. */
static void late_autoscaler(struct draft *d, int64_t at_ms)
{
    d->calm = false;
    d->scaler_is_late = true;
    d->load = (d->replicas * 3 + 3) / 4;
    draft_happen(d, draft_chance(d, 30) ? d->release_s * 1000 : at_ms, "apply: " HPA("late"));
}

/* Before the release or during it, the Canary names another autoscaler, or none, or one appears. */
static void other_autoscaler(struct draft *d)
{
    int64_t at = draft_chance(d, 50) ? draft_under_way(d) : d->release_s * 1000 - 500;

    if (d->autoscaled || d->declares_replicas)
        return;
    d->autoscaled = true;
    if (draft_chance(d, 40)) {
        late_autoscaler(d, at);
        return;
    }
    draft_item(&d->spec, "autoscalerRef: {" HPA_KIND ", name: podinfo}");
    strbuf_adds(&d->documents, "--- " HPA("podinfo") "\n");
    if (draft_chance(d, 50)) {
        draft_happen(d, at, "apply: " HPA("second"));
        draft_happen(d, at, "edit: {autoscalerRef: {name: second}}");
    } else {
        draft_happen(d, at, "edit: {autoscalerRef: null}");
    }
    draft_happen(d, at, "delete: HorizontalPodAutoscaler/podinfo");
}

/* ---- all of them ---- */

static const struct trouble {
    const char *name;
    enum story_rule rule;
    void (*draw)(struct draft *d);
} troubles[] = {
#define ENTRY(draw, name, rule) {name, RULE_##rule, draw},
    STORY_TROUBLES(ENTRY)
#undef ENTRY
};
enum { TROUBLE_COUNT = sizeof(troubles) / sizeof(troubles[0]) };

uint64_t troubles_all(void)
{
    _Static_assert(TROUBLE_COUNT <= 61, "a set has a bit for each");
    return (UINT64_C(1) << TROUBLE_COUNT) - 1;
}

static bool is_called(const char *name, const char *text, size_t len)
{
    return strlen(name) == len && strncmp(name, text, len) == 0;
}

uint64_t troubles_find(const char *text, size_t len)
{
    uint64_t set = is_called("all", text, len) ? troubles_all() : 0;

    if (is_called("in-place", text, len))
        return TROUBLES_IN_PLACE;
    if (is_called("verdicts", text, len))
        return TROUBLES_VERDICTS;
    if (is_called("everyday", text, len))
        return TROUBLES_EVERYDAY;
    for (size_t i = 0; i < TROUBLE_COUNT; i++) {
        if (is_called(troubles[i].name, text, len) ||
            is_called(story_rule_switch(troubles[i].rule), text, len))
            set |= UINT64_C(1) << i;
    }
    return set;
}

const char *troubles_name(size_t index)
{
    return index < TROUBLE_COUNT ? troubles[index].name : NULL;
}

void troubles_draw(struct draft *d, uint64_t set)
{
    const struct trouble *left[TROUBLE_COUNT];
    int64_t wanted = draft_between(d, 0, TROUBLES_MAX);
    size_t count = 0;

    for (size_t i = 0; i < TROUBLE_COUNT; i++) {
        if (set & UINT64_C(1) << i)
            left[count++] = &troubles[i];
    }
    for (; wanted > 0 && count > 0; wanted--) {
        size_t i = (size_t)draft_between(d, 0, (int64_t)count - 1);

        left[i]->draw(d);
        left[i] = left[--count];
    }
}
