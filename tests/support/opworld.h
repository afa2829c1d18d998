/*
 * tests/support/opworld.h — the operator inside the simulated cluster, in virtual time: one struct
 * http_client leads into a struct simkube, the other to a metric server and hooks that answer as
 * the test says. Time moves only while every task waits.
 */
#ifndef COALMINE_TEST_OPWORLD_H
#define COALMINE_TEST_OPWORLD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/clock.h"
#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"
#include "adapters/http/http.h"
#include "adapters/http/task.h"
#include "adapters/kube/client.h"
#include "adapters/kube/config.h"
#include "adapters/operator/operator.h"
#include "testbed/simkube/api.h"

struct opworld;
/* What happens at a time of the world; a list ends with an act of NULL. */
struct opworld_act {
    int64_t at_ms;
    void (*act)(struct opworld *w);
};

struct opworld {
    struct simkube *k;
    int64_t start_ms, now_ms; /* virtual: now_ms counts from 0 */
    uint64_t random;
    double metric; /* what every metric query answers */
    double primary_metric; /* unless it is about the primary, and this is not 0 */
    /* what a range query answers: samples of 60 s, of the primary where its name stands in the
     * query */
    const double *canary_samples, *primary_samples;
    size_t sample_count;
    bool canary_has_no_values; /* only queries about the primary find series */
    int count_status;          /* the HTTP error for a query that subtracts counters; 0 = none */
    /* A query is empty unless its window is longer than this. The canary needs 5 seconds more. */
    long samples_late_s;
    double counts[2]
                 [2]; /* [canary, primary][requests, errors]: what a query of increases answers */
    double unanswered[2];               /* how many of those requests have the status 0 or 499 */
    void (*on_hook)(struct opworld *w); /* what happens while a hook is asked; NULL = nothing */
    int hook_calls;                     /* for on_hook */
    struct strbuf queries;              /* "path?query\n" of each metric query */
    struct strbuf headers;              /* "URL NAME: VALUE\n" of each of their headers */
    bool hooks_allow;                   /* what every hook answers ... */
    int64_t hook_ms;                    /* ... and how long it takes, ... */
    const char *slow_hook;              /* ... where its URL holds this; NULL = all */
    const char *slow_query;             /* a metric query whose URL holds this hangs; or NULL */
    struct strbuf hooks;                /* "phase\n" of each hook called */
    /* What chats say to each message, after so long; 0 and NULL = they refuse the connection. */
    int64_t chat_ms;
    int (*on_chat)(struct opworld *w, const struct http_request *req, struct http_response *ret);
    struct strbuf watches; /* "path?query\n" of each watch begun, "- path?query\n" of each ended */
    struct strbuf metrics; /* /metrics of the last operator, at its end */
    uint64_t requests;     /* to the API since the start */
    uint64_t timers;       /* how often time moved on to where a task wanted to wake up */
    const char *late_list; /* the answer to a GET of this path takes late_ms; NULL = none does */
    int64_t late_ms;
    const char *old_list; /* a GET of this path shows what was there at old_version, and no watch of
                             it tells of more; NULL = all is as it is */
    uint64_t old_version;
    uint64_t reads; /* GETs of the API since the start, watches included */
    struct {        /* the at-th of them fails; 0 = none does ... */
        uint64_t at;
        bool for_good; /* ... and from then on all of its path */
        enum opworld_failure {
            FAIL_500,
            FAIL_403,
            FAIL_TIMEOUT,
            FAIL_CUT,
            FAIL_PROXY, /* which says 200 in the server's place */
            FAIL_COUNT
        } how;
        char path[200]; /* of the one that failed */
    } failing;
    const char *user;        /* whose rights the operator has; NULL = all */
    uint64_t refusals;       /* how many of its calls these rights have refused */
    /* Until this time the API server is starting: it has dropped its watches, and refuses all. */
    int64_t starting_until_ms;
    const char *undeletable; /* a DELETE whose path holds this is forbidden; NULL = none is */
    bool refuses_owners;     /* a PUT of a Service with an owner is forbidden, as on OpenShift */
    /* How the API server prints pod templates: as simkube does; with a null in their metadata, as
     * up to Kubernetes 1.33; without it, and with a default that this release knows nothing of. */
    enum { PRINT_PLAIN, PRINT_OLD, PRINT_NEW } print;
    int64_t upgraded_ms; /* when it turns from PRINT_OLD to PRINT_NEW; 0 = never */
    double qps;          /* requests to the API a second, as by the option; 0 = any number */
    size_t stack_bytes;  /* of each task; 0 = more than the operator has */
    uint64_t calls;      /* of the API since the start, but for watches */
    uint64_t act_at;     /* at this one of them ... */
    void (*act)(struct opworld *w); /* ... this is done before */
    uint64_t kill_at;               /* the process dies at this request; 0 = never */
    bool kill_after;                /* once the request has taken effect, its answer unheard */
    bool dead;
    bool ends_when_dead;     /* the run ends within a second of the death, not at its time */
    const char *later_path;  /* deleted, or ... */
    const char *later_patch; /* ... given this merge patch, later_ms into the next run, or ... */
    const char *later_yaml;  /* ... these objects are applied then, or ... */
    void (*later)(struct opworld *w); /* ... this is done; it may sleep */
    int64_t later_ms;
    const struct opworld_act *acts; /* by time; those that were not due yet go on in the next run */
    struct cond moved;
    /* one life of the operator */
    struct tasks *tasks;
    struct clock clock;
    struct http_client api, web;
    struct kube_config *config;
    struct kube_client *kube;
    struct controller *op;
    struct operator_options options;
    struct strbuf log;
};

