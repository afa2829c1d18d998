/* tools/diff/diff_edits.h — what a change has edited in a Canary, such as `min: 99 → 95`. */
#ifndef COALMINE_COMPARE_DIFF_EDITS_H
#define COALMINE_COMPARE_DIFF_EDITS_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/lookup.h"

enum edits_scope {
    EDITS_ALL,
    EDITS_OF_POLICY,      /* without coalmine.dev/version, which changes with every deploy */
    EDITS_BESIDE_SERVICE, /* those of the policy, without spec.service and the autoscaler's name */
    EDITS_BESIDE_PACE,    /* those of the policy, without the fields of edits_copy_pace() */
    EDITS_BESIDE_ALERTS   /* those of the policy, without the alerts */
};

/*
 * The edits of the spec, the annotations, the MetricTemplates and replicas that enlarge a step, as
 * a list that is empty if there are none. The caller frees it.
 */
cJSON *edits_between(const struct manifests *old_files, const struct document *old_canary,
                     const struct manifests *new_files, const struct document *new_canary,
                     enum edits_scope scope);
/* Add the edit of a Canary's NAMESPACE/NAME, if `was` and `is` differ. */
void edits_add_move(cJSON *edits, const char *was, const char *is);
/* Add an edit of the objects that get the Canary's pods scraped. */
void edits_add_scrape(cJSON *edits);
/*
 * Give a Canary the interval, steps, threshold, bake time and coalmine.dev/replicas of `from`. A
 * NULL `from` removes them.
 */
void edits_copy_pace(cJSON *canary, const cJSON *from);
/* Check whether two Canaries differ in a field of edits_copy_pace(). */
bool edits_change_pace(const cJSON *was, const cJSON *is);
/*
 * Append the edits as one paragraph, which begins with the Canary's name. `edits` is NULL for a new
 * Canary.
 */
void edits_write(struct strbuf *out, const char *name, const cJSON *edits, bool markdown);
/* Check whether the edit gives the Deployment new replicas that coalmine.dev/replicas overrides. */
bool edits_override_replicas(struct pod_total was, struct pod_total is, const struct spec *spec);

#endif
