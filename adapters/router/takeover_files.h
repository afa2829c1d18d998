/*
 * adapters/router/takeover_files.h — the search of takeover.h, as a review of the user's files.
 *
 * Files may be incomplete, have no ages, and hold policies of any kind. So a review also reports
 * what is only possible (LOSS_POSSIBLE), and does not ask whether the application serves. The files
 * may hold thousands of applications, so the rules find the common objects by keys.
 */
#ifndef COALMINE_ROUTER_TAKEOVER_FILES_H
#define COALMINE_ROUTER_TAKEOVER_FILES_H

#include "adapters/base/losses.h"
#include "adapters/router/router.h"
#include "adapters/yaml/node.h"

/* Something that an object refers to, such as a Service. */
struct takeover_key {
    const char *ns; /* NULL = any; from takeover_keys(), "" = that of the object */
    const char *topic, *name;
};

struct takeover_object {
    const struct node *root;
    const char *ns; /* "" = it is set when the file is applied */
};

struct takeover_files {
    void *self;
    /*
     * List the objects that have this key, with {0} at the end. The list may hold others too, and
     * lives until the search has ended.
     */
    const struct takeover_object *(*find)(void *self, struct takeover_key key);
};

/* May a rule read this object? The others need not be kept. */
[[nodiscard]] bool takeover_may_read(const struct node *root);
/* Call `add` for each key of an object. `scratch` gets temporary data. */
void takeover_keys(struct arena *scratch, const struct node *root,
                   void (*add)(void *ctx, struct takeover_key key), void *ctx);
/* Return the first namespace in which the files refer to a Service of this name, or NULL. */
const char *takeover_guess_namespace(const struct takeover_files *files, const char *service);

/*
 * Add everything for which the operator would stop this Canary or alert, if it were new. The
 * request's readers answer from the same files. `target` is NULL if the files lack it.
 */
void takeover_review(const struct router_request *q, const struct takeover_files *files,
                     const cJSON *target, struct losses *found);

/* A route or a Service, as policies see it. */
struct takeover_place {
    const char *kind, *ns, *name;
    const struct node *labels;
};
/* Describe the object `root` in the namespace `ns`. The result borrows from both. */
struct takeover_place takeover_place_of(const struct node *root, const char *ns);
/*
 * List the policies of the route `from` that its requests would lose by moving to the route `to`,
 * each as "KIND NAME". Advice to remove a route must name them. The caller frees the list.
 */
[[nodiscard]] cJSON *takeover_policies_left(const struct takeover_files *files,
                                            struct takeover_place from, struct takeover_place to);
/* Append a warning for advice that moves rules out of `route`, if policies attach to it. */
void takeover_warn_of_move(const struct takeover_files *files, struct takeover_place route,
                           struct strbuf *advice);

#endif
