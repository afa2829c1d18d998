/*
 * tools/init/objects/skews.h — the settings that would starve or flood new pods behind the app's
 * Service.
 */
#ifndef COALMINE_INIT_SKEWS_H
#define COALMINE_INIT_SKEWS_H

#include "tools/init/app.h"

/* Check that no routing setting would starve or flood the app's new pods in in-place mode. */
bool app_suits_in_place(const struct app *app);
/* Does the new version's share of the pods decide its share of the requests? */
bool app_has_even_shares(const struct app *app);

#endif
