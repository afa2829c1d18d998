/* tools/status/access.h — what the user has the right to, as the API server says. */
#ifndef COALMINE_STATUS_ACCESS_H
#define COALMINE_STATUS_ACCESS_H

#include "adapters/kube/access.h"

struct access_memory;
struct access_memory *access_new(struct kube_client *kube); /* NULL when memory is out */
void access_free(struct access_memory *m);                  /* NULL is fine */
/*
 * Ask the API server whether the user has this permission, and wait for the answer. Answers are
 * cached for 30 seconds. If the server does not answer, return the cached answer, or else false.
 */
bool access_may(struct access_memory *m, const struct access *what);

#endif
