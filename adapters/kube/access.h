/* adapters/kube/access.h — asks the API server whether the client has a right. */
#ifndef COALMINE_KUBE_ACCESS_H
#define COALMINE_KUBE_ACCESS_H

#include "adapters/kube/client.h"

/* One question of a SelfSubjectAccessReview, which every account may ask. */
struct access {
    const char *verb, *group, *resource, *subresource; /* subresource: "" = none */
    const char *ns, *name;                             /* "" = all */
};

/*
 * Ask the API server whether the client has the permission `what`. Returns 0, or -Exxx if the
 * request fails; then *ret_allowed is false.
 */
int kube_may(struct kube_client *c, const struct access *what, bool *ret_allowed);

#endif
