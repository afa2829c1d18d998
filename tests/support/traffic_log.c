/* Follows the writes in a simulated cluster, and records which versions serve the traffic. */
#include "tests/support/traffic_log.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/stored.h"
#include "testbed/story/users.h"

enum { PODS_MAX = 128, MISSING_MAX = 32 };
/* Writes that follow each other this quickly are one change. */
enum { SAME_CHANGE_MS = 300 };

const char life_config_objects[] =
    "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: c0}}\n"
    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: "
    "{spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: "
    "settings}}]}]}}}}\n";

void life_add_config_edit(struct strbuf *life, int at_s, const char *color)
{
    strbuf_addf(life,
                "- {at: %ds, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, "
                "data: {color: %s}}}\n",
                at_s, color);
}

void life_add_service(struct strbuf *life, const char *app)
{
    strbuf_addf(life,
                "--- {apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {selector: "
                "{app: %s}, ports: [{port: 9898}]}}\n",
                app, app);
}

/* ---- the log ---- */

struct traffic_log *traffic_log_new(void)
{
    struct traffic_log *log = calloc(1, sizeof *log);

    assert(log);
    log->arena = arena_new(0);
    (void)traffic_log_version(log, "no-pod");
    return log;
}

void traffic_log_free(struct traffic_log *log)
{
    if (log)
        arena_free(log->arena);
    free(log);
}

int traffic_log_version(struct traffic_log *log, const char *name)
{
    for (int i = 0; i < log->version_count; i++)
        if (strcmp(log->versions[i], name) == 0)
            return i;
    assert(log->version_count < LOG_VERSIONS_MAX);
    log->versions[log->version_count] = arena_printf(log->arena, "%s", name);
    return log->version_count++;
}

const struct traffic_state *traffic_log_last(const struct traffic_log *log)
{
    assert(log->state_count > 0);
    return &log->states[log->state_count - 1];
}

static bool is_same_state(const struct traffic_state *a, const struct traffic_state *b)
{
    for (int i = 0; i < LOG_VERSIONS_MAX; i++)
        if (a->share[i] != b->share[i])
            return false;
    return a->phase == b->phase && a->weight == b->weight && a->capacity == b->capacity;
}

void traffic_log_add_state(struct traffic_log *log, const struct traffic_state *state)
{
    const struct traffic_state *last = log->state_count > 0 ? traffic_log_last(log) : NULL;

    if (last && is_same_state(last, state))
        return;
    if (last && last->phase == state->phase && state->at_ms - last->at_ms < SAME_CHANGE_MS)
        log->state_count--;
    assert(log->state_count < LOG_STATES_MAX);
    log->states[log->state_count++] = *state;
}

void traffic_log_add_message(struct traffic_log *log, ms_t at_ms, const char *text)
{
    assert(log->message_count < LOG_MESSAGES_MAX);
    log->messages[log->message_count++] =
        (struct log_message){at_ms, arena_printf(log->arena, "%s", text)};
}

double traffic_share(const struct traffic_state *state, unsigned versions)
{
    double sum = 0;

    for (int i = 0; i < LOG_VERSIONS_MAX; i++)
        if (versions & (1u << i))
            sum += state->share[i];
    return sum;
}

ms_t traffic_log_enters(const struct traffic_log *log, enum phase phase, ms_t after_ms)
{
    for (const struct traffic_state *s = log->states + 1; s <= traffic_log_last(log); s++)
        if (s->at_ms > after_ms && s->phase == phase && s[-1].phase != phase)
            return s->at_ms;
    return MS_NEVER;
}

/* ---- following the cluster ---- */

struct recorder {
    struct traffic_log *log;
    const struct simkube *cluster;
    const char *service, *sides[SIDES];
    bool with_configs;
    struct status status;
    struct service_load services[LOG_SERVICES];
    struct pod {
        const char *name;
        int version;
        cJSON *labels; /* NULL unless the pod is ready */
    } pods[PODS_MAX];
    int pod_count;
    const char *missing[MISSING_MAX]; /* "RESOURCE/NAME" of each of log->missing_count */
};

