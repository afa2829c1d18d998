/* tools/client/bulk_reader.h — reads many objects by name, with one list for each kind. */
#ifndef COALMINE_CLIENT_BULK_READER_H
#define COALMINE_CLIENT_BULK_READER_H

#include "adapters/base/map.h"
#include "adapters/kube/client.h"

/* Set the first three members, and leave the others zero. */
struct bulk_reader {
    struct kube_client *kube;
    const char *ns; /* of the lists; nullptr = all namespaces */
    bool lists;     /* false = each object is requested by itself */
    struct map listed_kinds, objects;
};

/*
 * Read an object as kube_get() does. The first read of a kind lists it, and later reads see that
 * list. An object that no list has, for example for lack of permission, is requested by itself.
 */
[[nodiscard]] int bulk_reader_get(struct bulk_reader *r, const struct resource *resource,
                                  const char *ns, const char *name, cJSON **ret_object,
                                  struct kube_error *reterr);
void bulk_reader_release(struct bulk_reader *r);

#endif
