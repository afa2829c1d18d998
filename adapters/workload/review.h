/*
 * adapters/workload/review.h — the rules for a takeover's losses that concern pods and autoscalers,
 * as a review of the user's files. router/takeover_files.h has those for routes and Services.
 */
#ifndef COALMINE_WORKLOAD_REVIEW_H
#define COALMINE_WORKLOAD_REVIEW_H

#include "adapters/workload/network_plugins.h"

struct workload_review {
    const struct canary *canary;
    bool knows_namespace;    /* otherwise that of `canary` is a guess */
    const cJSON *target;     /* NULL if the files lack it */
    const char *key, *value; /* the label that tells the versions apart; NULL if there is none */
    const struct object_reader *world;
    plugin_lister *list; /* gets world->self */
};

/* Add what the operator would stop a new Canary for, or alert of. Copies are left to policies.h. */
void workload_review(const struct workload_review *review, struct losses *found);
/* Does workload_review() report the selectors of this kind? */
bool workload_reviews_policy(const char *api_version, const char *kind);

#endif
