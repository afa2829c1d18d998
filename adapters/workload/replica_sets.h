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
    enum kept_off kept_off; /* what the Canary says, see in_place_kept_off() */

    /* sets_sort() finds the rest. Each pointer may be NULL. */
    const char *stable_hash; /* NULL = the Deployment is not taken over, or is let through */
    const cJSON *newest;     /* has the Deployment's template */
    bool is_respelt;         /* but spells a quantity differently */
    bool awaits_adoption;    /* a ReplicaSet from a backup has no owner yet, and is not in `all` */
    bool has_release;        /* the status tells of a release of the newest one */
    const cJSON *stable, *canary;
    const cJSON *serving; /* has all pods of a paused Deployment that is not taken over */
    const cJSON *applied; /* the version of the last release, if `kept_off` may be about it */
    revision_t target;
    /* As the status would name them; "" = unknown. */
    char target_revision[WORKLOAD_HASH_SIZE], stable_revision[WORKLOAD_HASH_SIZE];
    struct in_place_pods pods;                /* the caller adds what the ReplicaSets do not tell */
};

void sets_sort(const struct workload_request *q, const struct status *status,
               struct replica_sets *s);
void sets_release(struct replica_sets *s);

const char *set_hash(const cJSON *set);
/* Was the ReplicaSet started as a canary, and neither promoted nor stopped since? */
bool set_is_on_trial(const cJSON *set);
/* Does the ReplicaSet's status still count ready pods that it was told to stop? */
bool set_counts_stopped_pods(const cJSON *set);
/* Has Kubernetes acted on the Deployment as it is now? */
bool sets_are_observed(const struct replica_sets *s);
/* Does the Deployment's template differ from the stable version? */
bool sets_hold_a_push(const struct replica_sets *s);
/*
 * Is the Deployment's template the version that has failed? The phase alone does not tell, because
 * it stays Failed until the next release begins.
 */
bool sets_hold_rejected(const struct replica_sets *s, const struct status *status);
/* Is the Deployment's template a new version that has no verdict yet? */
bool sets_await_verdict(const struct replica_sets *s, const struct status *status);
/*
 * Does the newest ReplicaSet have all of the Deployment's pods? At least one must be available,
 * unless the Deployment has zero replicas.
 */
bool sets_are_rolled_out(const struct replica_sets *s);
/* The ReplicaSet that served when a backup was made, if it is not the newest one; else NULL. */
const cJSON *sets_find_restored(const struct replica_sets *s);
/*
 * Is the restored Deployment's template still the version that was blocked from rolling out when
 * the backup was made? Why it was blocked is unknown.
 */
bool sets_hold_restored(const struct replica_sets *s);

/*
 * Plan to make the ReplicaSet that served at the backup (sets_find_restored()) the stable one
 * again, and keep the newest one from rolling out.
 */
void sets_plan_restored(const struct replica_sets *s, struct object_plan *plan);
/* Plan to give each ReplicaSet its next size, and the labels and annotations of its role. */
void sets_plan_sizes(const struct replica_sets *s, struct object_plan *plan);
/*
 * Plan to set the label coalmine.dev/side: to "canary" on the newest ReplicaSet if `begins`, or
 * else to "leaving" on the canary's ReplicaSet. Does nothing if the Deployment has the stable
 * template.
 */
void sets_plan_trial(const struct replica_sets *s, bool begins, struct object_plan *plan);
/*
 * Plan to record `set` as the stable ReplicaSet on the Deployment. This single write takes over a
 * Deployment, or promotes a version.
 */
void sets_plan_stable(const struct replica_sets *s, const cJSON *set, struct object_plan *plan);
/*
 * Plan to hand the Deployment back to Kubernetes, by removing its annotation coalmine.dev/stable.
 * With `stays_off`, also pause the Deployment, so that its template does not roll out.
 */
void sets_plan_leave(const struct replica_sets *s, bool stays_off, struct object_plan *plan);
/*
 * Plan to remove the operator's annotation coalmine.dev/stable and label coalmine.dev/side from the
 * ReplicaSets. The label that marks a rejected or unapproved version goes too, unless the
 * Deployment is paused. Call this once the Deployment's own coalmine.dev/stable is gone or "off".
 */
void sets_plan_unmark(const struct replica_sets *s, struct object_plan *plan);

