/*
 * tools/init/advice/copies.h — compare the copies of a Deployment, as in folders for dev and prod.
 */
#ifndef COALMINE_INIT_COPIES_H
#define COALMINE_INIT_COPIES_H

#include "tools/init/app.h"

/*
 * If `o` is another copy of the application's Deployment, append the fields that a Canary takes
 * from it and in which the two differ, with commas. Returns whether there are any.
 */
bool copy_differs(const struct app *app, const struct object *o, struct strbuf *out);

#endif
