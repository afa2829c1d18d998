/* adapters/kube/impersonation.h — the headers for `as` and its related fields in a kubeconfig. */
#ifndef COALMINE_KUBE_IMPERSONATION_H
#define COALMINE_KUBE_IMPERSONATION_H

#include "adapters/base/arena.h"
#include "adapters/http/http.h"

#define IMPERSONATION_HEADERS_MAX 60u

struct impersonation {
    struct http_header headers[IMPERSONATION_HEADERS_MAX];
    size_t count; /* 0 = the user acts under their own name */
};

struct node;
/*
 * Build the impersonation headers for a kubeconfig's `user`. They borrow from `user` and `arena`.
 * Returns NULL, or what is wrong with the node `*reterr_at`.
 */
const char *impersonation_read(struct impersonation *as, struct arena *arena,
                               const struct node *user, const struct node **reterr_at);

#endif
