/*
 * adapters/manifest/sharing.h — whose credentials a Canary may use.
 *
 * A Canary may use those of its own namespace and of the shared ones. Every AlertProvider has
 * credentials, because its address is one. A MetricTemplate without any serves all namespaces.
 */
#ifndef COALMINE_MANIFEST_SHARING_H
#define COALMINE_MANIFEST_SHARING_H

#include <stdbool.h>

/* `more` is the option --shared-namespaces: names with commas between them, or NULL. */
bool namespace_is_shared(const char *ns, const char *more);
/* Check whether a MetricTemplate brings credentials. The arguments describe its spec.provider. */
bool template_has_credentials(bool has_secret, bool has_headers, const char *address);

#endif