static int version_of_new_pod(const struct recorder *r, const cJSON *pod)
{
    const cJSON *container = cJSON_GetArrayItem(json_at(pod, "spec", "containers", NULL), 0);
    const cJSON *source = cJSON_GetArrayItem(json_get(container, "envFrom"), 0);
    const char *name = strchr(json_text(container, "image"), ':') + 1;

    if (r->with_configs) {
        const cJSON *config = story_get(r->cluster, "", "configmaps",
                                        json_text(json_get(source, "configMapRef"), "name"));

        name = arena_printf(r->log->arena, "%s/%s", name,
                            json_text(json_get(config, "data"), "color"));
    }
    return traffic_log_version(r->log, name);
}

static struct pod *find_or_add_pod(struct recorder *r, const cJSON *pod)
{
    const char *name = json_text(json_get(pod, "metadata"), "name");

    for (int i = 0; i < r->pod_count; i++)
        if (strcmp(r->pods[i].name, name) == 0)
            return &r->pods[i];
    assert(r->pod_count < PODS_MAX);
    r->pods[r->pod_count] = (struct pod){.name = arena_printf(r->log->arena, "%s", name),
                                         .version = version_of_new_pod(r, pod)};
    return &r->pods[r->pod_count++];
}

static bool update_pod(void *recorder, const cJSON *pod)
{
    const cJSON *metadata = json_get(pod, "metadata");
    const cJSON *ready = condition_find(json_get(pod, "status"), "Ready");
    struct pod *p = find_or_add_pod(recorder, pod);

    json_free(p->labels);
    p->labels = NULL;
    if (strcmp(json_text(ready, "status"), "True") == 0 && !json_get(metadata, "deletionTimestamp"))
        p->labels = build_own(build_copy(json_get(metadata, "labels")));
    return true;
}

static void remove_pod(struct recorder *r, struct pod *p)
{
    json_free(p->labels);
    *p = r->pods[--r->pod_count];
}

static bool is_endpoint(const struct pod *p, const cJSON *selector)
{
    if (!p->labels || !selector)
        return false;
    for (const cJSON *label = selector->child; label; label = label->next)
        if (!json_equal(label, json_get(p->labels, label->string)))
            return false;
    return true;
}

static struct service_load add_service(const struct recorder *r, const char *name, int percent,
                                       struct traffic_state *state)
{
    const double share = percent;
    int pods[LOG_VERSIONS_MAX] = {0}, count = 0;
    const cJSON *selector;

    if (percent == 0)
        return (struct service_load){0};
    selector = json_at(story_get(r->cluster, "", "services", name), "spec", "selector", NULL);
    for (int i = 0; i < r->pod_count; i++) {
        if (is_endpoint(&r->pods[i], selector)) {
            pods[r->pods[i].version]++;
            count++;
        }
    }
    if (count == 0)
        state->share[NO_POD] += share;
    for (int i = 0; count > 0 && i < LOG_VERSIONS_MAX; i++)
        state->share[i] += share * pods[i] / count;
    if (100 * count / share < state->capacity)
        state->capacity = 100 * count / share;
    return (struct service_load){percent, count};
}

static bool is_same_routing(const struct routing_state *a, const struct routing_state *b)
{
    for (int i = 0; i < LOG_SERVICES; i++)
        if (a->services[i].share != b->services[i].share ||
            a->services[i].pods != b->services[i].pods)
            return false;
    return a->ready[SIDE_PRIMARY] == b->ready[SIDE_PRIMARY] &&
           a->ready[SIDE_CANARY] == b->ready[SIDE_CANARY];
}

