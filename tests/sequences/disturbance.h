/*
 * tests/sequences/disturbance.h — one disturbance at one moment of a release, compared with a plain
 * Deployment in the same events. README.md explains the names.
 */
#ifndef COALMINE_TEST_DISTURBANCE_H
#define COALMINE_TEST_DISTURBANCE_H

#include "tests/sequences/table.h"

enum setting_flag {
    WITH_AUTOSCALER = 1 << 0,
    WITH_SURGE_OF_ONE = 1 << 1,
    WITH_MIN_READY = 1 << 2,
    WITH_BAKE_TIME = 1 << 3,
    WITH_LONG_INTERVAL = 1 << 4,
    WITH_CONFIGS = 1 << 5,
};

struct setting {
    const char *name;
    int pods, startup_s;
    unsigned flags;
    const char *disturbances; /* the names of those that meet it */
};

enum disturbance_kind {
    UNDISTURBED,
    SHARED_OUTAGE,
    EVICTION,
    DEAD_NODE,
    DOUBLED_LOAD,
    SECOND_DEPLOY,
    TURNS_BAD,
    OWN_OBJECTS, /* one of the operator's objects is deleted, its writes are refused, or both */
};

struct disturbance {
    const char *name;
    enum disturbance_kind kind;
    /* The side that recovers first, or that loses a pod. SIDES = a third of all pods is lost. */
    enum story_side side;
    int outage_s;
    const char *version; /* of a second deploy */
    bool follows_restart;
    /* With OWN_OBJECTS: */
    const char *deleted, *refused; /* as `delete` and `fail` of a life name them; or NULL */
    unsigned modes;                /* a bit for each mode that has this object or write */
    bool edits_configs;            /* the deploy changes the configs too */
};

/* Everything that makes one run. */
struct trial {
    struct setting setting;
    enum mode mode;
    bool is_plain;       /* in in-place mode, without the operator and its admission policies */
    const char *version; /* that is deployed at trial_deploy_s(); NULL = none */
    const struct disturbance *disturbance;
    int at_s;
    int ready[SIDES]; /* the pods that the undisturbed run has at that time */
    int until_s;
};

#define GOOD_VERSION "v2"
#define BAD_VERSION "bad"

/* ---- disturbance_life.c ---- */

/* The new pods of a shared outage recover this long before or after the old ones. */
enum { RECOVERY_GAP_S = 3 };

int trial_deploy_s(const struct trial *t);
/* How many pods the whole traffic keeps fully busy at this time. */
double trial_load(const struct trial *t, ms_t at_ms);
/* Does the disturbance change the pods or the load at this time? */
bool trial_acts_at(const struct trial *t, ms_t at_ms);
/* False if the disturbance needs a pod or an autoscaler that is not there. */
bool trial_is_possible(const struct trial *t);
void trial_write(const struct trial *t, struct strbuf *out);
/* Run until nothing changes any more, which probably takes `expected_s`. Sets t->until_s. */
struct traffic_log *trial_run(struct swarm *from, struct trial *t, int expected_s);

/* ---- disturbance_harm.c ---- */

/* What users notice in a run. Amounts of requests are in seconds' worth of all traffic. */
struct harm {
    double unserved_s;   /* requests beyond the capacity of the pods that they are routed to */
    double relapse_s;    /* those of them that come after the overload had been lower */
    double bad_s;        /* requests that a failing version gets */
    double bad_share;    /* its highest share that lasts ten seconds in all, in percent */
    const char *version; /* at the end; borrowed from the log */
    bool is_stuck, starts_over;
    bool has_shrunk;   /* fewer pods serve at the end than the setting asks for */
    bool lacks_object; /* a deleted object has not come back */
    bool was_warned;   /* an Event has said that a lost primary came back with another version */
    int took_s; /* from the deploy to the last change of phase, pods or traffic */
};

struct harm harm_of(const struct trial *t, const struct traffic_log *log);

/* ---- disturbance_table.c ---- */

struct row_counts print_disturbances(struct swarm *from, const struct selection *rows);

#endif
