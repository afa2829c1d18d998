#include "adapters/workload/pod_crashes.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/workload/pod_status.h"
#include "engine/hash.h"
#include "engine/units.h"

#define LONG_RUN_MS 60000 /* a container that exits with 0 after this time has done its work */

/* ---- pods ---- */

static int64_t created_ms(const cJSON *pod)
{
    return json_time(json_get(pod, "metadata"), "creationTimestamp");
}

/*
 * Is the pod being deleted, stopped for good, or marked as a DisruptionTarget? Then the exits of
 * its containers are not blamed on the version.
 */
static bool is_disrupted(const cJSON *pod)
{
    const cJSON *disruption = condition_find(json_get(pod, "status"), "DisruptionTarget");

    return pod_ends(pod) || strcmp(json_text(disruption, "status"), "True") == 0;
}

static const char *newest_template(const cJSON *pods)
{
    const cJSON *pod, *newest = NULL;

    cJSON_ArrayForEach(pod, pods)
    {
        if (newest == NULL || created_ms(pod) > created_ms(newest))
            newest = pod;
    }
    return pod_template_hash(newest);
}

/*
 * Should the pod's containers be checked for crashes? The pod must not be terminating, finished or
 * a DisruptionTarget, and must have `template_hash` unless that is NULL.
 */
static bool is_surveyed(const cJSON *pod, const char *template_hash)
{
    return !is_disrupted(pod) &&
           (template_hash == NULL || strcmp(pod_template_hash(pod), template_hash) == 0);
}

/* ---- which pods were seen ready ---- */

static uint32_t hash_of(const cJSON *pod)
{
    return (uint32_t)fnv1a_64_text(FNV1A_64_INIT, object_name(pod));
}

static bool was_seen_ready(const struct pod_history *history, const cJSON *pod)
{
    uint32_t hash = hash_of(pod);

    return created_ms(pod) < history->ready_before_ms ||
           (history->ready_count > 0 && bsearch(&hash, history->ready, history->ready_count,
                                                sizeof hash, compare_uint32) != NULL);
}

/*
 * Update the list of pods that were seen ready, and drop the pods that are gone. If the allocation
 * fails, all present pods count as seen ready.
 */
static void note_ready_pods(struct pod_history *history, const struct pod_question *q)
{
    uint32_t *ready = calloc(json_count(q->pods) + 1, sizeof *ready);
    const cJSON *pod;
    size_t count = 0;

    if (ready == NULL) {
        history->ready_before_ms = q->now_ms;
        return;
    }
    cJSON_ArrayForEach(pod, q->pods)
    {
        if (pod_is_ready(pod) || was_seen_ready(history, pod))
            ready[count++] = hash_of(pod);
    }
    qsort(ready, count, sizeof *ready, compare_uint32);
    free(history->ready);
    history->ready = ready;
    history->ready_count = count;
}

void pod_history_release(struct pod_history *history)
{
    free(history->ready);
    *history = (struct pod_history){0};
}

/*
 * Has the pod's Ready condition changed since the pod started? It has not if the pod was never
 * ready.
 */
static bool has_lost_readiness(const cJSON *pod)
{
    const cJSON *status = json_get(pod, "status");
    int64_t started_ms = json_time(status, "startTime");

    return started_ms > 0 &&
           json_time(condition_find(status, "Ready"), "lastTransitionTime") > started_ms + 1000;
}

/* ---- containers ---- */

struct container {
    const cJSON *pod, *status;
    bool is_init;
};

static const char *list_name(bool is_init)
{
    return is_init ? "initContainerStatuses" : "containerStatuses";
}

static const cJSON *last_end(const struct container *c)
{
    const cJSON *end = json_at(c->status, "state", "terminated", NULL);

    return end ? end : json_at(c->status, "lastState", "terminated", NULL);
}

static int64_t ended_ms(const struct container *c)
{
    return json_time(last_end(c), "finishedAt");
}

/* Has the container exited? The loss of its node and an init container's success do not count. */
static bool has_exited(const struct container *c)
{
    const char *reason = json_text(last_end(c), "reason");

    return last_end(c) != NULL && strcmp(reason, "Unknown") != 0 &&
           strcmp(reason, "ContainerStatusUnknown") != 0 &&
           !(c->is_init && json_int(last_end(c), "exitCode", 0) == 0);
}

