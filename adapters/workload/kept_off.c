/*
 * The status tells only of the last release. A retry or a new stamp begins another one, so a label
 * on the ReplicaSet remembers that its version was rejected, or has waited for an approval.
 */
#include <string.h>

#include "adapters/base/quantity.h"
#include "adapters/workload/build.h"
#include "adapters/workload/replica_sets.h"

#define REJECTED "rejected"
#define GATED "gated"

static bool differ_only_in_stamps(const cJSON *a, const cJSON *b)
{
    cJSON *of_a = pod_spec_without_stamps(a), *of_b = pod_spec_without_stamps(b);
    const bool same = of_a && of_b && quantities_equal(of_a, of_b);

    json_free(of_a);
    json_free(of_b);
    return same;
}

/* List the images of all init containers and containers. The caller frees the array. */
static cJSON *all_images(const cJSON *workload)
{
    static const char *const lists[] = {"initContainers", "containers"};
    cJSON *images = build_list(NULL);
    const cJSON *container;

    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        cJSON_ArrayForEach(container, json_at(workload, "spec", "template", "spec", lists[i], NULL))
        {
            build_append(images, build_str(json_text(container, "image")));
        }
    }
    return images;
}

bool sets_change_an_image(const struct replica_sets *s)
{
    cJSON *named = all_images(s->deployment), *stable = all_images(s->stable);
    const bool differ = !json_equal(named, stable);

    json_free(named);
    json_free(stable);
    return differ;
}

/*
 * Does the ReplicaSet have the version in the Deployment's template? Pod annotations, labels and
 * Reloader's variables are ignored only if an image differs from the stable version's. Otherwise
 * one of them, such as a config's checksum, may be the whole change.
 */
static bool is_named_version(const struct replica_sets *s, const cJSON *set)
{
    return set == s->newest ||
           (sets_change_an_image(s) && differ_only_in_stamps(set, s->deployment));
}

const char *set_kept_off_label(const struct replica_sets *s, const cJSON *set)
{
    const char *label = json_text(json_at(set, "metadata", "labels", NULL), KEPT_OFF_LABEL);
    const enum kept_off now = set == s->applied ? s->kept_off : KEPT_UNKNOWN;

    if (set == s->stable)
        return "";
    if (now == KEPT_REJECTED || strcmp(label, REJECTED) == 0)
        return REJECTED;
    if (now == KEPT_GATED)
        return GATED;
    return *label && now != KEPT_NOTHING && is_named_version(s, set) ? GATED : "";
}

enum kept_off sets_recall_kept_off(const struct replica_sets *s)
{
    enum kept_off kept = KEPT_NOTHING;

    for (const cJSON *set = s->all->child; set && kept != KEPT_REJECTED; set = set->next) {
        const char *label = set_kept_off_label(s, set);

        if (*label && is_named_version(s, set))
            kept = strcmp(label, REJECTED) == 0 ? KEPT_REJECTED : KEPT_GATED;
    }
    return kept;
}
