/* tools/status/checks.h — what each metric of a rollout said last, and how the release has gone. */
#ifndef COALMINE_STATUS_CHECKS_H
#define COALMINE_STATUS_CHECKS_H

#include "tools/status/row.h"

/* A Canary's state and parsed Events, from which the dashboard's checks and timeline are built. */
struct telling {
    const struct outlook *o;
    const struct event_text *texts; /* what each of its Events means */
    cJSON **values;           /* what was measured with each, or NULL; the timeline takes them */
    struct kube_client *kube; /* NULL = nobody is asked */
    size_t first;             /* the Events before this one belong to earlier releases */
};

/* Read the Events of tell->o into `texts`, `values` and `first`. False when memory is out. */
bool checks_read_events(struct telling *tell);
/* Does the status show that no metric of the newest release was measured? */
bool checks_never_ran(const struct outlook *o);
/* Did the last check of the running release fail, get no answer, or only forgive a value? */
bool checks_are_failing(const struct outlook *o);

cJSON *build_checks(const struct telling *tell);
/*
 * Build a list of the release's weights and metric values over time, from the status. Returns a
 * JSON null if the status has none.
 */
cJSON *build_course(const struct outlook *o);

#endif
