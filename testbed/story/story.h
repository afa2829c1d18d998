/*
 * testbed/story/story.h — a life of the operator that a person wrote down: a cluster, what happens
 * when, and what must hold. docs/reference/swarm.md describes the file, which uses the words of
 * scenario files. It is played by the whole operator in the simulated cluster, in virtual time: the
 * same file gives the same life.
 */
#ifndef COALMINE_STORY_STORY_H
#define COALMINE_STORY_STORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/yaml/node.h"
#include "engine/deviation.h"
#include "engine/units.h"

#define STORY_NS "test" /* the namespace of everything */
#define STORY_NAME "podinfo"

/* What happens: X(enumerator, its word in the file). */
#define STORY_DEEDS(X)                                                                             \
    X(DEPLOY, "deploy")                                                                            \
    X(EDIT, "edit")                                                                                \
    X(APPLY, "apply")                                                                              \
    X(SUSPEND, "suspend")                                                                          \
    X(PODS, "pods")                                                                                \
    X(SCALE, "scale")                                                                              \
    X(OPEN, "open")                                                                                \
    X(CLOSE, "close")                                                                              \
    X(HOOK, "hook")                                                                                \
    X(METRICS, "metrics")                                                                          \
    X(COMMAND, "command")                                                                          \
    X(ROUTES, "routes")                                                                            \
    X(FAIL, "fail")                                                                                \
    X(DELETE, "delete")                                                                            \
    X(REPLACE, "replace")                                                                          \
    X(RESTART, "restart")                                                                          \
    X(NOTE, "note")

enum story_deed {
#define STORY_DEED(id, name) DEED_##id,
    STORY_DEEDS(STORY_DEED)
#undef STORY_DEED
        DEED_COUNT
};
const char *story_deed_name(enum story_deed deed);

enum story_side { SIDE_PRIMARY, SIDE_CANARY, SIDES };

/* How a webhook answers from some time on. */
struct story_answer {
    const char *name; /* of the webhook */
    int status;
    const char *body;
    ms_t takes_ms;
};

/* What a metric says from some time on. */
struct story_reading {
    const char *metric;
    const char *version; /* while the canary runs this one; NULL = any other */
    enum { READING_VALUE, READING_NONE, READING_FAULT } kind;
    double value;
    int64_t requests;  /* in a window; -1 = many */
    const char *fault; /* what its server says in place of a value */
};

/* Requests of the operator that the API server, or who stands before it, turns away. */
struct story_fault {
    const char *method, *plural, *name; /* of the request; name NULL = any */
    const char *holds;                  /* only those whose body holds this text; NULL = all */
    int status;
    int64_t times; /* -1 = for as long as it lasts */
    ms_t for_ms;   /* MS_NEVER = for good */
    ms_t retry_after_ms;
};

/* Options of the operator's process, by the names of its flags; NULL and -1 = as before. */
struct story_options {
    const char *mesh_provider;
    int flagger; /* profile flagger-1.44 */
    int config_tracking;
    struct deviations deviate, comply; /* on top of the profile; no file can say these */
};
struct deviations story_deviations(const struct story_options *o);

#define PODS_ALL INT64_MAX /* each pod gets ready */

struct story_event {
    ms_t at_ms;
    const char *during; /* a webhook: when it is next called from then on; NULL = at that time */
    int64_t request;    /* or: with the operator's n-th request from then on; 0 = at that time */
    const char *canary; /* NULL = the only one, or the first */
    enum story_deed deed;
    uint32_t line;
    const struct node *value;  /* of the deed, as it was written */
    const struct node *object; /* edit, apply: a merge patch; NULL = none */
    const char *text;          /* deploy, command, open, close, delete, note */
    const char *seen;          /* command: the version its sender saw; NULL = what runs then */
    int64_t sides[SIDES];      /* pods, scale, routes; -1 = as before */
    bool flag;                 /* suspend */
    const struct story_answer *answers;
    const struct story_reading *readings;
    size_t count; /* of answers or readings */
    struct story_fault fault;
    struct story_options options; /* restart */
};

