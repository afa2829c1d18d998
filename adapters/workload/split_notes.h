/*
 * adapters/workload/split_notes.h — what a release by pods notes on the primary, and what follows
 * if somebody else has scaled either side since. Private to adapters/workload.
 */
#ifndef COALMINE_WORKLOAD_SPLIT_NOTES_H
#define COALMINE_WORKLOAD_SPLIT_NOTES_H

#include "adapters/workload/build.h"
#include "engine/pod_split.h"

/*
 * The replicas that the operator last chose for the target. It records them on the primary before
 * it scales the target.
 */
struct asked_replicas {
    bool known;
    int64_t pods;
    int64_t before, generation; /* of the target, when the note was written */
};

enum promotion_progress {
    PROMOTION_NONE,
    PROMOTION_COPIED,  /* this release has copied its version to the primary */
    PROMOTION_UPDATED, /* and the primary's old pods are gone */
};

struct split_notes {
    struct split split; /* without the members that come from the target */
    struct asked_replicas asked;
    int64_t next;      /* the replicas of the manifest, for the promotion; 0 = it has none */
    int64_t scaled_to; /* what somebody else has last set on the primary; 0 = nobody has */
    enum promotion_progress promotion;
};

struct split_notes split_notes_read(const cJSON *canary, const cJSON *primary);
/* Store the target's replicas in `n->next` if the operator did not write them, because they then
 * come from the manifest. */
void split_notes_see_target(struct split_notes *n, const cJSON *target);
void split_notes_ask(struct split_notes *n, const cJSON *target, int64_t pods);
/* Is the target's spec unchanged since split_notes_ask() recorded the replicas chosen for it? */
bool split_notes_know(const struct split_notes *n, const cJSON *target);

/*
 * Store `n`, the state of replica-based steps in progress, in the metadata of `object`. That is the
 * primary or a patch of it, and `given` is the primary's replicas after this write.
 */
void split_notes_put(const struct split_notes *n, int64_t given, cJSON *object);
/*
 * Store `n`, the state of the replica-based steps, in a merge patch that leaves the primary with
 * `given` replicas. The patch removes the labels and annotations for which `n` has no value.
 */
void split_notes_patch(const struct split_notes *n, int64_t given, cJSON *patch);

#endif
