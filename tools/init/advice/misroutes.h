/*
 * tools/init/advice/misroutes.h — find a path whose backend changes if a Canary replaces some
 * rules.
 */
#ifndef COALMINE_INIT_MISROUTES_H
#define COALMINE_INIT_MISROUTES_H

#include "tools/init/objects/routes.h"

/*
 * Return a sentence about a path that reaches another backend once the rules of `r` have moved to
 * the operator's route, or NULL. `r` is an HTTPRoute, GRPCRoute or VirtualService.
 */
const char *misroute_find(struct arena *arena, const struct route *r);

#endif
