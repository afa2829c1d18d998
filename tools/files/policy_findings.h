/*
 * tools/files/policy_findings.h — what `check` finds in one Canary and its MetricTemplates. The
 * findings tell their metric or webhook; their files and lines are not the user's.
 */
#ifndef COALMINE_FILES_POLICY_FINDINGS_H
#define COALMINE_FILES_POLICY_FINDINGS_H

#include "adapters/base/json.h"
#include "engine/spec.h"
#include "tools/check/check.h"

/*
 * Begin a run of `coalmine check` on the Canary. `provider` is the default provider, or NULL.
 * `schemas` is a check whose schemas are reused, which must outlive the result, or NULL. Returns
 * NULL when memory is out.
 */
struct check *policy_check_new(const cJSON *canary, const char *provider, struct check *schemas);
/*
 * Add `template`, the MetricTemplate of metric `index`, to the objects that `c` checks. NULL adds
 * nothing. Call check_finish() after the last template.
 */
void policy_check_add(struct check *c, struct arena *arena, const struct analysis_spec *a,
                      uint32_t index, const struct document *template);

/* Is the finding about this item of the Canary's `metrics` or `webhooks`? */
bool finding_is_about_item(struct arena *arena, const struct finding *found, const char *list,
                           uint32_t index);
/* Is the finding about the metric at `index`, or about that metric's template? */
bool finding_is_about_metric(struct arena *arena, const struct finding *found,
                             const struct spec *spec, uint32_t index);

#endif
