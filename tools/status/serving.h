/* tools/status/serving.h — between releases: which version serves, what the target names, and what a
 * person should do. */
#ifndef COALMINE_STATUS_SERVING_H
#define COALMINE_STATUS_SERVING_H

#include "tools/status/outlook.h"

/*
 * Build a list of sentences, without full stops, that say which version serves and what to do.
 * During a release it has only notes, such as that the pod counts in in-place mode do not match the
 * step. `pods` is the result of pods_build(); if it is NULL, the release record names the versions.
 */
cJSON *serving_build(const struct outlook *o, const cJSON *pods);

#endif
