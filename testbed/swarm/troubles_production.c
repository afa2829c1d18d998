/* Troubles that are no faults in production: pods are slow, load moves, people push at any time. */
#include "testbed/swarm/draft.h"

void trouble_slow_pods(struct draft *d)
{
    d->calm = false;
    d->startup_s = draft_between(d, 60, 240);
    d->deadline_s = 600;
}

/* The release comes while the autoscaler may still be adding pods. */
void trouble_autoscaled(struct draft *d)
{
    if (d->autoscaled || d->declares_replicas)
        return;
    d->autoscaled = true;
    d->calm = false;
    d->load = draft_between(d, 3, 14);
    draft_item(&d->spec, "autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                         "HorizontalPodAutoscaler, name: podinfo}");
    strbuf_adds(&d->documents,
                "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: "
                "podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: "
                "podinfo}, minReplicas: 2, maxReplicas: 30, metrics: [{type: Resource, resource: "
                "{name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}\n");
    draft_happen(d, 1500000, "deploy: v9");
}

void trouble_one_pod_never_comes(struct draft *d)
{
    int64_t at = draft_under_way(d);
    const char *side = draft_chance(d, 50) ? "primary" : "canary";

    d->calm = false;
    d->replicas = draft_between(d, 5, 10);
    draft_happen(d, at, "pods: {%s: %d}", side, (int)d->replicas - 1);
    draft_happen(d, at + 1800000, "note: still one pod short");
}

void trouble_taking_turns(struct draft *d)
{
    int64_t at = d->release_s * 1000 + draft_between(d, -20000, 20000);

    d->calm = false;
    d->takes_turns = true;
    if (!d->other)
        draft_other(d, "", "provider: istio");
    draft_happen(d, at, "canary: other, deploy: w4");
}

/* Once in each interval, and back before the next tick where there is time for that. */
void trouble_crashing(struct draft *d)
{
    int64_t at = draft_under_way(d), every = (d->interval_s < 20 ? 20 : d->interval_s) * 1000;
    const char *how = draft_chance(d, 70) ? "crash" : "crash-one";

    d->good = d->calm = false;
    for (int64_t times = draft_between(d, 1, 8); times > 0; times--, at += every)
        draft_happen(d, at, "pods: {canary: %s}", how);
}

void trouble_pushed_at_any_moment(struct draft *d)
{
    int64_t at = draft_under_way(d) + draft_between(d, 0, 4 * d->interval_s * 1000);

    d->calm = false;
    draft_happen(d, at, "deploy: v10");
}

/* The window closes after the first release, and the primary falls. */
void trouble_repaired_at_night(struct draft *d)
{
    int64_t at = 3600000 + draft_between(d, 0, 600000);

    if (d->opens_s > 0)
        return;
    d->calm = false;
    d->opens_s = 1;
    draft_item(&d->annotations, "coalmine.dev/window: 'Thu 0-1'");
    draft_happen(d, at, "pods: {primary: down}");
    draft_happen(d, at + draft_between(d, 1000, 120000), "deploy: v11");
}

/* Both members go back, and then only the one that did not fail gets another push. */
void trouble_partner_fails_first(struct draft *d)
{
    if (d->grouped)
        return;
    d->grouped = true;
    d->good = d->calm = false;
    if (!d->other)
        draft_other(d, "", "provider: istio");
    draft_item(&d->annotations, "coalmine.dev/group: shop");
    strbuf_adds(&d->documents, "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: "
                               "{name: other, annotations: {coalmine.dev/group: shop}}}\n");
    draft_happen(d, d->release_s * 1000, "metrics: {request-success-rate: {versions: {w5: 10}}}");
    draft_happen(d, d->release_s * 1000, "canary: other, deploy: w5");
    draft_happen(d, d->release_s * 1000 + 900000, "deploy: v12");
}
