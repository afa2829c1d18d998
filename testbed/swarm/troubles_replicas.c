/* Troubles with the number of pods: others write it too, and a quota limits it. */
#include "testbed/swarm/draft.h"

#define APPLY_TO(kind, group, members)                                                             \
    "apply: {apiVersion: " group ", kind: " kind ", metadata: {name: podinfo" members "}"

static void declare_replicas(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int first = draft_number(d, 1, 8), later = draft_number(d, 1, 8);

    d->declares_replicas = true;
    draft_item(&d->annotations, "coalmine.dev/replicas: '%d'", first);
    draft_happen(
        d, at,
        APPLY_TO("Canary", "flagger.app/v1beta1", ", annotations: {coalmine.dev/replicas: '%d'}}"),
        later);
}

static void remove_replicas(struct draft *d)
{
    int64_t at = draft_chance(d, 50) ? draft_under_way(d) : d->release_s * 1000;

    draft_happen(d, at, APPLY_TO("Deployment", "apps/v1", "}, spec: {replicas: null}"));
}

static void push_with_replicas(struct draft *d)
{
    int64_t at = draft_under_way(d);
    int pods = draft_number(d, 2, 14);

    draft_happen(d, at, "deploy: v13");
    draft_happen(d, at, "scale: %d", pods);
}

void trouble_other_replicas(struct draft *d)
{
    int64_t kind = draft_between(d, 0, 2);

    d->calm = false;
    if (kind == 0 && !d->autoscaled)
        declare_replicas(d);
    else if (kind == 1)
        remove_replicas(d);
    else
        push_with_replicas(d);
}

/* Long after the first release, either Deployment is rolled back by hand. Then comes a fix. */
void trouble_undone(struct draft *d)
{
    int64_t at = 2400000 + draft_between(d, 0, 60000);
    const char *side = draft_chance(d, 70) ? "primary" : "canary";

    d->calm = false;
    draft_happen(d, at, "undo: %s", side);
    draft_happen(d, at + 300000, "deploy: v14");
}

/* Only steps by pods promise to fit. */
void trouble_quota(struct draft *d)
{
    d->has_quota = d->by_pods && d->strategy == STEPS && !d->recreates;
}

/* The takeover needs two full sets of pods, and so do a watch and other troubles. */
void draw_quota(struct draft *d)
{
    int64_t surge = d->no_surge && d->replicas > 1 ? 0 : (d->replicas + 3) / 4;

    if (d->has_quota && d->calm && !d->watches && !d->other && !d->autoscaled && !d->is_scaled_up)
        draft_happen(d, d->release_s * 1000 - 1, "quota: %d", (int)(d->replicas + surge));
}
