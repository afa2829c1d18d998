/* tools/admission/redact.h — the filter of the operator's log, for the reasons of a review. */
#ifndef COALMINE_ADMISSION_REDACT_H
#define COALMINE_ADMISSION_REDACT_H

#include "adapters/base/json.h"

/*
 * Redact what looks like a password of `canary` in the list of texts `reasons`, in place. The
 * caller has sent that Canary, but the reasons also end up in the logs of deploy tools.
 */
void redact_reasons(cJSON *reasons, const cJSON *canary);

#endif
