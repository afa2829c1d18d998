/* tools/init/objects/istio.h — how Istio's sidecars treat an application, by its objects. */
#ifndef COALMINE_INIT_ISTIO_H
#define COALMINE_INIT_ISTIO_H

#include "tools/init/app.h"

/* Does Istio detect the protocol of the Service's port, which may be another than HTTP/1.1? */
bool istio_detects_protocol(const struct app *app);
/* Does a new Canary need a port name that keeps that detection? The default, `http`, ends it. */
bool istio_needs_neutral_port(const struct app *app);
/* Find an AuthorizationPolicy that may deny the requests of app->load_tester, or return NULL. */
const struct object *istio_policy_against_tester(const struct app *app);

#endif
