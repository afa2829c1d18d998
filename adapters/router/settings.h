/*
 * adapters/router/settings.h — an object as a flat list of settings, so that two can be compared.
 *
 * Every field counts, known or not, except defaults and the metadata of deploy tools. The gateways,
 * hosts and paths of a route are no settings; reach_cover.h compares those.
 */
#ifndef COALMINE_ROUTER_SETTINGS_H
#define COALMINE_ROUTER_SETTINGS_H

#include "adapters/router/route_view.h"

enum setting_kind {
    SETTING_FIELD,
    SETTING_PORT,
    SETTING_LABEL,
    SETTING_ANNOTATION,
    SETTING_KONG_PLUGIN
};

struct setting {
    enum setting_kind kind;
    const char *key, *value;    /* the key of a field is its path, such as "http.timeout" */
    uint64_t id;                /* a hash of the text and the value */
    const char *text;           /* for messages: "sessionAffinity=ClientIP", "label tier" */
    const struct setting *port; /* the port that it is a field of, or NULL */
    struct setting *next;
};

/*
 * A flat list of an object's fields, ports, labels and annotations; {.arena = ...} is an empty one.
 * It is incomplete if the arena runs out of memory.
 */
struct settings {
    struct arena *arena;
    struct setting *first, *last;
    size_t count;
};

/*
 * Add an object's annotations and labels to `s`, except those of deploy tools. Here and below,
 * `root` is the whole object, or NULL.
 */
void settings_of_metadata(struct settings *s, const struct node *root);
/*
 * Add to `s` the spec fields of a Service except its ports and selector, or those of a
 * DestinationRule except its host.
 */
void settings_of_spec(struct settings *s, const struct node *root);
/*
 * Add a Service's ports and their fields to `s`. `pod_spec` gives the numbers of named targetPorts.
 * If it is NULL, no targetPort is listed.
 */
void settings_of_ports(struct settings *s, const struct node *root, const struct node *pod_spec);
/*
 * Add a route's metadata and spec fields to `s`, except gateways, hosts, paths, backend names and
 * weights. Only rules that call `service` or its primary count.
 */
void settings_of_route(struct settings *s, const struct node *root, const char *service);
void settings_add(struct settings *s, const struct setting *setting);

bool settings_have(const struct settings *s, const struct setting *setting);
/* List the settings of `had` that `has` lacks. A missing port is listed without its fields. */
struct settings settings_lost(const struct settings *had, const struct settings *has);
/*
 * Join the first 20 distinct texts of the settings with commas, in the list's arena, and add "and
 * more" for the rest. Returns "" for an empty list.
 */
const char *settings_text(const struct settings *s);

#endif
