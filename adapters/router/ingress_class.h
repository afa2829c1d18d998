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
 * Does this annotation configure a route of Traefik, Kong or HAProxy? The annotations of cloud load
 * balancers do not count, because they claim names and addresses that two Ingresses cannot share.
 */
bool ingress_annotation_is_foreign(const char *key);
/*
 * Name the other controller that serves `ingress`, or return NULL. `class_name` is the class of
 * the Ingress. Its IngressClass `class_object` decides first, and may be NULL.
 */
const char *ingress_other_controller(const struct node *ingress, const char *class_name,
                                     const struct node *class_object);

#endif