/* A cluster with the project's CRDs and Istio's two kinds. */
void opworld_init(struct opworld *w, uint64_t seed);
void opworld_release(struct opworld *w);
/* Create or update objects: a file of manifests, or a text. Fails the test when refused. */
void opworld_apply_file(struct opworld *w, const char *path);
void opworld_apply(struct opworld *w, const char *yaml);
/* A kind of a mesh, whose objects may hold anything. */
void opworld_add_kind(struct opworld *w, const struct resource *r);
/* A request that may be refused; returns the status. PATCH is a merge patch. */
int opworld_try(struct opworld *w, const char *method, const char *path, const char *body);
/* A merge patch by a user. */
void opworld_patch(struct opworld *w, const char *path, const char *json);
void opworld_delete(struct opworld *w, const char *path);
/* The same, so many ms into the next opworld_run. */
void opworld_delete_later(struct opworld *w, const char *path, int64_t ms);
/* What `coalmine abort` and its like write. */
void opworld_command(struct opworld *w, const char *command);
/* Give the Canary podinfo the annotation coalmine.dev/NAME. */
void opworld_annotate(struct opworld *w, const char *name, const char *value);
/* Put a text into the status of the Canary podinfo. */
void opworld_set_status(struct opworld *w, const char *member, const char *value);
/*
 * Run an operator until `until_ms` (virtual, from the start of the world), then stop it in order;
 * or until it is killed at w->kill_at. Returns true when it was killed.
 */
bool opworld_run(struct opworld *w, int64_t until_ms);
/* The same, for so long. */
void opworld_run_for(struct opworld *w, int64_t ms);
/* The same, and an operator that is killed is followed by another one at once. */
void opworld_run_restarting(struct opworld *w, int64_t ms);
/* Does the log of the operators so far hold this text? */
bool opworld_said(const struct opworld *w, const char *text);
/* Does the message of any Event hold this text? */
bool opworld_events_hold(struct opworld *w, const char *text);
/* Is there such an object in namespace test? */
bool opworld_has(const struct opworld *w, const char *group, const char *resource,
                 const char *name);
/* A member of a Canary's status as text; "" when absent. Borrowed until the next call. */
const char *opworld_status(struct opworld *w, const char *name, const char *member);

/* Deployment podinfo with one container of the image podinfo:1. */
extern const char opworld_podinfo[];
/*
 * Deployment podinfo, which reads the ConfigMap settings, and a Canary of it with one metric, a
 * gate and an interval of 10 s; `strategy` is more of its analysis.
 */
void opworld_install(struct opworld *w, const char *provider, const char *strategy);
/* Deployment other, with a Canary whose Service is called podinfo. */
void opworld_add_rival(struct opworld *w);
#define OPWORLD_STEPS "    maxWeight: 40\n    stepWeight: 20\n"
#define OPWORLD_BLUE_GREEN "    iterations: 3\n"
/* A release: another image in the first container of a Deployment. */
void opworld_set_image(struct opworld *w, const char *deployment, const char *image);

#endif
