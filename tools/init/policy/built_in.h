/* tools/init/policy/built_in.h — the metrics of a Canary whose provider's series were not tried. */
#ifndef COALMINE_INIT_BUILT_IN_H
#define COALMINE_INIT_BUILT_IN_H

#include "tools/init/app.h"

/* Choose the bound of request-duration: the first edge of the provider's buckets from 500 ms on. */
double built_in_bound_ms(const char *provider);
/*
 * With --queries, let a first Canary count a sidecar's series in place of the built-in metrics.
 * Under Flagger those use rate(), which misses the first errors of each new pod.
 */
void built_in_name_sidecar(struct app *app);

#endif
