/*
 * testbed/story/namespaces.h — objects of a life, wherever they are. Objects of one kind have
 * different names even in different namespaces, so a name is enough to find one.
 */
#ifndef COALMINE_STORY_NAMESPACES_H
#define COALMINE_STORY_NAMESPACES_H

#include "testbed/story/story.h"

/* The namespace of this object; STORY_NS if there is no such object. */
const char *story_namespace_of(const struct simkube *k, const char *group, const char *plural,
                               const char *name);
bool story_has_namespace(const char *name);
const cJSON *story_get(const struct simkube *k, const char *group, const char *plural,
                       const char *name);
size_t story_ready_pods(const struct simkube *k, const cJSON *selector);

#endif
