/* tools/init/monitors.h — what the operator's Services need so that their pods are scraped. */
#ifndef COALMINE_INIT_MONITORS_H
#define COALMINE_INIT_MONITORS_H

#include "tools/init/app.h"

/* `apex` and `canary` of spec.service, where they are needed, in an object that the caller frees.
 */
cJSON *monitors_service_marks(const struct app *app);

#endif
