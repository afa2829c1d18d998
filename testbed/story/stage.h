/* testbed/story/stage.h — what the parts of a life share while it is played. */
#ifndef COALMINE_STORY_STAGE_H
#define COALMINE_STORY_STAGE_H

#include "adapters/operator/operator.h"
#include "adapters/operator/stored.h"
#include "testbed/simkube/simworld.h"
#include "testbed/story/story.h"
#include "testbed/story/users.h"

#define STAGE_CANARIES "/apis/flagger.app/v1beta1/namespaces/" STORY_NS "/canaries"

/* An event that has happened. */
struct happened {
    const struct story_event *event;
    ms_t at_ms;
    int64_t met; /* requests that met this fault */
    char version[24], release[RELEASE_NAME_SIZE]; /* of the target and its Canary just before */
};

struct stage {
    const struct story *story;
    struct simkube *k;
    struct simworld *world;
    struct tasks *tasks;
    struct story_result *result;
    struct audience {
        void (*tell)(void *ctx, const char *line);
        void (*on_moment)(void *ctx, const struct story_moment *m);
        void *ctx;
    } audience;
    ms_t began_ms;
    struct happened *past; /* in order */
    size_t past_count;
    /* Those that happen during a webhook, or with a request: */
    struct awaited {
        const struct story_event *event;
        int64_t requests; /* so many before */
    } *awaited;
    size_t awaited_count;
    uint32_t line; /* of what happens now */
    /* the operator's process */
    struct story_options options;
    struct http_client http, *inner;
    struct controller *op;
    struct cond ended;
    struct strbuf said; /* the last line of its log */
    int processes;
    bool over;
    /* for expectations */
    struct strbuf alerts; /* what the chat was told */
    bool *broken;         /* by expectation: what must never be was, and has been told */
    uint32_t broken_rules; /* those that have been told */
    struct watched *watched; /* the Canaries: watch.h */
    size_t watched_count;
};

ms_t stage_now(const struct stage *s);
void stage_tell(struct stage *s, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* A request of the administrator: the status. One that is refused is a mistake in the story. */
int stage_ask(struct stage *s, const char *method, const char *path, const char *type,
              const cJSON *body);
/* The Canary of an event or expectation; NULL when it is gone. */
const cJSON *stage_canary(const struct stage *s, const char *name);
const char *stage_canary_name(const struct stage *s, const char *name);
const char *stage_target(const cJSON *canary);
/* The version a workload runs: what stands behind the colon of its first image; "" = none. */
const char *stage_version(const struct stage *s, const char *workload);

/* deeds.c: what is there before the operator; an event happens. */
void deeds_install(struct stage *s);
void deeds_do(struct stage *s, const struct story_event *e);
/* May one more pod of this one's side get ready? */
bool deeds_has_room(const struct stage *s, const char *pod);

/* answers.c: metric servers, webhooks, chats; and requests that the API server turns away. */
struct story_answer answers_hook(const struct stage *s, const char *name);
/* What the metric says while the canary runs this version. */
struct story_reading answers_reading(const struct stage *s, const char *metric,
                                     const char *version);
int answers_web(void *stage, const struct http_request *req, struct http_response *response);
/* What was to happen with this request, or while this webhook is asked (NULL = a request). */
void answers_await(struct stage *s, const char *hook);
/* False: nothing is wrong with this request. Else `response` is filled, or *ret_code set. */
bool answers_api(struct stage *s, const struct http_request *req, struct http_response *response,
                 int *ret_code);

/* facts.c */
/* Those of a time are looked at; MS_NEVER = those of the end. */
void facts_look(struct stage *s, ms_t at_ms);
/* After a write: what must never be. */
void facts_look_at_nevers(struct stage *s);
/* The values that the next pod of this workload gets from its ConfigMaps, or from copies alone that a
 * promotion makes; the caller's. */
cJSON *facts_config(const struct stage *s, const char *workload, bool copies);
void facts_wrong(struct stage *s, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
