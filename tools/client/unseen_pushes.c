#include "tools/client/unseen_pushes.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/manifest/canary.h"
#include "adapters/operator/target_version.h"

struct search {
    struct kube_cache *canaries;
    cJSON *owners; /* {"NAMESPACE": {"DEPLOYMENT": "CANARY"}} */
    cJSON *found;
};

static bool on_deployment(void *ctx, cJSON *deployment)
{
    const struct search *s = ctx;
    const char *ns = json_text(json_get(deployment, "metadata"), "namespace");
    const char *name = json_str(json_get(s->owners, ns), object_name(deployment));
    cJSON *canary = name ? kube_cache_read(s->canaries, ns, name) : NULL;

    if (canary) {
        const struct target_version version = target_version_of(deployment, canary);

        if (target_version_is_unseen(&version, canary))
            build_set(build_child(s->found, ns), name, build_str(version.images));
    }
    json_free(canary);
    json_free(deployment);
    return true;
}

cJSON *unseen_pushes_find(struct kube_client *kube, struct kube_cache *canaries, const char *ns)
{
    struct search s = {canaries, build_object(NULL), build_object(NULL)};
    const struct kube_entry *entry;
    struct kube_error unused;

    for (size_t i = 0; (entry = kube_cache_at(canaries, i)) != NULL; i++) {
        const struct canary_glance glance = canary_glance(kube_cache_look(canaries, entry));

        if (strcmp(glance.target_kind, RESOURCE_DEPLOYMENT.kind) == 0)
            build_set(build_child(s.owners, entry->ns), glance.target_name, build_str(entry->name));
    }
    if (!json_is_empty(s.owners))
        (void)kube_list(kube, &RESOURCE_DEPLOYMENT, ns, &(struct kube_list_options){0},
                        on_deployment, &s, NULL, &unused);
    json_free(s.owners);
    return s.found;
}
