/* tools/client/held_deployments.h — Deployments that are still held although their Canary is gone.
 */
#ifndef COALMINE_CLIENT_HELD_DEPLOYMENTS_H
#define COALMINE_CLIENT_HELD_DEPLOYMENTS_H

#include <stdio.h>

#include "adapters/kube/client.h"
#include "tools/args/args.h"

struct held_search {
    const char *ns, *name; /* NULL = all */
    FILE *out;
    const struct args *args;
    cJSON *targets;      /* see held_note_canary() */
    bool needs_policies; /* the result: only the admission policies hold one of them */
};

/*
 * Exclude from the search the Deployment that this Canary releases in place. Returns false if there
 * is none.
 */
bool held_note_canary(struct held_search *search, const cJSON *canary);
/*
 * Print each Deployment that is still blocked or paused although its Canary is gone, with the
 * command that unblocks it. Frees search->targets. Returns 0 or -Exxx.
 */
int held_print(struct held_search *search, struct kube_client *kube, struct kube_error *reterr);

#endif
