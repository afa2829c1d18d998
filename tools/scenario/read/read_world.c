/* The workloads of a scenario: revisions, pods, autoscalers. */
#include "tools/scenario/read/draft.h"

revision_t draft_revision(struct loader *l, struct canary_draft *c, const char *name)
{
    revision_t revision = revision_of(name);
    const struct revision_plan *known = c->revisions.items;
    struct revision_plan *added;

    for (size_t i = 0; i < c->revisions.count; i++)
        if (known[i].revision == revision)
            return revision;
    added = grow_add(l->arena, &c->revisions, sizeof *added);
    if (added)
        *added = (struct revision_plan){.revision = revision, .name = name, .startup_ms = -1};
    return revision;
}

/* A time that may be "never". */
static bool read_startup(struct loader *l, const struct node *n, ms_t *ret_ms)
{
    if (n && node_is(n, "never")) {
        *ret_ms = MS_NEVER;
        return true;
    }
    return field_duration(&l->r, n, ret_ms);
}

static void read_revisions(struct loader *l, struct canary_draft *c, const struct node *n)
{
    static const char *const names[] = {"startup", NULL};

    if (!n || !field_is_map(&l->r, n))
        return;
    field_enter(&l->r, "revisions");
    for (size_t i = 0; i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];
        ms_t startup = -1;
        struct revision_plan *list;

        field_enter(&l->r, m->key);
        if (field_map(&l->r, m->value, names))
            read_startup(l, node_get(m->value, "startup"), &startup);
        draft_revision(l, c, m->key);
        list = c->revisions.items;
        for (size_t k = 0; k < c->revisions.count; k++)
            if (list[k].revision == revision_of(m->key))
                list[k].startup_ms = startup;
        field_leave(&l->r);
    }
    field_leave(&l->r);
}

static void read_autoscaler(struct loader *l, struct canary_draft *c, const struct node *n)
{
    static const char *const names[] = {"min", "max", "podRps", "load", "scaleDownAfter", NULL};
    struct capacity_model *capacity = &c->world.capacity;

    if (!n)
        return;
    *capacity = (struct capacity_model){.target = 0.7, .hold_ms = 300000};
    field_enter(&l->r, "autoscaler");
    if (field_map(&l->r, n, names)) {
        field_int32(&l->r, node_get(n, "min"), 0, WORLD_PODS_MAX, &c->world.scaler_min);
        field_int32(&l->r, node_get(n, "max"), 1, WORLD_PODS_MAX, &c->world.scaler_max);
        field_number(&l->r, node_get(n, "podRps"), &capacity->pod_rps);
        field_share(&l->r, node_get(n, "load"), &capacity->target);
        field_duration(&l->r, node_get(n, "scaleDownAfter"), &capacity->hold_ms);
        if (node_get(n, "podRps") && capacity->pod_rps <= 0)
            field_error(&l->r, node_get(n, "podRps"), NULL, "expected a rate above 0");
        else if (node_get(n, "podRps") && !node_at(l->root, "model", "requests", NULL))
            field_error(&l->r, node_get(n, "podRps"), "add model.requests",
                        "the load of the pods is not known: there is no `model:` with requests");
        if (capacity->target < 0.01)
            field_error(&l->r, node_get(n, "load"), NULL, "expected a share of at least 1%%");
        if (capacity->hold_ms > CAPACITY_HOLD_MAX_MS)
            field_error(&l->r, node_get(n, "scaleDownAfter"), NULL, "expected at most 15m");
    }
    field_leave(&l->r);
}

static void read_deployment(struct loader *l, struct world_plan *w, const struct node *n)
{
    static const char *const names[] = {"progressDeadlineSeconds", "strategy", NULL};
    static const char *const strategies[] = {"RollingUpdate", "Recreate", NULL};
    uint32_t strategy;

    field_enter(&l->r, "deployment");
    if (n && field_map(&l->r, n, names)) {
        field_int32(&l->r, node_get(n, "progressDeadlineSeconds"), 1, 1000000000,
                    &w->deployment_deadline_s);
        field_enter(&l->r, "strategy");
        if (field_choice(&l->r, node_get(n, "strategy"), strategies, "strategy", &strategy))
            w->recreates = strategy == 1;
        field_leave(&l->r);
    }
    field_leave(&l->r);
}

