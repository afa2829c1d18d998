#include "testbed/story/watch.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/stored.h"
#include "engine/hash.h"
#include "testbed/story/rules_parts.h"

uint64_t watch_revision_of(const char *version)
{
    return *version ? fnv1a_64_text(FNV1A_64_INIT, version) : 0;
}

uint64_t watch_revision(const struct stage *s, const char *workload, bool with_configs)
{
    const char *version = stage_version(s, workload);
    /* what a primary reads itself was never released: people edit it in production */
    bool is_copy = strstr(workload, "-primary") && !*owned_set_hash(stage_workload(s, workload));
    cJSON *config = with_configs ? facts_config(s, workload, is_copy) : NULL;
    char *text = config && config->child ? json_print_sorted(config) : NULL;
    uint64_t hash = fnv1a_64_text(watch_revision_of(version), text ? text : "");

    free(text);
    json_free(config);
    return *version ? hash : 0;
}

static bool lacks_pods(const cJSON *deployment)
{
    const cJSON *status = json_get(deployment, "status");
    int64_t wanted = json_int(json_get(deployment, "spec"), "replicas", 0);

    return json_int(status, "updatedReplicas", 0) < wanted ||
           json_int(status, "availableReplicas", 0) < wanted;
}

static bool updates(const cJSON *deployment)
{
    const cJSON *status = json_get(deployment, "status");
    int64_t updated = json_int(status, "updatedReplicas", 0);

    return updated > 0 && updated < json_int(status, "replicas", 0);
}

static bool is_stalled(const cJSON *deployment)
{
    const cJSON *progress = condition_find(json_get(deployment, "status"), "Progressing");

    return strcmp(json_text(progress, "reason"), "ProgressDeadlineExceeded") == 0;
}

/* A primary from before configs were tracked reads the target's, and no copies. */
static bool read_the_same(const struct stage *s, const char *target, const char *primary)
{
    cJSON *a = facts_config(s, target, false), *b = facts_config(s, primary, false);
    bool same = json_equal(a, b);

    json_free(a);
    json_free(b);
    return same;
}

/* No config is a part of a revision here. */
static void see_in_place(const struct stage *s, const char *target, struct seen *now)
{
    const struct owned_sets o = owned_sets_of(s->k, target);

    now->users = owned_sets_users(s->k, &o);
    for (int i = 0; i < SIDES; i++) {
        snprintf(now->version[i], sizeof(now->version[i]), "%s",
                 stage_side_version(s, target, (enum story_side)i));
        now->revision[i] = watch_revision_of(now->version[i]);
        now->wanted[i] = o.wanted[i];
    }
    now->whole = now->revision[SIDE_CANARY];
    now->alike = now->whole == now->revision[SIDE_PRIMARY];
    now->updates[SIDE_PRIMARY] = now->alike && updates(o.deployment);
    now->lacks_pods = now->users.ready[SIDE_CANARY] == 0;
}

/* Return how many pods a workload asks for. A DaemonSet has no replicas, but one for each node. */
static int64_t wanted_pods(const cJSON *workload)
{
    return json_int(json_get(workload, "spec"), "replicas",
                    json_int(json_get(workload, "status"), "desiredNumberScheduled", 0));
}

static struct seen see(const struct stage *s, const char *name)
{
    const cJSON *canary = stage_canary(s, name);
    const char *target = stage_subject(s, canary);
    struct seen now = {.there = canary != NULL};
    char primary[200];

    if (canary == NULL)
        return now;
    snprintf(now.phase, sizeof(now.phase), "%s", json_text(json_get(canary, "status"), "phase"));
    if (stage_in_place(s, target)) {
        see_in_place(s, target, &now);
        return now;
    }
    now.users = users_of(s->k, canary);
    for (int i = 0; i < SIDES; i++) {
        const cJSON *deployment;
        char workload[200];

        snprintf(workload, sizeof(workload), "%s%s", target, i == SIDE_PRIMARY ? "-primary" : "");
        snprintf(now.version[i], sizeof(now.version[i]), "%s", stage_version(s, workload));
        now.revision[i] = watch_revision(s, workload, s->options.config_tracking);
        deployment = story_get(s->k, "apps", "deployments", workload);
        now.updates[i] = updates(deployment);
        now.stalled[i] = is_stalled(deployment);
        now.wanted[i] = wanted_pods(stage_workload(s, workload));
    }
    snprintf(primary, sizeof(primary), "%s-primary", target);
    now.whole = watch_revision(s, target, true);
    now.alike = now.revision[SIDE_PRIMARY] == now.revision[SIDE_CANARY] ||
                (strcmp(now.version[SIDE_PRIMARY], now.version[SIDE_CANARY]) == 0 &&
                 read_the_same(s, target, primary));
    now.lacks_pods = lacks_pods(story_get(s->k, "apps", "deployments", target));
    return now;
}

