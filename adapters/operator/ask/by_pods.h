/*
 * adapters/operator/ask/by_pods.h — replica-based steps: what the files by_pods*.c share, and the
 * operations that they implement for shifting.c. No other file includes it. shifting.h documents
 * the operations, and docs/design/weight-by-pods.md has the reasons.
 */
#ifndef COALMINE_OPERATOR_ASK_BY_PODS_H
#define COALMINE_OPERATOR_ASK_BY_PODS_H

#include "adapters/operator/ask/perform.h"
#include "adapters/workload/split.h"

/* ---- by_pods.c ---- */

void by_pods_get(struct op_tick *t, struct answer *answer);
perform_one by_pods_write;
void by_pods_read_selector(struct op_tick *t);
void by_pods_scale_up(struct op_tick *t, struct answer *answer);
void by_pods_scale_up_again(struct op_tick *t, int64_t pods, struct answer *answer);
void by_pods_promoted(struct op_tick *t);
void by_pods_end(struct op_tick *t, struct answer *answer);
bool by_pods_unreachable(struct op_tick *t, const struct ask *ask, struct answer *answer);
const struct split *by_pods_split(struct op_tick *t, struct split *ret_split);
bool by_pods_trade(struct op_tick *t, const struct pods_move *m, struct answer *answer);
bool by_pods_primary_has_scaler(struct op_tick *t);
void by_pods_watch_primary(struct op_tick *t);
void by_pods_follow(struct op_tick *t);
/* Adjust the pod labels and the replicas to the stored weight. */
void by_pods_reconcile(struct op_tick *t, struct answer *answer);

/* ---- by_pods_promotion.c ---- */

/* What has changed since the running promotion began. If several apply, the last one counts. */
enum promotion_edit {
    EDIT_NONE,
    EDIT_ENVIRONMENT, /* a config that a pod reads only when it starts */
    EDIT_TEMPLATE,    /* Kubernetes replaces the canary's pods */
    EDIT_FILES,       /* a mounted config, which reaches running pods */
};
enum promotion_edit by_pods_promotion_edit(struct op_tick *t);
/* Does the target's pod template differ from the one that is being released? */
bool by_pods_is_pushed(struct op_tick *t);
extern perform_one *const by_pods_asks[ASK_KIND_COUNT];

/* ---- by_pods_labels.c ---- */

/*
 * Label the pods that the Service may select: all of the primary's, and up to `canary_pods` ready
 * pods of the revision under analysis. *ret_serving gets the number of canary pods that are
 * labelled and ready. Returns 0, or -Exxx with t->text.
 */
int pod_labels_set(struct op_tick *t, int64_t canary_pods, int64_t *ret_serving);

/* ---- by_pods_worker.c ---- */

bool worker_watches_target(const struct op_tick *t, const struct status *status);
void worker_watch_more(struct op_tick *t);
void worker_follow(struct op_tick *t);
void worker_trim(struct op_tick *t);
void worker_hold(struct op_tick *t);

#endif
