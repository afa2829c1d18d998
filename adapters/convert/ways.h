/* adapters/convert/ways.h — where requests go, in one form for Ingresses and all providers. */
#ifndef COALMINE_CONVERT_WAYS_H
#define COALMINE_CONVERT_WAYS_H

#include "adapters/convert/rewriting.h"

#define WAYS_MAX 500

enum way_form {
    WAY_EXACT,
    WAY_REGEX,
    WAY_PREFIX,     /* whole parts of the path: /api takes /api/v1, but not /apiv2 */
    WAY_TEXT_PREFIX /* /api takes /apiv2, too */
};

/* Requests for this host and path go to this Service and port. */
struct way {
    const char *host; /* "" = any; in the mesh, also the name of the Service */
    bool in_mesh;
    enum way_form form;
    const char *path, *service, *port;
    const struct document *ingress; /* NULL = the Canary says it */
    const struct node *place;       /* in the Ingress */
    bool concerns_canary;           /* false in an Ingress that never leads to its Service */
};

struct ways {
    struct way items[WAYS_MAX];
    size_t count;
    bool too_many;
    bool unknown; /* hosts and paths stand in objects that are not among the files, or not read */
};

/* Add the ways of an Ingress. The Canary's own port is given as its number. */
void ways_add_ingress(const struct rewriting *r, const struct document *ingress, struct ways *w);
/* The ways of a Canary under a provider, in the arena; NULL when memory is out. */
struct ways *ways_of(const struct rewriting *r, const struct canary *canary,
                     const struct provider_features *f);
/* Does it lead to the Canary's Service and port? */
bool way_is_own(const struct rewriting *r, const struct way *way);

#endif
