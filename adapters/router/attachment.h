/*
 * adapters/router/attachment.h — what an object of any kind attaches to: the Services, routes and
 * rules that its target references name, and the routes that it selects by their labels.
 */
#ifndef COALMINE_ROUTER_ATTACHMENT_H
#define COALMINE_ROUTER_ATTACHMENT_H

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
/* Does the object with this spec select a route of this kind that has these labels? */
bool attachment_selects(const struct node *spec, const char *kind, const struct node *labels);

#endif
