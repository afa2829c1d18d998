/* tests/support/stored_objects.h — loads objects that an earlier version left in a cluster. */
#ifndef COALMINE_TESTS_STORED_OBJECTS_H
#define COALMINE_TESTS_STORED_OBJECTS_H

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"

/* The uid of each Canary and Deployment in the file, and in this cluster. */
struct uids {
    size_t count, canaries;
    char was[32][64], is[32][64];
};

static inline void renew_owner(const struct uids *u, cJSON *object)
{
    cJSON *owner = json_at(object, "metadata", "ownerReferences", NULL);

    for (owner = owner ? owner->child : NULL; owner; owner = owner->next) {
        for (size_t i = 0; i < u->count; i++) {
            if (strcmp(json_text(owner, "uid"), u->was[i]) == 0)
                json_set_str(owner, "uid", u->is[i]);
        }
    }
}

/* Create a stored object in the namespace `test`. Load an owner before the objects that it owns. */
static inline void load_stored(struct opworld *world, struct uids *u, cJSON *object)
{
    const struct resource *r =
        resource_find(json_text(object, "apiVersion"), json_text(object, "kind"));
    const char *name = json_text(json_get(object, "metadata"), "name");
    bool is_canary = r == &RESOURCE_CANARY;
    char path[300], *text;
    const cJSON *created;
    cJSON *status;

    snprintf(path, sizeof(path), "%s/%s%s%s/namespaces/test/%s", *r->group ? "/apis" : "/api",
             r->group, *r->group ? "/" : "", r->version, r->plural);
    renew_owner(u, object);
    json_remove(json_get(object, "metadata"), "resourceVersion");
    text = json_print(object);
    ck_assert_msg(opworld_try(world, "POST", path, text) == 201, "%s %s", path, text);
    free(text);
    if (!is_canary && r != &RESOURCE_DEPLOYMENT)
        return;
    ck_assert_uint_lt(u->count, sizeof u->was / sizeof *u->was);
    created = simkube_get(world->k, r->group, r->plural, "test", name);
    snprintf(u->was[u->count], 64, "%s", json_text(json_get(object, "metadata"), "uid"));
    snprintf(u->is[u->count++], 64, "%s",
             json_text(json_get(created, "metadata"), "uid"));
    if (!is_canary)
        return;
    u->canaries++;
    snprintf(path + strlen(path), sizeof(path) - strlen(path), "/%s/status", name);
    status = build_object("status", build_copy(json_get(object, "status")), NULL);
    text = json_print(status);
    opworld_patch(world, path, text);
    free(text);
    json_free(status);
}

#endif
