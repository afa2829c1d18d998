/*
 * tools/status/seen.h — an action applies only to what the person saw when they chose it. The
 * dashboard, a chat's link and `coalmine approve` all ask here whether that is still there.
 */
#ifndef COALMINE_STATUS_SEEN_H
#define COALMINE_STATUS_SEEN_H

#include "tools/status/actions.h"

/* An action, and what the person saw. What is NULL or 0 was not named, and is not compared. */
struct seen {
    enum action action;
    uint32_t gate;       /* the index of the webhook, for ACTION_OPEN and ACTION_CLOSE */
    const char *version; /* of the release */
    const char *once;    /* "this" or "next", if a gate is opened for one release */
    int32_t step;        /* the weight of the manual step that is approved */
};

/*
 * Return why the action no longer applies to what the person saw, such as "this release is approved
 * already", or NULL if it still does. With `kube`, this also asks whether a gate is open already,
 * and waits for the answer.
 */
const char *seen_outdated(const struct outlook *o, const struct seen *seen,
                          struct kube_client *kube);

#endif