static bool is_lost(const struct seen *seen)
{
    return seen->there && seen->users.known && users_are_lost(&seen->users);
}

/* Count the time since the last look, in which all was as it was seen then. */
static void pass(struct stage *s, struct watched *w)
{
    ms_t now = stage_now(s), ms = now - w->seen_ms;

    if (ms <= 0)
        return;
    w->seen_ms = now;
    if (is_lost(&w->seen))
        w->outage_ms += ms;
    rules_time(s, w, ms);
    if (w->is_in_place)
        return;
    replicas_time(s, w, ms);
    sync_time(s, w, ms);
}

static void tell_users(struct stage *s, const struct watched *w, const struct story_users *u)
{
    stage_tell(s, "%s: %d%% of the users at %zu pods of the primary, %d%% at %zu of the canary",
               w->name, u->share[SIDE_PRIMARY], u->ready[SIDE_PRIMARY], u->share[SIDE_CANARY],
               u->ready[SIDE_CANARY]);
}

/* Complete the moment with how things stand, and hand it to whoever follows the life. */
static void report(const struct stage *s, const struct watched *w, struct story_moment m)
{
    if (s->audience.on_moment == NULL)
        return;
    m.at_ms = stage_now(s);
    m.canary = (size_t)(w - s->watched);
    m.name = w->name;
    m.canary_count = s->watched_count;
    m.phase = w->seen.phase;
    m.share = w->seen.users.share[SIDE_CANARY];
    m.lost = is_lost(&w->seen);
    memcpy(m.ready, w->seen.users.ready, sizeof m.ready);
    m.primary_version = w->seen.version[SIDE_PRIMARY];
    m.object = stage_canary(s, w->name);
    m.cluster = s->k;
    s->audience.on_moment(s->audience.ctx, &m);
}

static bool looks_different(const struct seen *a, const struct seen *b)
{
    return strcmp(a->phase, b->phase) != 0 || is_lost(a) != is_lost(b) ||
           a->users.share[SIDE_CANARY] != b->users.share[SIDE_CANARY];
}

static void tell_write(struct stage *s, const struct simkube_write *write)
{
    static const char *const verbs[] = {"created", "updated", "deleted"};
    const cJSON *status = json_get(write->after, "status");

    if (strcmp(write->resource, "canaries") == 0 && strcmp(write->subresource, "status") == 0)
        stage_tell(s, "  %s updated canaries/%s status: %s, weight %d, iterations %d, failed %d",
                   write->user, write->name, json_text(status, "phase"),
                   (int)json_int(status, "canaryWeight", 0), (int)json_int(status, "iterations", 0),
                   (int)json_int(status, "failedChecks", 0));
    else if (strcmp(write->resource, "pods") != 0)
        stage_tell(s, "  %s %s %s/%s %s", write->user, verbs[write->verb], write->resource,
                   write->name, write->subresource);
}

/* Does anything ask where the users are? Else it is enough to follow phases and revisions. */
static bool follows_users(const struct stage *s)
{
    return !s->story->heals || is_prompt(s) || (s->settled && (s->story->rules & RULES_TIMED));
}

static bool may_be_release(const struct simkube_write *write)
{
    if (write_is_status(write))
        return !json_equal(json_at(write->before, "status", "phase", NULL),
                           json_at(write->after, "status", "phase", NULL));
    return *write->subresource == '\0' &&
           (write_is_workload(write) || strcmp(write->resource, "configmaps") == 0 ||
            strcmp(write->resource, "secrets") == 0 ||
            (strcmp(write->resource, "canaries") == 0 && write->verb != SIMKUBE_UPDATED));
}