/* A moment counts the ready pods before its write, so each moment may bring news. */
static void record_routing(const struct recorder *r, const struct story_moment *m)
{
    struct traffic_log *log = r->log;
    const struct routing_state *last =
        log->routing_count > 0 ? &log->routings[log->routing_count - 1] : NULL;
    struct routing_state now = {.at_ms = m->at_ms,
                                .ready = {(int)m->ready[SIDE_PRIMARY], (int)m->ready[SIDE_CANARY]}};

    memcpy(now.services, r->services, sizeof now.services);
    if (last && (is_same_routing(last, &now) || now.at_ms - last->at_ms < SAME_CHANGE_MS)) {
        now.at_ms = last->at_ms;
        log->routing_count--;
    }
    assert(log->routing_count < LOG_STATES_MAX);
    log->routings[log->routing_count++] = now;
}

static void record_state(struct recorder *r, ms_t at_ms)
{
    const struct route_shares routes = users_in_object(
        story_get(r->cluster, "networking.istio.io", "virtualservices", r->service), r->service);
    struct traffic_state state = {.at_ms = at_ms,
                                  .phase = (enum phase)r->status.phase,
                                  .weight = r->status.canary_weight,
                                  .capacity = r->pod_count};

    r->services[0] = add_service(r, r->service, routes.known ? 0 : 100, &state);
    for (int side = 0; side < SIDES; side++)
        r->services[1 + side] = add_service(r, r->sides[side], routes.share[side], &state);
    traffic_log_add_state(r->log, &state);
}

static void follow_deletions(struct recorder *r, const struct simkube_write *w)
{
    int *count = &r->log->missing_count;
    const char *key;

    if ((w->before && w->after) || (w->after && *count == 0) || strcmp(w->resource, "pods") == 0 ||
        strcmp(w->resource, "replicasets") == 0 || strcmp(w->resource, "events") == 0)
        return;
    key = arena_printf(r->log->arena, "%s/%s", w->resource, w->name);
    for (int i = 0; i < *count; i++)
        if (strcmp(r->missing[i], key) == 0)
            r->missing[i] = r->missing[--*count];
    if (w->after == NULL && *count < MISSING_MAX)
        r->missing[(*count)++] = key;
}

static void follow_write(struct recorder *r, const struct simkube_write *w, ms_t at_ms)
{
    follow_deletions(r, w);
    if (strcmp(w->resource, "pods") == 0 && w->after)
        (void)update_pod(r, w->after);
    else if (strcmp(w->resource, "pods") == 0)
        remove_pod(r, find_or_add_pod(r, w->before));
    else if (strcmp(w->resource, "canaries") == 0)
        status_read(w->after, &r->status);
    else if (!strstr(w->resource, "services"))
        return;
    record_state(r, at_ms);
}

static void on_moment(void *recorder, const struct story_moment *m)
{
    struct recorder *r = recorder;

    if (r->cluster == NULL) {
        r->cluster = m->cluster;
        simkube_each(r->cluster, "", "pods", STORY_NS, update_pod, r);
    }
    if (m->kind == MOMENT_SAID)
        traffic_log_add_message(r->log, m->at_ms, m->text);
    if (m->write)
        follow_write(r, m->write, m->at_ms);
    record_routing(r, m);
}

struct traffic_log *traffic_log_of_life(struct swarm *from, const char *life, const char *service,
                                        bool with_configs)
{
    struct traffic_log *log = traffic_log_new();
    struct recorder r = {.log = log, .service = service, .with_configs = with_configs};
    struct story_result result;
    struct story story;
    struct diags diags;
    int code;

    r.sides[SIDE_PRIMARY] = arena_printf(log->arena, "%s-primary", service);
    r.sides[SIDE_CANARY] = arena_printf(log->arena, "%s-canary", service);
    diags_init(&diags, log->arena);
    code = story_read(log->arena, &diags, "life", life, strlen(life), &story);
    story.reports_writes = true;
    if (code != 0 || story_follow(from, &story, on_moment, &r, &result) != 0) {
        (void)fprintf(stderr, "cannot run this life: %s\n%s",
                      diags.count ? diags.items[0].what : "out of memory", life);
        exit(4);
    }
    while (r.pod_count > 0)
        remove_pod(&r, r.pods);
    diags_release(&diags);
    return log;
}
