/* Plays a story: the cluster, the operator's processes one after the other, and the timeline. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/time.h"
#include "testbed/story/watch.h"
#include "testbed/simkube/controllers.h"
#include "testbed/swarm/life.h"

#define RESTART_MS 2000 /* from the end of a process to the next */
#define GRACE_MS 1000   /* in which a process that is told to stop ends its ticks */
#define CROWDED_MS 10000 /* until a pod that finds no room looks again */

ms_t stage_now(const struct stage *s)
{
    return simkube_now(s->k) - s->began_ms;
}

void stage_tell(struct stage *s, const char *format, ...)
{
    struct strbuf line = STRBUF_INIT;
    ms_t now = stage_now(s);
    va_list args;

    if (s->audience.tell == NULL)
        return;
    strbuf_addf(&line, "%3lld:%02lld:%02lld.%03lld ", (long long)(now / 3600000),
                (long long)(now / 60000 % 60), (long long)(now / 1000 % 60), (long long)(now % 1000));
    va_start(args, format);
    strbuf_addv(&line, format, args);
    va_end(args);
    s->audience.tell(s->audience.ctx, strbuf_str(&line));
    strbuf_release(&line);
}

int stage_ask(struct stage *s, const char *method, const char *path, const char *type,
              const cJSON *body)
{
    char *text = body ? json_print(body) : NULL;
    struct simkube_request req = {.user = "admin",
                                  .method = method,
                                  .target = path,
                                  .content_type = type,
                                  .body = text,
                                  .body_len = text ? strlen(text) : 0};
    struct simkube_reply reply;
    cJSON *answer;
    int status;

    simkube_call(s->k, simkube_now(s->k), &req, &reply);
    status = reply.status;
    if (status >= 300) {
        answer = json_parse(strbuf_str(&reply.body), reply.body.len, NULL);
        facts_wrong(s, s->line, "the API server refuses this: %s", json_str_or(answer, "message", "?"));
        json_free(answer);
    }
    simkube_reply_release(&reply);
    free(text);
    return status;
}

/* ---- what the cluster holds ---- */

const char *stage_canary_name(const struct stage *s, const char *name)
{
    return name ? name : s->story->own_canary ? STORY_NAME : s->watched[0].name;
}

const cJSON *stage_canary(const struct stage *s, const char *name)
{
    return simkube_get(s->k, "flagger.app", "canaries", STORY_NS, stage_canary_name(s, name));
}

const char *stage_target(const cJSON *canary)
{
    return json_str_or(json_at(canary, "spec", "targetRef", NULL), "name", "");
}

const char *stage_version(const struct stage *s, const char *workload)
{
    static const char *const kinds[] = {"deployments", "daemonsets"};

    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        const cJSON *list = json_at(simkube_get(s->k, "apps", kinds[i], STORY_NS, workload), "spec",
                                    "template", "spec", "containers", NULL);
        const char *colon = strrchr(json_str_or(cJSON_GetArrayItem(list, 0), "image", ""), ':');

        if (colon)
            return colon + 1;
    }
    return "";
}

/* ---- the operator ---- */

static int perform(void *self, const struct http_request *req, struct http_response *response)
{
    struct stage *s = self;
    int code = 0;

    if (strncmp(req->url, SIMWORLD_API, strlen(SIMWORLD_API)) == 0) {
        answers_await(s, NULL);
        if (answers_api(s, req, response, &code))
            return code;
    }
    return s->inner->perform(s->inner->self, req, response);
}

static int stream(void *self, const struct http_request *req, http_on_data *on_data, void *ctx,
                  struct http_response *response)
{
    struct stage *s = self;

    return s->inner->stream(s->inner->self, req, on_data, ctx, response);
}

/* What the operator says, without what is around it; the same again and again is told once. */
static void write_log(void *ctx, const char *line, size_t len)
{
    struct stage *s = ctx;
    cJSON *entry = json_parse(line, len, NULL);
    const char *message = json_str_or(entry, "msg", "");

    watch_said(s, json_str_or(entry, "canary", ""), message);
    if (strcmp(strbuf_str(&s->said), message) != 0) {
        strbuf_clear(&s->said);
        strbuf_adds(&s->said, message);
        stage_tell(s, "    \"%s\" %s", message, json_str_or(entry, "canary", ""));
    }
    json_free(entry);
}

static void on_ended(void *ctx)
{
    struct stage *s = ctx;

    cond_notify(s->tasks, &s->ended);
}

struct deviations story_deviations(const struct story_options *o)
{
    return deviations_change(o->flagger ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT, o->deviate,
                             o->comply);
}

static void run_process(struct stage *s)
{
    const struct clock *clock = simworld_clock(s->world);
    struct kube_client_options client = {.qps = 1000, .burst = 1000};
    struct kube_config *config = kube_config_plain(SIMWORLD_API, NULL);
    struct kube_client *kube = kube_client_new(config, &s->http, clock, &client);
    struct operator_options options = {.tasks = s->tasks,
                                       .clock = clock,
                                       .kube = kube,
                                       .config = config,
                                       .web = &s->http,
                                       .write_log = write_log,
                                       .log_ctx = s,
                                       .deviations = story_deviations(&s->options),
                                       .mesh_provider = s->options.mesh_provider,
                                       .no_config_tracking = !s->options.config_tracking,
                                       .metrics_server = "http://prometheus",
                                       .ticks_max = 16,
                                       .on_ended = on_ended,
                                       .on_ctx = s};

    s->op = operator_new(&options);
    operator_start(s->op);
    while (!operator_has_ended(s->op))
        (void)cond_wait(s->tasks, &s->ended, INT64_MAX);
    operator_free(s->op);
    s->op = NULL;
    kube_client_free(kube);
    kube_config_free(config);
}

