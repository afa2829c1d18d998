#include "adapters/base/left_mark.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "engine/hash.h"

bool object_is_deployed(const cJSON *object)
{
    const cJSON *annotations = object_annotations(object);

    return json_get(annotations, "kubectl.kubernetes.io/last-applied-configuration") ||
           json_get(annotations, "meta.helm.sh/release-name") ||
           json_get(annotations, "argocd.argoproj.io/tracking-id") ||
           json_at(object, "metadata", "labels", "kustomize.toolkit.fluxcd.io/name", nullptr);
}

static bool may_be_left(const cJSON *object)
{
    return json_get(object, "spec") != nullptr && !object_is_deployed(object);
}

static cJSON *mark_of(const cJSON *object, const char *target)
{
    char *spec = or_abort(json_print_sorted(json_get(object, "spec")));
    cJSON *mark = build_strf("%s/%08x", target, fnv1a_32_text(FNV1A_32_INIT, spec));

    free(spec);
    return mark;
}

void left_mark_add(cJSON *object, const char *target)
{
    if (may_be_left(object))
        build_set(build_child(build_child(object, "metadata"), "annotations"), LEFT_ANNOTATION,
                  mark_of(object, target));
}

bool object_is_left(const cJSON *object, const char *target)
{
    const cJSON *found = json_get(object_annotations(object), LEFT_ANNOTATION);
    cJSON *mark;
    bool is_left;

    if (found == nullptr || !may_be_left(object) || !json_is_empty(object_owners(object)))
        return false;
    mark = mark_of(object, target);
    is_left = json_equal(mark, found);
    json_free(mark);
    return is_left;
}

char *left_mark_target(const cJSON *object)
{
    const char *mark = json_text(object_annotations(object), LEFT_ANNOTATION);

    return build_text("%.*s", (int)strcspn(mark, "/"), mark);
}
