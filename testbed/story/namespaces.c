#include "testbed/story/namespaces.h"

#include <string.h>

static const char *const namespaces[] = {STORY_NS, "team-b", "team-c"};
#define NAMESPACE_COUNT (sizeof namespaces / sizeof *namespaces)

bool story_has_namespace(const char *name)
{
    for (size_t i = 0; i < NAMESPACE_COUNT; i++) {
        if (strcmp(name, namespaces[i]) == 0)
            return true;
    }
    return false;
}

const cJSON *story_get(const struct simkube *k, const char *group, const char *plural,
                       const char *name)
{
    const cJSON *object = NULL;

    for (size_t i = 0; i < NAMESPACE_COUNT && object == NULL; i++)
        object = simkube_get(k, group, plural, namespaces[i], name);
    return object;
}

const char *story_namespace_of(const struct simkube *k, const char *group, const char *plural,
                               const char *name)
{
    for (size_t i = 0; i < NAMESPACE_COUNT; i++) {
        if (simkube_get(k, group, plural, namespaces[i], name))
            return namespaces[i];
    }
    return STORY_NS;
}

size_t story_ready_pods(const struct simkube *k, const cJSON *selector)
{
    size_t count = 0;

    for (size_t i = 0; i < NAMESPACE_COUNT; i++)
        count += simkube_ready_pods(k, namespaces[i], selector);
    return count;
}
