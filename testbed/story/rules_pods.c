/* A check counts only if it saw the new version: its pods, their config, and their users. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/hash.h"
#include "testbed/story/rules_parts.h"

/* ---- pods remember the config that they started with ---- */

static uint64_t config_now(const struct stage *s, const struct watched *w)
{
    cJSON *config = facts_config(s, w->target, false);
    char *text = json_print_sorted(config);
    uint64_t hash = fnv1a_64_text(FNV1A_64_INIT, text ? text : "");

    free(text);
    json_free(config);
    return hash;
}

/* Note the config that a pod starts with. A failed pod, as after a preemption, no longer counts. */
static void note_pod(const struct stage *s, struct watched *w, const struct simkube_write *write)
{
    struct target_pods *p = &w->pods;
    uint64_t name = fnv1a_64_text(FNV1A_64_INIT, write->name);
    bool ends = write->after == NULL || write->verb == SIMKUBE_DELETED ||
                json_at(write->after, "metadata", "deletionTimestamp", NULL) != NULL ||
                strcmp(json_text(json_get(write->after, "status"), "phase"), "Failed") == 0;

    if (write->verb == SIMKUBE_CREATED && p->count < TARGET_PODS_MAX)
        p->started[p->count++] = (struct started_pod){.name = name, .waits = true};
    for (size_t i = 0; !ends && i < p->count; i++) {
        if (p->started[i].name == name && p->started[i].waits)
            p->started[i] = (struct started_pod){name, config_now(s, w),
                                                 facts_missing_configs(s, write->after) != 0};
    }
    for (size_t i = 0; ends && i < p->count; i++) {
        if (p->started[i].name == name)
            p->started[i] = p->started[--p->count];
    }
    if (p->count == 0)
        p->stood_in = false;
    if (!ends && strcmp(write->subresource, "status") == 0)
        p->changed_ms = stage_now(s);
}

static void judge_config(struct stage *s, struct watched *w, const struct seen *now)
{
    uint64_t config;

    if (now->revision[SIDE_PRIMARY] == w->seen.revision[SIDE_PRIMARY] ||
        now->revision[SIDE_PRIMARY] != now->revision[SIDE_CANARY] || !is_analysing(&w->seen) ||
        !s->options.config_tracking || w->tracked_ms != LONG_AGO || w->pods.stood_in ||
        is_turned_back(w) || w->checked[checked_index(w, now->revision[SIDE_CANARY])].by_hand)
        return;
    config = config_now(s, w);
    for (size_t i = 0; i < w->pods.count; i++) {
        if (w->pods.started[i].config != config)
            rule_broken(s, RULE_CHECKED, w,
                        "a config is promoted that the checked pods never read");
    }
}

/* ---- steps by pods ---- */

static void judge_step(struct stage *s, const struct watched *w, const struct seen *now,
                       const struct simkube_write *write)
{
    int64_t before = json_int(json_get(write->before, "status"), "canaryWeight", 0);
    int64_t weight = json_int(json_get(write->after, "status"), "canaryWeight", 0);

    if (write_is_status(write) && strcmp(write->name, w->name) == 0 && w->has_no_mesh &&
        weight > before && weight < 100 && is_analysing(now) &&
        now->users.share[SIDE_CANARY] == 0 && now->users.ready[SIDE_CANARY] > 0 &&
        !is_disturbed(s) && !release_has(s, BY_HAND))
        rule_broken(s, RULE_CHECKED, w, "a step is taken that gives no pod any users");
}

/* ---- for the other files ---- */

/* A restart or an eviction may fail a check, and a Job must not. */
void pods_event(struct watched *w, const struct story_event *e)
{
    w->pods.suspect |= e->action == ACTION_PODS && e->sides[SIDE_CANARY] <= PODS_CRASH &&
                       e->sides[SIDE_CANARY] != PODS_JOB;
}

void pods_change(struct stage *s, struct watched *w, const struct seen *now,
                 const struct simkube_write *write)
{
    if (strcmp(write->resource, "pods") == 0 &&
        side_of_pod_name(write->name, w->target) == SIDE_CANARY)
        note_pod(s, w, write);
    if (is_rest(w->seen.phase) && !is_rest(now->phase))
        w->pods.suspect = false;
    if (now->users.ready[SIDE_PRIMARY] == 0 && is_analysing(now)) {
        w->pods.stood_in = true;
        w->pods.suspect = true;
    }
    if (!w->is_in_place)
        judge_config(s, w, now);
    judge_step(s, w, now, write);
}

/* Neither a pause nor `suspend` stops these clocks. */
void pods_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    const struct story_users *u = &w->seen.users;
    const ms_t most_ms = SLACK_MS + lost_ticks(s) * a->interval_ms;
    const bool is_rejected = strcmp(w->seen.phase, "Failed") == 0 && !w->seen.alike &&
                             json_int(status_of(s, w), "canaryWeight", 0) == 0;

    count_time(&w->pods.rejected_ms,
               u->work && is_rejected && u->ready[SIDE_CANARY] > 0 && u->ready[SIDE_PRIMARY] > 0 &&
                   !awaits_successor(s, w),
               false, ms);
    count_time(&w->pods.left_out_ms, u->left_out > 0, false, ms);
    if (refusals_of(s).any)
        return;
    if (w->pods.rejected_ms > most_ms)
        rule_broken(s, RULE_JUDGED, w, "a rejected worker takes work");
    if (w->pods.left_out_ms > most_ms &&
        !json_bool(json_get(stage_canary(s, w->name), "spec"), "suspend", false))
        rule_broken(s, RULE_SERVES, w, "ready pods of the primary get no users");
}