static void check_in_place(struct loader *l, const struct world_plan *w, const struct node *n)
{
    if (node_get(n, "autoscaler"))
        field_error(&l->r, node_get(n, "autoscaler"), "use `scale:` in the timeline",
                    "in place, an autoscaler only changes the replicas, and is not simulated");
    if (w->recreates)
        field_error(&l->r, node_at(n, "deployment", "strategy", NULL), "use RollingUpdate",
                    "a release in place cannot have the strategy Recreate");
}

/* Read world.pods, and remember the fields that override the Deployment. */
static void read_pods(struct loader *l, struct canary_draft *c, const struct node *world)
{
    static const char *const kinds[] = {
        [PODS_MANIFEST] = "manifest", [PODS_SIMPLE] = "simple", NULL};
    uint32_t kind;

    field_enter(&l->r, "pods");
    if (field_choice(&l->r, node_get(world, "pods"), kinds, "kind of pods", &kind))
        c->pods_kind = (enum pods_kind)kind;
    field_leave(&l->r);
    c->states.replicas |= node_get(world, "replicas") != NULL;
    c->states.startup |= node_get(world, "startup") != NULL;
    c->states.surge |= node_get(world, "surge") != NULL;
    c->states.autoscaler |= node_get(world, "autoscaler") != NULL;
    c->states.deadline |= node_at(world, "deployment", "progressDeadlineSeconds", NULL) != NULL;
    c->states.strategy |= node_at(world, "deployment", "strategy", NULL) != NULL;
}

void read_world(struct loader *l, struct canary_draft *c, const struct node *n)
{
    static const char *const names[] = {
        "start",      "revision", "replicas",   "startup",   "surge",        "revisions", "configs",
        "autoscaler", "matching", "deployment", "canMirror", "regularTicks", "pods",      NULL};
    static const char *const starts[] = {"initialized", "new", NULL};
    struct world_plan *w = &c->world;
    const char *text;
    uint32_t start;
    double share;
    bool can_mirror;

    if (!n)
        return;
    field_enter(&l->r, "world");
    if (field_map(&l->r, n, names)) {
        read_pods(l, c, n);
        field_enter(&l->r, "start");
        if (field_choice(&l->r, node_get(n, "start"), starts, "start", &start))
            w->initialized = start == 0;
        field_leave(&l->r);
        field_enter(&l->r, "replicas");
        if (field_int32(&l->r, node_get(n, "replicas"), 1, WORLD_PODS_MAX, &w->replicas))
            c->pods.replicas = w->replicas;
        if (node_get(n, "autoscaler"))
            c->pods.replicas = 0;
        field_leave(&l->r);
        field_enter(&l->r, "startup");
        read_startup(l, node_get(n, "startup"), &w->startup_ms);
        field_leave(&l->r);
        field_enter(&l->r, "surge");
        field_int32(&l->r, node_get(n, "surge"), 0, WORLD_PODS_MAX, &w->surge);
        field_leave(&l->r);
        field_enter(&l->r, "matching");
        if (field_share(&l->r, node_get(n, "matching"), &share))
            w->match_percent = (int32_t)(share * 100 + 0.5);
        field_leave(&l->r);
        field_enter(&l->r, "canMirror");
        if (field_bool(&l->r, node_get(n, "canMirror"), &can_mirror))
            w->mirror_unreported = !can_mirror;
        field_leave(&l->r);
        field_enter(&l->r, "regularTicks");
        field_bool(&l->r, node_get(n, "regularTicks"), &w->regular_ticks);
        field_leave(&l->r);
        read_deployment(l, w, node_get(n, "deployment"));
        if (c->spec->in_place)
            check_in_place(l, w, n);
        if (field_text(&l->r, node_get(n, "revision"), &text))
            w->first = draft_revision(l, c, text);
        if (field_text(&l->r, node_get(n, "configs"), &text))
            w->configs = revision_of(text);
        read_autoscaler(l, c, node_get(n, "autoscaler"));
        read_revisions(l, c, node_get(n, "revisions"));
    }
    field_leave(&l->r);
}