static void tell_size(struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    if (strcmp(write->resource, "replicasets") == 0 && in_place_may_write(w, write) &&
        owned_set_size(write->before) != owned_set_size(write->after))
        stage_tell(s, "  %s scaled %s %s from %d to %d", write->user, w->target,
                   stage_version_of(write->after), (int)owned_set_size(write->before),
                   (int)owned_set_size(write->after));
}

/* A pod's change is followed by one of its ReplicaSet. */
static void follow_pods(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    if (strcmp(write->resource, "pods") == 0) {
        w->starts +=
            write->verb == SIMKUBE_CREATED && side_of_pod_name(write->name, w->target) != SIDES;
    } else if (w->is_in_place && strcmp(write->resource, "leases") != 0) {
        pass(s, w);
        tell_size(s, w, write);
        in_place_rules_write(s, w, write);
    }
}

bool story_keeps_cause(const struct story_cause *whole, const struct story_cause *part)
{
    return strcmp(whole->phase, part->phase) == 0 && (part->warnings & ~whole->warnings) == 0;
}

/* Numbers are left out of a warning, because they change when a life is shrunk. */
static void note_cause(struct stage *s, const struct simkube_write *write)
{
    struct story_cause *cause = &s->result->cause;
    char letters[32] = "";
    size_t len = 0;

    if (s->result->wrong_count > 0)
        return;
    if (write_is_status(write) && strcmp(write->name, stage_canary_name(s, NULL)) == 0)
        snprintf(cause->phase, sizeof(cause->phase), "%s",
                 json_text(json_get(write->after, "status"), "phase"));
    if (strcmp(json_text(write->after, "type"), "Warning") != 0)
        return;
    for (const char *at = json_text(write->after, "message"); *at && len + 1 < sizeof(letters); at++) {
        if (*at < '0' || *at > '9')
            letters[len++] = *at;
    }
    cause->warnings |= UINT64_C(1) << fnv1a_64_text(FNV1A_64_INIT, letters) % 61;
}

static void on_write(void *ctx, const struct simkube_write *write)
{
    static const char *const others[] = {"events", "leases", "replicasets"};
    struct stage *s = ctx;

    note_cause(s, write);
    rules_write(s, write);
    for (size_t i = 0; i < s->watched_count; i++)
        follow_pods(s, &s->watched[i], write);
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (strcmp(write->resource, others[i]) == 0)
            return;
    }
    tell_write(s, write);
    if (s->story->reports_writes)
        report(s, s->watched, (struct story_moment){.kind = MOMENT_STATE, .write = write});
    if (!follows_users(s) && !may_be_release(write))
        return;
    for (size_t i = 0; i < s->watched_count; i++) {
        struct watched *w = &s->watched[i];
        struct seen now = see(s, w->name);
        bool changed = looks_different(&w->seen, &now);
        const bool starts_or_ends = is_rest(w->seen.phase) != is_rest(now.phase);

        pass(s, w);
        if (is_lost(&w->seen) != is_lost(&now))
            tell_users(s, w, &now.users);
        second_deploy_change(s, w, &now);
        rules_change(s, w, &now, write);
        if (!w->is_in_place) {
            replicas_change(s, w, &now, write);
            sync_change(s, w, &now, write);
        }
        if (now.there && now.revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY])
            w->pushed_ms = stage_now(s);
        w->seen = now;
        if (starts_or_ends)
            past_follow_phase(s, w);
        traffic_note_share(s, w);
        if (changed)
            report(s, w, (struct story_moment){.kind = MOMENT_STATE});
    }
    facts_look_at_nevers(s);
}

void watch_event(struct stage *s, const struct story_event *e)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        struct watched *w = &s->watched[i];
        bool meant = strcmp(w->name, stage_canary_name(s, e->canary)) == 0;

        pass(s, w);
        if (meant || e->action == ACTION_RESTART || e->action == ACTION_AWAY)
            rules_event(s, w, e);
        if (meant)
            report(s, w, (struct story_moment){.kind = MOMENT_ACTION, .event = e});
    }
}

void watch_said(struct stage *s, const char *canary, const char *text)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        struct watched *w = &s->watched[i];
        size_t len = strlen(w->name);

        if (strncmp(canary, w->name, len) != 0 || canary[len] != '.')
            continue;
        pass(s, w);
        rules_said(w, text);
        if (strncmp(text, "Rolling back ", strlen("Rolling back ")) == 0 &&
            strstr(text, " together with "))
            w->progress.taken_back_ms = stage_now(s);
        report(s, w, (struct story_moment){.kind = MOMENT_SAID, .text = text});
    }
}