/* ---- kept_off.c: which versions must not roll out when the Canary is deleted ---- */

/*
 * Return the value for the ReplicaSet's label coalmine.dev/kept-off, which says why its version
 * must not roll out when the Canary is deleted: "rejected", "gated" (not approved), or "" for no
 * label.
 */
const char *set_kept_off_label(const struct replica_sets *s, const cJSON *set);
/*
 * Return whether the Deployment's version was rejected or waited for approval, in this release or
 * an earlier one. If an image is new, templates that differ only in annotations, labels or
 * Reloader's variables count as one version.
 */
enum kept_off sets_recall_kept_off(const struct replica_sets *s);
/* Does the Deployment name other images than the stable version has? */
bool sets_change_an_image(const struct replica_sets *s);

/* ---- stable_template.c: the PodTemplates that outlive the stable ReplicaSet ---- */

/*
 * Plan to store the stable pod template and the checksums of its configs in the PodTemplate
 * TARGET-stable. Initialises `ret_plan`, which does not use in-place mode's field manager. Returns
 * 0 or -Exxx.
 */
int stable_note(const struct workload_request *q, const struct replica_sets *s,
                struct object_plan *ret_plan);
/*
 * Plan to store the newest pod template, without config checksums, in the PodTemplate
 * TARGET-stable-next. Call this before sets_plan_stable() replaces the stable version. Initialises
 * `ret_plan`, and returns 0 or -Exxx.
 */
int stable_note_next(const struct workload_request *q, const struct replica_sets *s,
                     struct object_plan *ret_plan);
/*
 * Plan to recreate a missing stable ReplicaSet from its PodTemplate, unless the Deployment has zero
 * replicas.
 */
void stable_plan_restore(const struct workload_request *q, const struct replica_sets *s,
                         struct object_plan *plan);
/*
 * Read the facts of one config, such as its checksum. `key` has the form "configmap/NAME". The
 * checksum of a missing config is "".
 */
int stable_config_facts(const struct workload_request *q, const char *key,
                        struct config_facts *ret_facts, struct strbuf *reterr_text);

/* ---- config_edits.c: which edits of the stable version's configs have come with a push ---- */

/* What the operator knows at the moment when it notes config edits. Times are wall times. */
struct config_moment {
    int64_t now_ms;
    bool was_watching;   /* so an edit that is not noted yet has been made just now */
    bool awaits_verdict; /* of a push */
    const char *blamed;  /* the message of the condition RejectedConfig, or "" */
    int64_t started_ms;  /* the last start of a stable pod that is ready; 0 = unknown */
};
/*
 * Plan to update the list of config edits in the stable version's PodTemplate. Initialises
 * `ret_plan`, which does not use in-place mode's field manager. Returns 0 or -Exxx.
 */
int stable_note_edits(const struct workload_request *q, const struct replica_sets *s,
                      const struct config_moment *m, struct object_plan *ret_plan);
/*
 * Name in `out` a changed config with which stable pods might not start, if there is one. Returns
 * 0, or -Exxx if a read fails.
 */
int stable_changed_config(const struct workload_request *q, struct strbuf *out);
/*
 * Name in `out` a config that changed with a deploy, if there is one. `*ret_at_ms` is the time of
 * the edit, or 0 if the operator was not watching then. Returns 0 or -Exxx.
 */
int stable_pushed_config(const struct workload_request *q, struct strbuf *out, int64_t *ret_at_ms);

/* ---- progress.c: the Deployment's condition Progressing, which deploy tools wait for ---- */

/* Has the Deployment's rollout neither failed nor completed? */
bool progress_is_running(const cJSON *deployment);
/*
 * Plan to renew the Deployment's condition Progressing, so that its progress deadline does not
 * pass. Returns in how many ms to call again; 0 = never.
 */
int64_t progress_plan_renew(const cJSON *deployment, int64_t now_ms, struct object_plan *plan);
void progress_plan_verdict(const cJSON *deployment, int64_t now_ms, const char *why,
                           struct object_plan *plan);
/*
 * Plan to explain in the message of the condition Progressing why a deleted Canary has left the
 * Deployment paused. The condition's status and reason stay as they are.
 */
void progress_plan_left(const cJSON *deployment, struct object_plan *plan);

#endif
