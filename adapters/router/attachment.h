/*
 * adapters/router/attachment.h — what an object of any kind attaches to: the Services, routes and
 * rules that its target references name, and the routes that it selects by their labels.
 */
#ifndef COALMINE_ROUTER_ATTACHMENT_H
#define COALMINE_ROUTER_ATTACHMENT_H

#include "adapters/base/resource.h"
#include "adapters/yaml/node.h"

struct attachment {
    const char *kind; /* Service, HTTPRoute or GRPCRoute */
    const struct node *name;
    const char *ns;      /* "" = the object's */
    const char *section; /* the name of a rule or a port; "" = all of it */
};

/*
 * Get the next Service, HTTPRoute or GRPCRoute that a target reference in `spec` names, as in a
 * policy's targetRefs. `*cursor` begins at 0. Returns false after the last one.
 */
bool attachment_next(const struct node *spec, size_t *cursor, struct attachment *ret_attachment);
/* Find the selector in `spec` that matches a route of this kind with these labels, or NULL. */
const struct node *attachment_selector(const struct node *spec, const char *kind,
                                       const struct node *labels);

/* A kind of policy that the operator, `check --cluster` and `init` look for. */
struct attaching_kind {
    struct resource resource;
    struct resource older;          /* an earlier version that clusters may serve instead, or {0} */
    bool is_for_service;            /* otherwise it is for routes */
    bool is_vital;                  /* it may authenticate requests, or turn on TLS to the pods */
    const char *const *auth_fields; /* those of its spec that authenticate; NULL = all */
};
/* The last entry is {0}. */
extern const struct attaching_kind attaching_kinds[];
/* Is a policy for routes, of this kind and with this spec, known to authenticate or authorize? */
bool attachment_authenticates(const char *kind_name, const struct node *spec);

#endif
