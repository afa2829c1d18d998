/*
 * adapters/router/ingress_class.h — recognise an Ingress whose controller is not ingress-nginx.
 *
 * Teams run ingress-nginx under many names, so an unknown name never counts as another controller.
 */
#ifndef COALMINE_ROUTER_INGRESS_CLASS_H
#define COALMINE_ROUTER_INGRESS_CLASS_H

#include "adapters/yaml/node.h"

/* Is `name` the usual class of another controller? The operator knows only this name. */
bool ingress_class_is_foreign(const char *name);
/*
 * Name the other controller that serves `ingress`, or return NULL. `class_name` is the class of
 * the Ingress. Its IngressClass `class_object` decides first, and may be NULL.
 */
const char *ingress_other_controller(const struct node *ingress, const char *class_name,
                                     const struct node *class_object);

#endif
