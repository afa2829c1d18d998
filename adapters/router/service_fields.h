/* adapters/router/service_fields.h — which fields of spec.service a provider has no use for. */
#ifndef COALMINE_ROUTER_SERVICE_FIELDS_H
#define COALMINE_ROUTER_SERVICE_FIELDS_H

#include "adapters/router/features.h"

/*
 * Does the provider ignore the field `name` of spec.service? Returns false for a field that every
 * provider uses, and for an unknown one.
 */
bool provider_ignores_service_field(const struct provider_features *f, const char *name);

#endif
