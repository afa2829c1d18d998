#include "adapters/kube/access.h"

#include "adapters/base/json_build.h"

int kube_may(struct kube_client *c, const struct access *what, bool *ret_allowed)
{
    cJSON *attributes =
        build_object("verb", build_str(what->verb), "group", build_str(what->group), "resource",
                     build_str(what->resource), "subresource", build_str(what->subresource),
                     "namespace", build_str(what->ns), "name", build_str(what->name), NULL);
    cJSON *review = build_object("apiVersion", build_str("authorization.k8s.io/v1"), "kind",
                                 build_str("SelfSubjectAccessReview"), "spec",
                                 build_object("resourceAttributes", attributes, NULL), NULL);
    cJSON *answer = NULL;
    struct kube_error error;
    int rc = kube_post_path(c, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review,
                            &answer, &error);

    *ret_allowed = json_bool(json_get(answer, "status"), "allowed", false);
    json_free(answer);
    json_free(review);
    return rc;
}
