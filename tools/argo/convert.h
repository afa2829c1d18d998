/*
 * tools/argo/convert.h — each Rollout as a Deployment, a Canary and its MetricTemplates.
 * Whatever the Canary does differently is named, with its line (docs/migrate/from-argo.md).
 */
#ifndef COALMINE_ARGO_CONVERT_H
#define COALMINE_ARGO_CONVERT_H

#include "adapters/base/strbuf.h"
#include "adapters/yaml/node.h"

/* With its name, this comment stands above each Canary that was made of a Rollout. */
#define ARGO_CONVERTED "# Converted from Argo Rollout "

struct argo_conversion {
    const char *provider; /* NULL = the router of each Rollout */
    const char *gateway;  /* "NAME" or "NAMESPACE/NAME", or NULL */
    struct strbuf out;    /* all objects of the files */
    struct strbuf talk;   /* what is lost, missing or worth a note */
    size_t losses;        /* how many things are lost or missing */
};

/* Is there a Rollout among the documents, or in a List of them? */
bool argo_has_rollout(const struct document *all, size_t count);
/* 0, -EINVAL if a Rollout has no name or no pods (`talk` says so), or -ENOMEM. */
int argo_convert(struct arena *arena, const struct document *all, size_t count,
                 struct argo_conversion *c);

#endif
