#include "adapters/router/attachment.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/labels.h"

static bool is_core(const char *group)
{
    return *group == '\0' || strcmp(group, "core") == 0;
}

bool attachment_next(const struct node *spec, size_t *cursor, struct attachment *ret_attachment)
{
    const struct node *list = node_get(spec, "targetRefs");
    const struct node *of_aws = node_get(spec, "targetReference"); /* its kind has a default */
    const struct node *single = of_aws ? of_aws : node_get(spec, "targetRef");
    const size_t count = node_length(list);

    while (*cursor <= count) {
        const struct node *ref = *cursor < count ? node_item(list, *cursor) : single;
        const struct node *name = node_get(ref, "name");
        const char *kind = node_text(node_get(ref, "kind"));

        ++*cursor;
        if (*kind == '\0' && ref == of_aws)
            kind = "Service";
        if (*node_text(name) == '\0')
            continue;
        if (strcmp(kind, "HTTPRoute") == 0 || strcmp(kind, "GRPCRoute") == 0 ||
            (strcmp(kind, "Service") == 0 && is_core(node_text(node_get(ref, "group"))))) {
            *ret_attachment = (struct attachment){kind, name, node_text(node_get(ref, "namespace")),
                                                  node_text(node_get(ref, "sectionName"))};
            return true;
        }
    }
    return false;
}

const struct node *attachment_selector(const struct node *spec, const char *kind,
                                       const struct node *labels)
{
    const struct node *list = node_get(spec, "targetSelectors");

    for (size_t i = 0; i < node_length(list); i++) {
        const struct node *selector = node_item(list, i);

        if (node_is(node_get(selector, "kind"), kind) &&
            label_selector_matches(label_selector_of(selector), labels))
            return selector;
    }
    return NULL;
}

static const char *const envoy_auth[] = {"apiKeyAuth", "authorization", "basicAuth", "extAuth",
                                         "jwt",        "oidc",          NULL};
static const char *const kgateway_auth[] = {"apiKeyAuth", "basicAuth", "extAuth", "jwt",
                                            "jwtAuth",    "oauth2",    "rbac",    NULL};

/* clang-format off */
const struct attaching_kind attaching_kinds[] = {
    {.resource = {"gateway.envoyproxy.io", "v1alpha1", "securitypolicies", "SecurityPolicy", false},
     .is_vital = true, .auth_fields = envoy_auth},
    {.resource = {"gateway.envoyproxy.io", "v1alpha1", "backendtrafficpolicies", "BackendTrafficPolicy", false}},
    {.resource = {"gateway.kgateway.dev", "v1alpha1", "trafficpolicies", "TrafficPolicy", false},
     .is_vital = true, .auth_fields = kgateway_auth},
    {.resource = {"kuadrant.io", "v1", "authpolicies", "AuthPolicy", false}, .is_vital = true},
    {.resource = {"gateway.networking.k8s.io", "v1", "backendtlspolicies", "BackendTLSPolicy", false},
     .older = {"gateway.networking.k8s.io", "v1alpha3", "backendtlspolicies", "BackendTLSPolicy", false},
     .is_for_service = true, .is_vital = true},
    {.resource = {"networking.gke.io", "v1", "gcpbackendpolicies", "GCPBackendPolicy", false},
     .is_for_service = true},
    {.resource = {"networking.gke.io", "v1", "healthcheckpolicies", "HealthCheckPolicy", false},
     .is_for_service = true},
    {.resource = {0}},
};
/* clang-format on */

bool attachment_authenticates(const char *kind_name, const struct node *spec)
{
    const struct attaching_kind *kind = attaching_kinds;

    while (kind->resource.kind != NULL && !is_same_text(kind->resource.kind, kind_name))
        kind++;
    for (const char *const *field = kind->auth_fields; field != NULL && *field != NULL; field++) {
        if (node_get(spec, *field) && !node_at(spec, *field, "disable", NULL))
            return true;
    }
    return kind->is_vital && !kind->is_for_service && kind->auth_fields == NULL;
}
