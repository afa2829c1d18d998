/*
 * adapters/router/service_protect.h — keeps deploy tools from pruning a Service or a route that a
 * Canary has taken over. Users remove both from Git, and must not lose requests by that.
 */
#ifndef COALMINE_ROUTER_SERVICE_PROTECT_H
#define COALMINE_ROUTER_SERVICE_PROTECT_H

#include "adapters/base/json.h"

/* Lists the annotations that the operator has added or extended, separated by commas. */
#define PROTECTED_ANNOTATION "coalmine.dev/protected"

/*
 * Add the missing annotations that keep deploy tools from pruning a Service, and return whether any
 * was missing. A list of options that the user has set is extended only with `extends`, because
 * their tool may undo that.
 */
bool service_protect(cJSON *annotations, bool extends);
/* Remove what service_protect() has added. */
void service_unprotect(cJSON *annotations);
/*
 * Would uninstalling the application have removed this Service, but for its protection? It must
 * come from the API server, because caches drop its managedFields.
 */
bool service_goes_with_application(const cJSON *service);

#endif
