/* tools/init/objects/former.h — read the Canary that is refitted, and measure with its filters. */
#ifndef COALMINE_INIT_FORMER_H
#define COALMINE_INIT_FORMER_H

#include "adapters/metrics/queries/statuses.h"
#include "tools/init/app.h"

/*
 * Parse the Deployment's existing Canary, app->former, into app->former_spec, app->former_counter
 * and app->filters. Drop the series filters that --metrics-label overrides.
 */
void former_read(struct app *app);
/* Does the existing Canary count its requests in these series? */
bool former_reads(const struct app *app, const struct requests *r);
/* Does coalmine.dev/series of the existing Canary read the status in this label of `counter`? */
bool former_has_status_in(const struct app *app, const char *counter, const char *label);
/*
 * Return the successes that coalmine.dev/series of the existing Canary names with good= or
 * codes=grpc. Returns NULL if it has neither word, or if the status `value` is no success. Call
 * this only for a label that former_has_status_in() accepts.
 */
const struct status_form *former_status_form(const struct app *app, const char *value);
/* Return a copy of `found` whose matchers include the existing Canary's label filters. */
struct requests former_filtered(const struct app *app, const struct requests *found);
/*
 * Do the existing Canary's label filters count a request whose `label` has this value? For an empty
 * value, false means that the Canary has a filter `only.LABEL`.
 */
bool former_counts(const struct app *app, const char *label, const char *value);

#endif
