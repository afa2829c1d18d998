/*
 * tools/init/generate/monitors.h — what the operator's Services need so that their pods are
 * scraped.
 */
#ifndef COALMINE_INIT_MONITORS_H
#define COALMINE_INIT_MONITORS_H

#include "tools/init/app.h"

/*
 * Build `apex` and `canary` of spec.service, with the labels and annotations that keep the pods
 * scraped. Each is left out if it is not needed. The caller frees the object.
 */
cJSON *monitors_service_marks(const struct app *app);

#endif
