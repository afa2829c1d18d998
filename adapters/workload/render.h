/* adapters/workload/render.h — the workload copies of a Canary, without a cluster. */
#ifndef COALMINE_WORKLOAD_RENDER_H
#define COALMINE_WORKLOAD_RENDER_H

#include "adapters/base/losses.h"
#include "adapters/manifest/lookup.h"
#include "adapters/workload/workload.h"

/*
 * For render_request.workload (adapters/router/render.h): the primary's config copies, workload and
 * autoscaler as they are first created, appended to `list`. `self` is a struct workload_options.
 * Configs and autoscalers that are not among `objects` are left out, as if they were optional.
 */
int workload_render(void *self, const struct canary *canary, const cJSON *object,
                    const cJSON *target, const struct given_objects *objects, cJSON *list,
                    struct strbuf *reterr_text);

/*
 * Copy the Canary `object`, with the HPA that it would adopt among `objects` as its autoscalerRef.
 * Returns NULL if it adopts none.
 */
cJSON *render_adopted_scaler(const cJSON *object, const struct given_objects *objects);
/*
 * Add the copies of the policies among `objects` to `list`, which has the Canary's other objects.
 * Add the policies and HPAs that cannot be copied to `losses`. `object` is the Canary in the API.
 */
void render_policies(const struct canary *canary, const cJSON *object,
                     const struct given_objects *objects, cJSON *list, struct losses *losses);

#endif