/* What must hold: X(enumerator, its word, is it a number?) */
#define STORY_FACTS(X)                                                                             \
    X(PHASE, "phase", false)                                                                       \
    X(CANARY_WEIGHT, "canaryWeight", true)                                                         \
    X(PRIMARY_WEIGHT, "primaryWeight", true)                                                       \
    X(STATUS_WEIGHT, "statusWeight", true)                                                         \
    X(FAILED_CHECKS, "failedChecks", true)                                                         \
    X(APPLIED, "applied", false)                                                                   \
    X(PROMOTED, "promoted", false)                                                                 \
    X(CANARY_PODS, "canaryPods", true)                                                             \
    X(PRIMARY_PODS, "primaryPods", true)                                                           \
    X(OUTAGE, "outage", true)                                                                      \
    X(CONFIG, "config", false)                                                                     \
    X(EVENT, "event", false)                                                                       \
    X(ALERT, "alert", false)

enum story_fact {
#define STORY_FACT(id, name, number) FACT_##id,
    STORY_FACTS(STORY_FACT)
#undef STORY_FACT
        FACT_COUNT
};
const char *story_fact_name(enum story_fact fact);
bool story_fact_is_number(enum story_fact fact);

struct story_expectation {
    enum { STORY_IS, STORY_NEVER } kind;
    ms_t at_ms; /* MS_NEVER = at the end */
    const char *canary;
    enum story_fact fact;
    uint32_t line;
    const char *text;     /* of a fact that is no number */
    int64_t least, most;  /* of a number: within, both included */
    const struct node *n; /* as it was written */
};

struct story {
    const char *file, *title;
    ms_t until_ms;
    struct story_options options;
    uint32_t rules; /* that it is held to: a bit for each (rules.h) */
    int64_t seed, replicas;
    ms_t startup_ms;           /* of a pod */
    /* The Deployment and the Canary podinfo are there: where nothing is said of them, unless there
     * is another Canary ... */
    bool own_canary;
    const struct node *canary; /* ... this merge patch makes the Canary's spec; or NULL */
    /* What else is there before the operator starts, in order; merged where one stands already. */
    const struct node **objects;
    size_t object_count;
    struct story_event *events; /* by time */
    size_t event_count;
    struct story_expectation *expectations;
    size_t expectation_count;
    struct arena *arena; /* where it lives */
};

struct resource;
/* The kind whose name these `len` bytes are, or NULL. */
const struct resource *story_kind(const char *name, size_t len);

/* Is this file a story, and not a plan that the swarm has drawn? Its first word says so. */
bool story_is_one(const char *source, size_t len);
/*
 * Read a story into the arena. 0, or -EINVAL with located findings in `diags`, all of them, or
 * -ENOMEM.
 */
int story_read(struct arena *arena, struct diags *diags, const char *file, const char *source,
               size_t len, struct story *ret_story);

struct swarm;
enum { STORY_WRONGS_MAX = 16 };
struct story_result {
    const char *broken_rule; /* the first, or NULL */
    size_t wrong_count;      /* expectations and rules that did not hold; the first of them are: */
    struct {
        uint32_t line;
        char text[300];
    } wrongs[STORY_WRONGS_MAX];
    char end[300]; /* how things stand at the end */
};
/* Play it in a fork of the swarm's cluster. `tell` may be NULL. 0 or -ENOMEM. */
int story_play(struct swarm *from, const struct story *story,
               void (*tell)(void *ctx, const char *line), void *ctx,
               struct story_result *ret_result);

/* Something that belongs into the timeline of a Canary. It is borrowed for the call. */
struct story_moment {
    enum { MOMENT_DEED, MOMENT_SAID, MOMENT_STATE } kind;
    ms_t at_ms;
    size_t canary; /* counted from 0 ... */
    const char *name;
    size_t canary_count;             /* ... among so many */
    const struct story_event *event; /* MOMENT_DEED */
    const char *text;                /* MOMENT_SAID: what the operator logs about it */
    /* How things stand. MOMENT_STATE says that one of these has changed. */
    const char *phase;
    int share; /* percent of the users on the canary */
    bool lost; /* some users meet no ready pod */
};
/* Like story_play, but it reports moments instead of the lines of a trace. */
int story_follow(struct swarm *from, const struct story *story,
                 void (*on_moment)(void *ctx, const struct story_moment *m), void *ctx,
                 struct story_result *ret_result);

#endif
