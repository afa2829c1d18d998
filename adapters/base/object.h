/* adapters/base/object.h — the parts of an API object that everybody asks for. NULL has none. */
#ifndef COALMINE_BASE_OBJECT_H
#define COALMINE_BASE_OBJECT_H

#include "adapters/base/json_build.h"

static inline const char *object_name(const cJSON *object)
{
    return json_text(json_get(object, "metadata"), "name");
}

static inline const char *object_uid(const cJSON *object)
{
    return json_text(json_get(object, "metadata"), "uid");
}

static inline cJSON *object_annotations(const cJSON *object)
{
    return json_at(object, "metadata", "annotations", NULL);
}

static inline cJSON *object_owners(const cJSON *object)
{
    return json_at(object, "metadata", "ownerReferences", NULL);
}

static inline cJSON *pod_template_of(const cJSON *workload)
{
    return json_at(workload, "spec", "template", NULL);
}

static inline cJSON *pod_spec_of(const cJSON *workload)
{
    return json_get(pod_template_of(workload), "spec");
}

#endif
