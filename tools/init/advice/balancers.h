/*
 * tools/init/advice/balancers.h — the clouds' load balancers that send requests straight to pods.
 * They drop the old pods at once when a Service gets another selector, and use the new ones only
 * later.
 */
#ifndef COALMINE_INIT_BALANCERS_H
#define COALMINE_INIT_BALANCERS_H

#include "tools/init/app.h"

struct balancer {
    const char *cloud;           /* "AWS", "Google" or "Azure" */
    const struct object *object; /* that shows it */
};

/* Find a cloud load balancer that routes straight to the Service's pods. False if none does. */
bool balancer_find(const struct app *app, struct balancer *ret_balancer);

#endif
