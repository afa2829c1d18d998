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
 * Add the missing annotations that keep deploy tools from pruning a Service, and return whether
 * anything was added. An existing Argo CD annotation with a list of options is extended only with
 * `extends`, because the user's tool may undo that.
 */
bool service_protect(cJSON *annotations, bool extends);
/*
 * Remove the annotation values that the operator added against pruning, except those that the user
 * has since applied with kubectl.
 */
void service_unprotect(cJSON *annotations);
/*
 * Would uninstalling the application have removed this Service, had the operator not annotated it
 * against pruning? `service` must come from the API server, because caches drop its managedFields.
 */
bool service_goes_with_application(const cJSON *service);

#endif
