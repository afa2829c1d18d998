/* tools/init/advice/route_policies.h — the policies of the route that a Canary replaces. */
#ifndef COALMINE_INIT_ADVICE_ROUTE_POLICIES_H
#define COALMINE_INIT_ADVICE_ROUTE_POLICIES_H

#include "tools/init/app.h"

/*
 * Append a clause that begins with " and" for each policy that would be lost with app->route. It
 * says what must be true before that route is deleted.
 */
void route_add_policies(const struct app *app, struct strbuf *out);

#endif