static bool has_crashed(const struct container *c)
{
    const cJSON *end = last_end(c);
    bool is_clean =
        json_int(end, "exitCode", 0) == 0 && strcmp(json_text(end, "reason"), "OOMKilled") != 0;

    return has_exited(c) && !(is_clean && ended_ms(c) - json_time(end, "startedAt") >= LONG_RUN_MS);
}

static bool loops(const struct container *c)
{
    const cJSON *waiting = json_at(c->status, "state", "waiting", NULL);

    return has_exited(c) && strcmp(json_text(waiting, "reason"), "CrashLoopBackOff") == 0;
}

static const char *crash_cause(struct arena *arena, const struct container *c)
{
    const char *loop = loops(c) ? "CrashLoopBackOff after " : "";

    if (strcmp(json_text(last_end(c), "reason"), "OOMKilled") == 0)
        return arena_printf(arena, "%sOOMKilled", loop);
    return arena_printf(arena, "%sexit code %lld", loop,
                        (long long)json_int(last_end(c), "exitCode", 0));
}

/* ---- how often a container restarts ---- */

struct rate {
    double restarts, pod_hours;
};

/*
 * Count a container's crashes, or return 0 if its last exit was not a crash. A container that is
 * down gets one more, because the kubelet counts a restart only when it starts again.
 */
static int64_t crash_count(const struct container *c)
{
    bool is_down = json_at(c->status, "state", "terminated", NULL) != NULL;
    int64_t count = json_int(c->status, "restartCount", 0) + is_down;

    if (!has_crashed(c))
        return 0;
    return count > 1 ? count : 1;
}

/*
 * Add up the crashes of the containers with the name of `like`, and the ages of the pods in hours.
 * Skip pods that are ending, or lack `template_hash` if it is given. A young pod counts as one
 * hour, or its first restart would give a rate without limit.
 */
static struct rate rate_of(const cJSON *pods, const char *template_hash,
                           const struct container *like, int64_t now_ms)
{
    struct container c = {.is_init = like->is_init};
    struct rate rate = {0};

    cJSON_ArrayForEach(c.pod, pods)
    {
        int64_t age_ms = now_ms - created_ms(c.pod);

        if (!is_surveyed(c.pod, template_hash))
            continue;
        rate.pod_hours += age_ms > HOUR_MS ? (double)age_ms / HOUR_MS : 1;
        cJSON_ArrayForEach(c.status, json_at(c.pod, "status", list_name(c.is_init), NULL))
        {
            if (strcmp(json_text(c.status, "name"), json_text(like->status, "name")) == 0)
                rate.restarts += (double)crash_count(&c);
        }
    }
    return rate;
}

/* ---- the survey ---- */

struct surveying {
    struct arena *arena;
    const struct pod_question *q;
    const struct pod_history *history;
    const char *template_hash;
    struct pod_survey result;
    int64_t judged_ms;
    cJSON *usual; /* by the name of a container: restarts_as_usual(), once it is known */
};

/*
 * Does the container restart no more often than the same container of the primary? The expected
 * number of restarts is rounded.
 */
static bool restarts_as_usual(struct surveying *s, const struct container *c)
{
    const char *name = json_text(c->status, "name");

    if (json_get(s->usual, name) == NULL) {
        struct rate own = rate_of(s->q->pods, s->template_hash, c, s->q->now_ms);
        struct rate old = rate_of(s->q->primary_pods, NULL, c, s->q->now_ms);
        double expected = old.pod_hours > 0 ? old.restarts * own.pod_hours / old.pod_hours : 0;

        build_set(s->usual, name, build_bool(own.restarts <= expected + 0.5));
    }
    return json_bool(s->usual, name, false);
}

/*
 * Has the container's pod ever served? If not, it is still starting, and only the progress deadline
 * applies to it.
 */
static bool has_served(const struct surveying *s, const struct container *c)
{
    return s->q->is_worker || was_seen_ready(s->history, c->pod) ||
           (loops(c) && s->q->has_users && has_lost_readiness(c->pod));
}

/*
 * Is the container running but unready, in a pod created before the workload lost all ready pods?
 * This excludes containers on a lost node, whose status still says ready.
 */
static bool hangs(const struct surveying *s, const struct container *c)
{
    return !c->is_init && created_ms(c->pod) < s->q->lost_all_ms &&
           json_at(c->status, "state", "running", NULL) && !json_bool(c->status, "ready", true);
}

