/*
 * tools/argo/convert.h — each Rollout as a Deployment, a Canary and its MetricTemplates.
 * Whatever the Canary does differently is named, with its line (docs/migrate/from-argo.md).
 */
#ifndef COALMINE_ARGO_CONVERT_H
#define COALMINE_ARGO_CONVERT_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/objects.h"

/* With its name, this comment stands above each Canary that was made of a Rollout. */
#define ARGO_CONVERTED "# Converted from Argo Rollout "

struct argo_conversion {
    const char *provider; /* NULL = the router of each Rollout */
    const char *gateway;  /* "NAME" or "NAMESPACE/NAME", or NULL */
    struct strbuf out;    /* all objects of the files */
    struct strbuf talk;   /* what is lost, missing or worth a note */
    size_t losses;        /* how many things are lost or missing */
};

bool argo_has_rollout(const struct objects *all);
/*
 * `all` was filled by objects_add_document. Returns 0, -EINVAL if a Rollout has no name or no pods
 * (`talk` says so), or -ENOMEM.
 */
int argo_convert(const struct objects *all, struct argo_conversion *c);

#endif
