/*
 * tools/check/argo/argo.h — the rules for Argo Rollouts, CM9xx. Private to this folder.
 *
 * Fields and the text of queries are checked when a document is read. A Rollout's templates may
 * come later, so its objects are kept whole, and the other rules run at the end.
 */
#ifndef COALMINE_CHECK_ARGO_ARGO_H
#define COALMINE_CHECK_ARGO_ARGO_H

#include "tools/argo/rollout.h"
#include "tools/check/internal.h"

/*
 * Report a finding at a node of an Argo object. The finding appears once, however many Rollouts
 * share the template. A value that is still a variable gets no finding.
 */
void argo_find_at(struct check *c, enum rule_id rule, struct argo_at at, const char *hint,
                  const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Does a tool such as envsubst or Helm still have to fill a part of this text in? */
static inline bool argo_has_variable(const char *text)
{
    return strchr(text, '$') || strstr(text, "{{") || strstr(text, ARGO_UNKNOWN);
}

/* Report the settings of a Rollout that Argo would reject (refused.c). */
void argo_refused_rollout(struct check *c, const struct argo_rollout *r);
/* Report missing templates of an analysis, and settings that Argo would reject (refused.c). */
void argo_refused_analysis(struct check *c, const struct argo_analysis *a);
/* Check the Services, the routes and the autoscaler of a Rollout (related_objects.c). */
void argo_rules_around(struct check *c, const struct argo_objects *all,
                       const struct argo_rollout *r);
/*
 * Check how the metrics of an analysis evaluate their answers (metrics.c). `r` is NULL for a
 * template that no Rollout uses. Returns false if it is known that no metric can fail.
 */
bool argo_rules_metrics(struct check *c, const struct argo_rollout *r,
                        const struct argo_analysis *a);
/* Is a metric known to fail or err when its query finds no series? */
bool argo_needs_data(struct check *c, const struct argo_metric *m);
/*
 * Check that the steps and the analyses of a Rollout work together (release.c). `may_fail` is true
 * if any metric may fail.
 */
void argo_rules_release(struct check *c, const struct argo_rollout *r, bool may_fail);
/*
 * Check whether a metric has time to fail before the release ends. If not, a finding says why; for
 * an analysis that starts too late, argo_rules_release() reports it.
 */
bool argo_has_time_to_fail(struct check *c, const struct argo_rollout *r,
                           const struct argo_analysis *a, const struct argo_metric *m);

#endif
