/*
 * adapters/workload/replica_sets.h — a Deployment that is released in place, and its ReplicaSets.
 *
 * The plans that are made here are merge patches for the field manager IN_PLACE_MANAGER. Each
 * function adds to an open plan, and adds nothing if all is as it should be.
 */
#ifndef COALMINE_WORKLOAD_REPLICA_SETS_H
#define COALMINE_WORKLOAD_REPLICA_SETS_H

#include "adapters/manifest/in_place.h"
#include "adapters/workload/workload.h"
#include "engine/in_place.h"

#define HASH_LABEL "pod-template-hash"

struct replica_sets {
    cJSON *deployment;
    cJSON *all; /* an array; sets_sort() drops those of other owners */

    /* sets_sort() finds the rest. Each pointer may be NULL. */
    const char *stable_hash; /* NULL = the Deployment is not taken over, or is let through */
    const cJSON *newest;     /* has the Deployment's template */
    bool is_respelt;         /* but spells a quantity differently */
    bool awaits_adoption;    /* a ReplicaSet from a backup has no owner yet, and is not in `all` */
    bool has_release;        /* the status tells of a release of the newest one */
    const cJSON *stable, *canary;
    revision_t target;
    /* As the status would name them; "" = unknown. */
    char target_revision[WORKLOAD_HASH_SIZE], stable_revision[WORKLOAD_HASH_SIZE];
    struct in_place_pods pods;                /* the caller adds what the ReplicaSets do not tell */
};

void sets_sort(const struct workload_request *q, const struct status *status,
               struct replica_sets *s);
void sets_release(struct replica_sets *s);

const char *set_hash(const cJSON *set);
/* Was it started for a trial, and neither promoted nor stopped since? */
bool set_is_on_trial(const cJSON *set);
/* Has Kubernetes acted on the Deployment as it is now? */
bool sets_are_observed(const struct replica_sets *s);
/* Does the Deployment name another version than the stable one? */
bool sets_hold_a_push(const struct replica_sets *s);
/* Has the Deployment's template all of its pods, of which some are ready? */
bool sets_are_rolled_out(const struct replica_sets *s);
/* The ReplicaSet that served when a backup was made, if it is not the newest one; else NULL. */
const cJSON *sets_find_restored(const struct replica_sets *s);
/* Does the Deployment still name the version that its backup held off, for an unknown reason? */
bool sets_hold_restored(const struct replica_sets *s);

/* Make that ReplicaSet the stable one again, and keep the newest one off. */
void sets_plan_restored(const struct replica_sets *s, struct object_plan *plan);
/* Give each ReplicaSet its next size, and the marks of its role. */
void sets_plan_sizes(const struct replica_sets *s, struct object_plan *plan);
/* Begin the trial of the newest ReplicaSet, or end the canary's. */
void sets_plan_trial(const struct replica_sets *s, bool begins, struct object_plan *plan);
/* Make the newest ReplicaSet the stable one. This one write is the takeover, and the promotion. */
void sets_plan_stable(const struct replica_sets *s, struct object_plan *plan);
/* Remove the Deployment's mark, and pause it if its version must stay off. */
void sets_plan_leave(const struct replica_sets *s, bool stays_off, struct object_plan *plan);
/* Remove the marks of the ReplicaSets, once the Deployment has none or says "off". */
void sets_plan_unmark(const struct replica_sets *s, struct object_plan *plan);

/* ---- stable_template.c: the PodTemplates that outlive the stable ReplicaSet ---- */

/* Store the stable template and the checksums of its configs. An ordinary plan, which is opened. */
int stable_note(const struct workload_request *q, const struct replica_sets *s,
                struct object_plan *ret_plan);
/* The same for the newest template, before sets_plan_stable() replaces a stable version by it. */
int stable_note_next(const struct workload_request *q, const struct replica_sets *s,
                     struct object_plan *ret_plan);
/* Create the stable ReplicaSet again. */
void stable_plan_restore(const struct workload_request *q, const struct replica_sets *s,
                         struct object_plan *plan);
/* Name a config that has changed or gone since the note. 0, or -Exxx if that cannot be told. */
int stable_changed_config(const struct workload_request *q, struct strbuf *out);

/* ---- progress.c: the Deployment's condition Progressing, which deploy tools wait for ---- */

/* Has it neither failed nor completed? */
bool progress_is_running(const cJSON *deployment);
/* Keep Kubernetes' deadline from passing. Returns in how many ms to call it again; 0 = never. */
int64_t progress_plan_renew(const cJSON *deployment, int64_t now_ms, struct object_plan *plan);
void progress_plan_verdict(const cJSON *deployment, int64_t now_ms, const char *why,
                           struct object_plan *plan);

#endif
