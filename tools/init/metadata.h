/* tools/init/metadata.h — which labels and annotations of the user's objects a Canary repeats. */
#ifndef COALMINE_INIT_METADATA_H
#define COALMINE_INIT_METADATA_H

#include "tools/init/app.h"

/* Add Kong's plugins and Istio's waypoint labels to this spec.service. False if there are none. */
bool metadata_add_auth(const struct app *app, cJSON *service);
/*
 * Append the keys of the user's Service or route that the operator's objects will lack, as in
 * "annotation a and labels b, c". False if there are none. Keys of deploy tools do not count.
 */
bool metadata_add_lacking(const struct app *app, const struct object *o, struct strbuf *out);

#endif
