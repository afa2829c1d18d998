/* Deploy tools that apply what Git says: once, on a schedule, or whenever the cluster differs. */
#include "testbed/swarm/draft.h"

#define OBJECT(version, kind, spec)                                                                \
    "sync: {apiVersion: " version ", kind: " kind ", metadata: {name: podinfo}, spec: {" spec "}}"

/* When a tool begins, and how it goes on. Each ends in time for the Canary to come to rest. */
struct habit {
    int64_t at_ms, until_ms;
    const char *how;
};

static struct habit draw_habit(struct draft *d)
{
    static const char *const hows[] = {"by: argocd-controller", "by: argocd-controller",
                                       "by: kustomize-controller, pauses: [20s]",
                                       "by: helm-controller, pauses: [1m]", "pauses: [3s]"};
    struct habit h = {.at_ms = draft_under_way(d)};

    if (draft_chance(d, 25)) {
        h.how = "by: helm";
        h.until_ms = h.at_ms;
        return h;
    }
    if (draft_chance(d, 60))
        h.at_ms = draft_between(d, 0, d->release_s * 1000);
    h.how = hows[draft_between(d, 0, 4)];
    h.until_ms = d->release_s * 1000 + 900000;
    return h;
}

static void add_sync(struct draft *d, const struct habit *h, const char *object)
{
    draft_happen(d, h->at_ms, "%s, %s, until: %lldms", object, h->how, (long long)h->until_ms);
}

void trouble_healing_sync(struct draft *d)
{
    struct habit h = draw_habit(d);
    bool has_own_scaler = !d->autoscaled && draft_chance(d, 60);

    d->calm = false;
    draft_happen(d, h.until_ms, "note: the syncs end");
    if (has_own_scaler)
        trouble_autoscaled(d);
    d->syncs_scaler = has_own_scaler && d->autoscaled;
    if (d->syncs_scaler)
        add_sync(
            d, &h,
            OBJECT("autoscaling/v2", "HorizontalPodAutoscaler", "minReplicas: 2, maxReplicas: 30"));
    if (d->worker && !d->autoscaled) {
        add_sync(d, &h, OBJECT("apps/v1", "Deployment", "replicas: 6"));
    } else if (!d->worker && (!d->syncs_scaler || draft_chance(d, 50))) {
        d->taken_over = true;
        add_sync(d, &h, OBJECT("v1", "Service", "selector: {app: podinfo}"));
    }
}

/* The primary has been made, and the Service moves an interval later. */
void trouble_grown_before_takeover(struct draft *d)
{
    int64_t at = draft_between(d, 500, d->interval_s * 500);

    d->calm = false;
    d->taken_over = !d->worker;
    draft_happen(d, at, "scale: %d", (int)d->replicas + 8);
}