void watch_heard(struct stage *s, const char *canary, const struct story_reading *r)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        if (strcmp(s->watched[i].name, canary) != 0)
            continue;
        pass(s, &s->watched[i]);
        rules_heard(s, &s->watched[i], r);
    }
}

void watch_hook(struct stage *s, const char *url, bool says_yes)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        rules_hook(s, &s->watched[i], url, says_yes);
        if (says_yes)
            advance_hear_hook(s, &s->watched[i], url, true);
        else
            report(s, &s->watched[i], (struct story_moment){.kind = MOMENT_HOOK, .text = url});
    }
}

void watch_hook_refuses(struct stage *s, const char *url)
{
    for (size_t i = 0; i < s->watched_count; i++)
        advance_hear_hook(s, &s->watched[i], url, false);
}

ms_t watch_outage_ms(const struct stage *s, const char *canary)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        const struct watched *w = &s->watched[i];

        if (strcmp(w->name, canary) == 0)
            return w->outage_ms + (is_lost(&w->seen) ? stage_now(s) - w->seen_ms : 0);
    }
    return 0;
}

static bool add_canary(void *ctx, const cJSON *canary)
{
    struct stage *s = ctx;
    struct watched *more = realloc(s->watched, (s->watched_count + 1) * sizeof(*more)), *w;

    if (more == NULL)
        return false;
    s->watched = more;
    w = &more[s->watched_count++];
    *w = (struct watched){
        .has_no_mesh = asked_no_mesh(s, canary),
        .reverts = json_bool(json_get(canary, "spec"), "revertOnDeletion", false),
        .is_in_place = canary_asks_in_place(canary),
        .is_worker = json_at(canary, "spec", "service", NULL) == NULL,
        .in_place = {.weight = {-1, -1, -1, 0}, .is_open = true, .stands_still = true},
        .written = {.ready_ms = {LONG_AGO, LONG_AGO},
                    .whole_ms = MS_NEVER,
                    .deaf_ms = MS_NEVER,
                    .ended_ms = LONG_AGO,
                    .told_ms = LONG_AGO},
        .paused_ms = MS_NEVER,
        .abort_due_ms = LONG_AGO,
        .annotated_ms = LONG_AGO,
        .tracked_ms = LONG_AGO,
        .restarted_ms = LONG_AGO};
    snprintf(w->name, sizeof(w->name), "%s", json_text(json_get(canary, "metadata"), "name"));
    snprintf(w->target, sizeof(w->target), "%s", stage_target(canary));
    snprintf(w->service, sizeof(w->service), "%s", users_service(canary));
    return true;
}

void watch_start(struct stage *s)
{
    simkube_each(s->k, "flagger.app", "canaries", NULL, add_canary, s);
    rules_start(s);
    simkube_observe(s->k, on_write, s);
}

void watch_settle(struct stage *s)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        pass(s, &s->watched[i]);
        s->watched[i].seen = see(s, s->watched[i].name);
    }
    s->settled = true;
}

void watch_stop(struct stage *s)
{
    struct seen now = see(s, stage_canary_name(s, NULL));
    struct strbuf end = STRBUF_INIT;

    for (size_t i = 0; i < s->watched_count; i++) {
        pass(s, &s->watched[i]);
        if (!s->story->heals || s->result->wrong_count == 0)
            rules_end(s, &s->watched[i]);
        git_at_end(s, &s->watched[i]);
    }
    if (s->story->heals && s->watched_count > 0)
        rules_describe(s, &s->watched[0], &end);
    else
        strbuf_addf(
            &end, "phase %s, %d%% of the users on the canary, the primary runs %s, the target %s",
            now.phase, now.users.share[SIDE_CANARY], now.version[SIDE_PRIMARY],
            now.version[SIDE_CANARY]);
    snprintf(s->result->end, sizeof(s->result->end), "%s", strbuf_str(&end));
    memcpy(s->result->phase, now.phase, sizeof(now.phase));
    strbuf_release(&end);
    simkube_unobserve(s->k, on_write, s);
}