enum finding { HARMLESS, UNDECIDED, HANGS, CRASHED, LOOPS };

static enum finding judge_container(struct surveying *s, const struct container *c)
{
    if (loops(c))
        return has_served(s, c) ? LOOPS : HARMLESS;
    if (!has_exited(c) || ended_ms(c) <= s->history->judged_ms)
        return hangs(s, c) && s->result.crashes == 0 ? HANGS : HARMLESS;
    if (!has_crashed(c) || !has_served(s, c) || s->q->ignores_restarts)
        return HARMLESS;
    if (!restarts_as_usual(s, c))
        return CRASHED;
    if (pod_is_ready(c->pod))
        return HARMLESS;
    return s->q->now_ms - ended_ms(c) < s->q->recovery_ms ? UNDECIDED : CRASHED;
}

static void add_container(struct surveying *s, const struct container *c)
{
    enum finding finding = judge_container(s, c);
    const char *cause;

    if (finding != UNDECIDED && has_exited(c) && ended_ms(c) > s->judged_ms)
        s->judged_ms = ended_ms(c);
    if (finding == HARMLESS || finding == UNDECIDED)
        return;
    cause = finding == HANGS ? "it is no longer ready" : crash_cause(s->arena, c);
    s->result.crashes += finding == LOOPS ? 2 : 1;
    s->result.cause = arena_printf(s->arena, "%s in pod %s: %s", json_text(c->status, "name"),
                                   object_name(c->pod), cause ? cause : "");
}

static void add_containers(struct surveying *s, const cJSON *pod, bool is_init)
{
    struct container c = {.pod = pod, .is_init = is_init};

    cJSON_ArrayForEach(c.status, json_at(pod, "status", list_name(is_init), NULL))
        add_container(s, &c);
}

static void add_pod(struct surveying *s, const cJSON *pod)
{
    const char *trouble = s->result.trouble ? NULL : pod_trouble(s->arena, pod);

    add_containers(s, pod, true);
    add_containers(s, pod, false);
    if (was_seen_ready(s->history, pod) &&
        strcmp(json_text(condition_find(json_get(pod, "status"), "Ready"), "status"), "True") != 0)
        s->result.has_relapse = true;
    if (trouble && *trouble)
        s->result.trouble = arena_printf(s->arena, "pod %s: %s", object_name(pod), trouble);
}

/*
 * Was the pod evicted through its own fault, such as exceeding its storage limit? If the kubelet
 * evicts a pod for the node's sake, it sets DisruptionTarget, and before Kubernetes 1.26 it names
 * the node in the message.
 */
static bool is_evicted_by_own_fault(const cJSON *pod)
{
    const cJSON *status = json_get(pod, "status");

    return strcmp(json_text(status, "reason"), "Evicted") == 0 &&
           condition_find(status, "DisruptionTarget") == NULL &&
           strstr(json_text(status, "message"), "The node ") == NULL;
}

static void add_eviction(struct surveying *s, const cJSON *pod)
{
    const cJSON *status = json_get(pod, "status");
    const int64_t unready_ms = json_time(condition_find(status, "Ready"), "lastTransitionTime");
    const int64_t at_ms = unready_ms > 0 ? unready_ms : created_ms(pod);

    if (at_ms <= s->history->judged_ms || strcmp(pod_template_hash(pod), s->template_hash) != 0)
        return;
    if (at_ms > s->judged_ms)
        s->judged_ms = at_ms;
    s->result.crashes++;
    s->result.cause = arena_printf(s->arena, "pod %s was evicted: %s", object_name(pod),
                                   json_text(status, "message"));
}

struct pod_survey pod_survey(struct arena *arena, const struct pod_question *q,
                             struct pod_history *history)
{
    struct surveying s = {.arena = arena,
                          .q = q,
                          .history = history,
                          .template_hash = newest_template(q->pods),
                          .judged_ms = history->judged_ms,
                          .usual = build_object(NULL)};
    const cJSON *pod;

    cJSON_ArrayForEach(pod, q->pods)
    {
        if (is_surveyed(pod, s.template_hash))
            add_pod(&s, pod);
        else if (is_evicted_by_own_fault(pod))
            add_eviction(&s, pod);
    }
    history->judged_ms = s.judged_ms;
    note_ready_pods(history, q);
    json_free(s.usual);
    return s.result;
}
