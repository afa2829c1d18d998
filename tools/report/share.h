/* tools/report/share.h — the share of users that a weight stood for. By pods, the two differ. */
#ifndef COALMINE_REPORT_SHARE_H
#define COALMINE_REPORT_SHARE_H

#include "tools/report/drawing.h"

/* Check whether the Canary of `d` uses replica-based steps. False for an older Coalmine's file. */
bool share_is_by_pods(struct drawing *d);
/* Check whether it runs an A/B test, whose weights apply only to the matching requests. */
bool share_is_of_matches(struct drawing *d);
/*
 * Return the new version's percentage of the pods at the last replica-based step with this
 * `weight`, up to second `until_s` of the run. Returns `weight` if the pod counts are not known.
 */
int share_percent(struct drawing *d, int weight, double until_s);
/*
 * Append the share that a weight stood for: "30% of the traffic", "one of five pods (20%)", or
 * "weight 10" if the pods are not known.
 */
void share_add_words(struct drawing *d, struct strbuf *out, int weight, double until_s);

#endif
