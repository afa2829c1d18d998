/*
 * tools/argo/convert.h — each Rollout as a Deployment, a Canary and its MetricTemplates.
 * Whatever the Canary does differently is named, with its line (docs/migrate/from-argo.md).
 */
#ifndef COALMINE_ARGO_CONVERT_H
#define COALMINE_ARGO_CONVERT_H

#include "adapters/base/strbuf.h"
#include "tools/argo/rollout.h"

/* With its name, this comment stands above each Canary that was made of a Rollout. */
#define ARGO_CONVERTED "# Converted from Argo Rollout "

/* Where Argo may decide differently from the Canary. */
struct argo_doubts {
    const char *lost_metric;  /* one that decides only under Argo, or NULL */
    bool passes_without_data; /* a metric does */
    bool has_inconclusive;    /* some values wait for a person */
};

/* The result of converting one Rollout. Only `doubts` stays valid after `on_made` returns. */
struct argo_made {
    const struct argo_rollout *rollout;
    const cJSON *objects; /* the Canary, then its MetricTemplates; NULL if it cannot be converted */
    const struct argo_at *queries; /* where the query of each template comes from */
    const char *target;
    const cJSON *deployment; /* or NULL */
    const char *losses;      /* a line each */
    struct argo_doubts doubts;
};

/* A Canary that was made of a Rollout whose router is not the wanted provider. */
struct argo_move {
    const cJSON *objects;       /* the Canary, then its MetricTemplates */
    struct argo_at router;      /* the place in the Rollout for messages about the Canary */
    const struct object *route; /* the VirtualService or HTTPRoute that it was made of, or NULL */
};

struct argo_conversion {
    /* Gets each Rollout, and `out` stays empty; or NULL. */
    void (*on_made)(void *ctx, const struct argo_made *made);
    /*
     * Returns a new Canary for `provider`, or NULL if memory runs out. It gets a Canary for the
     * Rollout's router, or for `provider` if that router has none. Needed only with `provider`.
     */
    cJSON *(*change_provider)(void *ctx, const struct argo_move *move);
    void *ctx;
    const char *provider; /* NULL = the router of each Rollout */
    const char *gateway;  /* "NAME" or "NAMESPACE/NAME", or NULL */
    struct strbuf out;    /* all objects of the files */
    struct strbuf talk;   /* what is lost, missing or worth a note */
    size_t losses;        /* how many things are lost or missing */
};

bool argo_has_rollout(const struct objects *all);
/*
 * Convert every Rollout in `all`, which objects_add_document has filled, and put the results into
 * `c`. Returns 0, -ENOMEM, or -EINVAL with a message in c->talk if a Rollout lacks a name, or has
 * neither a pod template nor a workloadRef to a Deployment.
 */
int argo_convert(const struct objects *all, struct argo_conversion *c);

#endif