static void run_operator(void *arg)
{
    struct stage *s = arg;
    char user[32];

    while (!s->over) {
        snprintf(user, sizeof(user), "coalmine-%d", ++s->processes);
        s->inner = simworld_client(s->world, user);
        s->http = (struct http_client){s, perform, stream};
        if (s->inner == NULL)
            return;
        run_process(s);
        if (!s->over)
            task_sleep(s->tasks, RESTART_MS);
    }
}

/* ---- the timeline ---- */

static void wait_until(struct stage *s, ms_t at_ms)
{
    if (at_ms > stage_now(s))
        task_sleep(s->tasks, at_ms - stage_now(s));
}

/* The next time after `after_ms` at which something is expected; MS_NEVER = none. */
static ms_t next_look(const struct story *story, ms_t after_ms)
{
    ms_t next = MS_NEVER;

    for (size_t i = 0; i < story->expectation_count; i++) {
        ms_t at = story->expectations[i].at_ms;

        if (at > after_ms && at < next)
            next = at;
    }
    return next;
}

/* What is expected at a time is looked at before what happens then. */
static void run_timeline(void *arg)
{
    struct stage *s = arg;
    const struct story *story = s->story;
    ms_t look = next_look(story, -1);

    for (size_t i = 0; i <= story->event_count; i++) {
        ms_t at = i < story->event_count ? story->events[i].at_ms : story->until_ms;

        for (; look <= at && look != MS_NEVER; look = next_look(story, look)) {
            wait_until(s, look);
            facts_look(s, look);
        }
        wait_until(s, at);
        if (i == story->event_count)
            break;
        if (story->events[i].during || story->events[i].request)
            s->awaited[s->awaited_count++] = (struct awaited){&story->events[i], 0};
        else
            deeds_do(s, &story->events[i]);
    }
    facts_look(s, MS_NEVER);
    watch_stop(s);
    s->over = true;
    if (s->op)
        operator_stop(s->op, GRACE_MS);
}

/* ---- the world ---- */

/* A pod that finds no room looks for some again later. */
static int64_t pod_start_ms(void *ctx, const cJSON *pod, int64_t otherwise)
{
    const struct stage *s = ctx;
    const cJSON *metadata = json_get(pod, "metadata");
    int64_t born_ms = simkube_now(s->k);

    (void)otherwise;
    if (deeds_has_room(s, json_str_or(metadata, "name", "")))
        return s->story->startup_ms;
    kube_time_parse(json_str_or(metadata, "creationTimestamp", ""), &born_ms);
    return simkube_now(s->k) - born_ms + CROWDED_MS;
}

static int play(struct stage *s)
{
    const struct simkube_world nature = {s, pod_start_ms, NULL, NULL};

    simkube_set_world(s->k, &nature);
    deeds_install(s);
    watch_start(s);
    task_spawn(s->tasks, run_timeline, s);
    task_spawn(s->tasks, run_operator, s);
    return simworld_run(s->world);
}

/* What a life holds beside its cluster and its world. */
static struct stage *stage_new(const struct story *story)
{
    struct stage *s = calloc(1, sizeof(*s));

    if (s == NULL)
        return NULL;
    s->story = story;
    s->options = story->options;
    s->past = calloc(story->event_count + 1, sizeof(*s->past));
    s->awaited = calloc(story->event_count + 1, sizeof(*s->awaited));
    s->broken = calloc(story->expectation_count + 1, sizeof(*s->broken));
    return s;
}

static void stage_free(struct stage *s)
{
    if (s == NULL)
        return;
    simworld_free(s->world);
    simkube_free(s->k);
    strbuf_release(&s->alerts);
    strbuf_release(&s->said);
    free(s->watched);
    free(s->awaited);
    free(s->broken);
    free(s->past);
    free(s);
}

static int play_to(struct audience audience, struct swarm *from, const struct story *story,
                   struct story_result *ret_result)
{
    struct stage *s = stage_new(story);
    struct simworld_options options = {
        .seed = (uint64_t)story->seed, .elsewhere = answers_web, .ctx = s, .stacks = from->stacks};
    int code;

    memset(ret_result, 0, sizeof(*ret_result));
    if (s && s->past && s->awaited && s->broken)
        s->k = simkube_fork(from->cluster, (uint64_t)story->seed);
    if (s == NULL || s->k == NULL) {
        stage_free(s);
        return -ENOMEM;
    }
    options.kube = s->k;
    s->world = simworld_new(&options);
    if (s->world == NULL) {
        stage_free(s);
        return -ENOMEM;
    }
    s->tasks = simworld_tasks(s->world);
    s->began_ms = simkube_now(s->k);
    s->result = ret_result;
    s->audience = audience;
    code = play(s);
    if (code != 0)
        facts_wrong(s, 0, "the operator's process does not end: %s", strerror(-code));
    if (tasks_live(s->tasks) > 0) /* tasks hang: what they hold cannot be freed */
        return swarm_new_stacks(from) ? 0 : -ENOMEM;
    stage_free(s);
    return 0;
}

int story_play(struct swarm *from, const struct story *story,
               void (*tell)(void *ctx, const char *line), void *ctx,
               struct story_result *ret_result)
{
    return play_to((struct audience){.tell = tell, .ctx = ctx}, from, story, ret_result);
}

int story_follow(struct swarm *from, const struct story *story,
                 void (*on_moment)(void *ctx, const struct story_moment *m), void *ctx,
                 struct story_result *ret_result)
{
    return play_to((struct audience){.on_moment = on_moment, .ctx = ctx}, from, story, ret_result);
}
