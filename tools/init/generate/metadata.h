/*
 * tools/init/generate/metadata.h — which labels and annotations of the user's objects a Canary
 * repeats.
 */
#ifndef COALMINE_INIT_METADATA_H
#define COALMINE_INIT_METADATA_H

#include "tools/init/app.h"

/*
 * Add Kong's plugins and Istio's waypoint labels to this spec.service, except in in-place mode.
 * Returns whether it added any.
 */
bool metadata_add_auth(const struct app *app, cJSON *service);
/*
 * Add the annotations that tell Kong how to call the Service to this spec.service, except in
 * in-place mode. Returns whether it added any.
 */
bool metadata_add_kong_settings(const struct app *app, cJSON *service);

#endif
