/*
 * tests/support/traffic_log.h — which versions serve the traffic during a life of the operator.
 *
 * The shares follow from routes, selectors and ready pods, whatever the operator reports.
 */
#ifndef COALMINE_TEST_TRAFFIC_LOG_H
#define COALMINE_TEST_TRAFFIC_LOG_H

#include "adapters/base/strbuf.h"
#include "engine/engine.h"
#include "testbed/story/story.h"

enum { LOG_VERSIONS_MAX = 24, LOG_STATES_MAX = 1024, LOG_MESSAGES_MAX = 1024 };
/* This version number stands for the requests that meet no ready pod. */
enum { NO_POD = 0 };

/* A state lasts until the next one. */
struct traffic_state {
    ms_t at_ms;
    enum phase phase;
    int weight;                     /* in the Canary's status */
    double share[LOG_VERSIONS_MAX]; /* percent of the requests, by version number */
    double capacity; /* how many pods would carry all traffic at the load of the busiest pod */
};

enum { LOG_SERVICES = 1 + SIDES };

/* Where the requests go, whatever the versions. It lasts until the next one. */
struct routing_state {
    ms_t at_ms;
    struct service_load {
        int share, pods;      /* percent of the requests, and the ready pods that get them */
    } services[LOG_SERVICES]; /* the main Service, the primary's and the canary's */
    int ready[SIDES];         /* the pods that `pods:` in a life would act on */
};

struct traffic_log {
    struct arena *arena;
    const char *versions[LOG_VERSIONS_MAX];
    struct traffic_state states[LOG_STATES_MAX];
    struct routing_state routings[LOG_STATES_MAX];
    struct log_message {
        ms_t at_ms;
        const char *text;
    } messages[LOG_MESSAGES_MAX]; /* what the operator says about the Canary */
    int version_count, state_count, routing_count, message_count;
    int missing_count; /* deleted objects that have not come back, except pods and ReplicaSets */
};

/* The documents of a life that make podinfo read the ConfigMap "settings", whose color is c0. */
extern const char life_config_objects[];
/* Add a timeline entry that changes that color. */
void life_add_config_edit(struct strbuf *life, int at_s, const char *color);
/* Add a Service for the pods of `app`. In in-place mode, the operator creates none. */
void life_add_service(struct strbuf *life, const char *app);

/*
 * Run a life, and record the traffic to `service`. A version's name is its image tag ("v2"), or
 * `with_configs` also the color that the pod has started with ("v2/c0"). An error ends the process.
 */
struct traffic_log *traffic_log_of_life(struct swarm *from, const char *life, const char *service,
                                        bool with_configs);
struct traffic_log *traffic_log_new(void);
void traffic_log_free(struct traffic_log *log);

/* Returns the number of a version, and adds the name if it is new. */
int traffic_log_version(struct traffic_log *log, const char *name);
void traffic_log_add_state(struct traffic_log *log, const struct traffic_state *state);
void traffic_log_add_message(struct traffic_log *log, ms_t at_ms, const char *text);

const struct traffic_state *traffic_log_last(const struct traffic_log *log);
/* `versions` has a bit for each version number. */
double traffic_share(const struct traffic_state *state, unsigned versions);
/* When does the Canary next enter this phase? MS_NEVER if it does not. */
ms_t traffic_log_enters(const struct traffic_log *log, enum phase phase, ms_t after_ms);

#endif
