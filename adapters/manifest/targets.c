#include "adapters/manifest/targets.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"

static const struct target_traits targets[] = {
    [TARGET_DEPLOYMENT] = {.resource = &RESOURCE_DEPLOYMENT,
                           .noun = "deployment",
                           .has_pods = true,
                           .has_template = true,
                           .has_replicas = true,
                           .has_progress = true,
                           .copied =
                               (const char *const[]){"progressDeadlineSeconds", "minReadySeconds",
                                                     "revisionHistoryLimit", "strategy", NULL},
                           .updated = "updatedReplicas",
                           .desired = "replicas",
                           .current = "replicas",
                           .available = "availableReplicas"},
    [TARGET_DAEMONSET] = {.resource = &RESOURCE_DAEMONSET,
                          .noun = "daemonset",
                          .has_pods = true,
                          .has_update_strategy = true,
                          .has_template = true,
                          .copied = (const char *const[]){"minReadySeconds", "revisionHistoryLimit",
                                                          "updateStrategy", NULL},
                          .updated = "updatedNumberScheduled",
                          .desired = "desiredNumberScheduled",
                          .current = "currentNumberScheduled",
                          .available = "numberAvailable",
                          .runs_per_node = true,
                          .has_typos = true},
    [TARGET_SERVICE] = {.resource = &RESOURCE_SERVICE, .noun = "service", .is_service = true},
    [TARGET_KNATIVE] = {.resource = &RESOURCE_KNATIVE_SERVICE,
                        .noun = "Knative Service",
                        .has_pods = true,
                        .has_revisions = true,
                        .is_service = true},
};
_Static_assert(sizeof targets / sizeof *targets == TARGET_KIND_COUNT, "one row for each kind");

const struct target_traits *target_traits(enum target_kind kind)
{
    assert((size_t)kind < TARGET_KIND_COUNT);
    return &targets[kind];
}

void target_describe(enum target_kind kind, struct spec *spec)
{
    const struct target_traits *row = target_traits(kind);

    spec->target_kind = kind;
    spec->lacks_pods = !row->has_pods;
    spec->lacks_replicas = !row->has_replicas;
    spec->keeps_revisions = row->has_revisions;
    spec->runs_per_node = row->runs_per_node;
}

static bool is_api_version(const struct resource *r, const char *api_version)
{
    size_t len = strlen(r->group);

    return strncmp(api_version, r->group, len) == 0 && api_version[len] == '/' &&
           strcmp(api_version + len + 1, r->version) == 0;
}

/*
 * Identify the kind of a targetRef. The apiVersion only tells apart kinds of the same name, such as
 * a Kubernetes Service and a Knative Service.
 */
enum target_kind canary_target_kind(const char *kind, const char *api_version)
{
    enum target_kind found = TARGET_DEPLOYMENT;
    bool named = false;

    for (int i = 0; i < TARGET_KIND_COUNT; i++) {
        if (strcmp(kind, targets[i].resource->kind) != 0)
            continue;
        if (!named || is_api_version(targets[i].resource, api_version))
            found = (enum target_kind)i;
        named = true;
    }
    return found;
}

void target_kind_names(const char *ret_names[TARGET_KIND_COUNT + 1])
{
    size_t count = 0;

    for (int i = 0; i < TARGET_KIND_COUNT; i++)
        if (canary_target_kind(targets[i].resource->kind, "") == (enum target_kind)i)
            ret_names[count++] = targets[i].resource->kind;
    qsort(ret_names, count, sizeof *ret_names, compare_texts);
    ret_names[count] = NULL;
}
