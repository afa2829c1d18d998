/* tools/report/share.h — the share of users that a weight stood for. By pods, the two differ. */
#ifndef COALMINE_REPORT_SHARE_H
#define COALMINE_REPORT_SHARE_H

#include "tools/report/drawing.h"

/* Does the Canary of `d` split its users by pods? A file of an older Coalmine does not say. */
bool share_is_by_pods(struct drawing *d);
/* In percent, as it last was up to that second of the run. The weight, if no pods are known. */
int share_percent(struct drawing *d, int weight, double until_s);
/* "30% of the traffic", "one of five pods (20%)", or "weight 10" if the pods are not known. */
void share_add_words(struct drawing *d, struct strbuf *out, int weight, double until_s);

#endif
