/*
 * tools/convert/convert.h — a Canary rewritten for another provider: the steps of its releases
 * stay, and whatever the new provider cannot do is named.
 */
#ifndef COALMINE_CONVERT_CONVERT_H
#define COALMINE_CONVERT_CONVERT_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/objects.h"
#include "adapters/router/route_view.h"

struct conversion {
    const char *provider;  /* of the result */
    struct check *schemas; /* keeps the compiled schemas from one Canary to the next; or NULL */
    const char *before;    /* the provider of Canaries that name none, or NULL */
    const char *gateway;   /* "NAME" or "NAMESPACE/NAME"; NULL = the first Gateway of the files */
    const char *ns;        /* of Canaries that name none, or NULL */
    const struct objects *all; /* with their index; an Ingress says what its Canary serves */
    struct route_view *views;  /* zeroed, one for each of all->items; or NULL */
    struct strbuf *talk;       /* lines about what is lost, or has to be added by hand */
    size_t losses;             /* how many of these lines are more than notes */

    /* Only for a Canary that was made of a Rollout, and so has no lines of its own: */
    const struct node *rollout_router;   /* the place in the Rollout for messages about it */
    const cJSON *made;                   /* a list with its MetricTemplates */
    const struct object *replaced_route; /* the route that it was made of, or NULL */
};

/*
 * Convert one Canary to c->provider, and append it to `out`. `text` is its document alone, which
 * begins at `line` of like.file. Returns 0, -EINVAL if it cannot be read, or -ENOMEM.
 */
int convert_canary(struct conversion *c, struct object like, uint32_t line, const char *text,
                   size_t len, struct strbuf *out);
/*
 * Append a whole file to `out` with its Canaries rewritten, also those in Lists. Returns the number
 * of Canaries, or -Exxx.
 */
int convert_file(struct conversion *c, struct object like, const struct documents *docs,
                 struct strbuf *out);
/*
 * Append all objects to `out`, with each Argo Rollout as a Canary for c->provider, or for its own
 * router if that is NULL. Returns as argo_convert().
 */
int convert_rollouts(struct conversion *c, struct strbuf *out);
bool convert_is_canary(const struct node *root);

#endif
