/*
 * testbed/story/rules_in_place.h — the rules of releases in place, and what they remember.
 *
 *     rules_in_place.c        follows the Deployment, and judges what the operator writes to it
 *     rules_in_place_sizes.c  each change of a ReplicaSet's size
 *     rules_in_place_time.c   what must not last, and how things stand at the end
 */
#ifndef COALMINE_STORY_RULES_IN_PLACE_H
#define COALMINE_STORY_RULES_IN_PLACE_H

#include "testbed/story/in_place.h"

struct stage;
struct watched;

/* A number, and the values that a write on its way may still go by. */
struct recent {
    int64_t now, least, most;
    ms_t changed_ms;
};

/* What is wrong if it lasts. */
enum in_place_lapse {
    LAPSE_NO_FIRST_POD,
    LAPSE_REJECTED_PODS,
    LAPSE_TOO_FEW_PODS,
    LAPSE_NO_VERDICT,
    LAPSE_EARLY_VERDICT,
    LAPSE_GROUP_VERDICT,
    LAPSE_NO_SUCCESS,
    LAPSE_WRONG_SERVICE,
    LAPSE_COUNT
};

struct in_place_facts {
    char stable_hash[16], stable_version[24]; /* they outlast the ReplicaSet and the mark */
    char pushed_version[24];
    ms_t pushed_ms;
    bool is_open;      /* nothing holds the Deployment, so Kubernetes rolls out */
    bool was_opened;   /* since it was first held */
    bool stands_still; /* it is open, paused, or has no replicas */
    bool awaits_first_pod;
    bool waits_at_rest;    /* a deploy tool waits for a version whose release has not begun */
    ms_t without_replicas_ms; /* when it was last seen to have none */
    char kept_version[24]; /* it must not roll out when the Canary goes; "" = none */
    ms_t judged_ms;        /* when the newest version was last on trial without an objection */
    bool may_be_kept;      /* the status, a person or a gate has spoken against some version */
    bool only_leaving_serve;   /* each ready pod has a rejected or replaced version */
    char rejected_version[24]; /* in phase Failed */
    ms_t replaced_ms; /* for how long the Deployment has named another since, outside a pause */
    char config_reader[16];                /* the hash of a version ... */
    char config_name[64], secret_name[64]; /* ... what it reads ... */
    uint64_t config;                       /* ... and their values when it became stable */
    uint64_t config_now;
    ms_t edited_ms;         /* when they last changed */
    ms_t started_ms;        /* when a pod of that version last became ready */
    uint64_t objected;      /* by the index of a version: it was rejected or gated in some try */
    struct recent replicas, weight, config_changed, leaving_pods;
    /* None of the stable version's pods is ready, and nothing holds the version on trial back. */
    struct recent outage;
    ms_t leaving_ms; /* since when rejected or replaced versions have had pods */
    /* By the index of a version in `checked`: */
    uint64_t let_through; /* the Deployment named it while the guard was gone or bypassed */
    uint64_t on_trial; /* it has got pods, and no promotion since */
    uint64_t was_stable; /* it is the stable version, or has been */
    uint64_t unjudged; /* it was the template while the Deployment was open */
    bool lapses[LAPSE_COUNT];
    ms_t lapse_ms[LAPSE_COUNT];
};

/* Anybody has written something, and the time until then has been counted. */
void in_place_rules_write(struct stage *s, struct watched *w, const struct simkube_write *write);
/* Look at the cluster again, because the guard has come or gone. */
void in_place_rules_look(struct stage *s, struct watched *w);
void in_place_rules_time(struct stage *s, struct watched *w, ms_t ms);
void in_place_rules_deleted(struct stage *s, struct watched *w);
/* May the operator write this object for the Canary? */
bool in_place_may_write(const struct watched *w, const struct simkube_write *write);
/* Has the stable version all pods, and no other version any? */
bool in_place_is_at_rest(const struct stage *s, const struct watched *w);

/* ---- between the three files ---- */

/* For how long a write may go by what the operator has read before. */
ms_t in_place_lag_ms(const struct stage *s);
struct recent recent_of(const struct stage *s, struct recent r);
size_t in_place_version_index(struct watched *w, const cJSON *workload);
/* Is the rejected version back before the operator had to act on another? That is no release. */
bool in_place_stays_rejected(const struct watched *w);
bool in_place_was_let_through(struct watched *w, const cJSON *workload);
bool in_place_was_stable(struct watched *w, const cJSON *workload);
bool in_place_is_on_trial(struct watched *w, const cJSON *set);
bool in_place_is_leaving(const struct stage *s, struct watched *w, const struct owned_sets *o,
                         const cJSON *set);
/* The ready pods that the Deployment's budget asks for at so many replicas. */
int64_t in_place_floor(const struct owned_sets *o, int64_t replicas);
void in_place_judge_size(struct stage *s, struct watched *w, const struct owned_sets *o,
                         const struct simkube_write *write);
void in_place_note_lapses(const struct stage *s, struct watched *w, const struct owned_sets *o);

#endif
