/* testbed/story/preconditions.h — no write of ours may overwrite somebody's change unseen. */
#ifndef COALMINE_STORY_PRECONDITIONS_H
#define COALMINE_STORY_PRECONDITIONS_H

#include <stdbool.h>

#include "adapters/http/http.h"
#include "engine/deviation.h"

/*
 * Does this request to the API server lack the precondition that it needs? A PUT or PATCH needs a
 * resourceVersion, and a DELETE needs that or a uid. preconditions.c lists the exceptions.
 */
bool request_lacks_precondition(const struct http_request *req, struct deviations deviations);

#endif
