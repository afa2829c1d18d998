/*
 * Keep the new pods scraped. Monitors select Services by their labels, and the operator gives the
 * Services that it creates only those labels that the Canary names.
 */
#include "tools/init/monitors.h"

#include "adapters/yaml/node.h"

#define SCRAPE "prometheus.io/scrape"

static bool has_text(const struct node *list, const char *key, const char *text)
{
    for (size_t i = 0; i < node_length(list); i++)
        if (text_is(key ? text_of(node_item(list, i), key) : node_item(list, i)->text, text))
            return true;
    return false;
}

static bool meets(const struct node *expression, const struct node *labels)
{
    const char *key = text_of(expression, "key"), *operation = text_of(expression, "operator");
    const struct node *values = node_get(expression, "values");
    const char *value = key ? text_of(labels, key) : NULL;
    const bool has = value && (node_length(values) == 0 || has_text(values, NULL, value));

    return has != (text_is(operation, "NotIn") || text_is(operation, "DoesNotExist"));
}

static bool monitor_selects(const struct object *monitor, const struct node *labels)
{
    const struct node *equal = node_at(monitor->spec, "selector", "matchLabels", NULL);
    const struct node *expressions = node_at(monitor->spec, "selector", "matchExpressions", NULL);

    for (size_t i = 0; i < node_length(expressions); i++)
        if (!meets(node_item(expressions, i), labels))
            return false;
    return !equal || equal->kind != NODE_MAP || equal->u.map.count == 0 || selects(equal, labels);
}

static const struct node *labels_of(const struct object *o)
{
    return node_at(o->root, "metadata", "labels", NULL);
}

static bool scrapes_service(const struct object *monitor, const struct object *service)
{
    const struct node *endpoints = node_get(monitor->spec, "endpoints");
    bool has_port = node_length(endpoints) == 0;

    for (size_t i = 0; i < node_length(endpoints); i++) {
        const char *port = text_of(node_item(endpoints, i), "port");

        has_port = has_port || !port || has_text(node_get(service->spec, "ports"), "name", port);
    }
    return has_port && monitor_selects(monitor, labels_of(service));
}

static bool is_monitor_of(const struct object *o, const char *ns)
{
    const struct node *spaces = node_get(o->spec, "namespaceSelector");
    const struct node *names = node_get(spaces, "matchNames");

    if (!text_is(o->kind, "ServiceMonitor") && !text_is(o->kind, "VMServiceScrape"))
        return false;
    if (text_is(text_of(spaces, "any"), "true"))
        return true;
    return node_length(names) > 0 && ns ? has_text(names, NULL, ns) : namespaces_fit(o->ns, ns);
}

/* Another Service of the pods, such as NAME-metrics, keeps leading to the new version. */
static bool scrapes_another_service(const struct app *app, const struct object *monitor)
{
    for (const struct object *o = NULL; (o = app_next(app, o));)
        if (object_is(o, "", "Service") && !text_is(o->name, app->service_name) &&
            namespaces_fit(o->ns, app->ns) && !object_is_generated(o) &&
            selects(node_get(o->spec, "selector"), pod_labels(app->deployment)) &&
            scrapes_service(monitor, o))
            return true;
    return false;
}

/* The operator sets the label that tells the versions apart, whatever the Canary says. */
static void add_selected(const struct app *app, const struct object *monitor, cJSON *labels)
{
    const struct node *own = labels_of(app->service);
    const struct node *selector = node_get(monitor->spec, "selector");

    for (size_t i = 0; own && own->kind == NODE_MAP && i < own->u.map.count; i++) {
        const char *key = own->u.map.members[i].key;

        if (text_of(own, key) && !text_is(key, renamed_label(app->deployment)) &&
            (node_at(selector, "matchLabels", key, NULL) ||
             has_text(node_get(selector, "matchExpressions"), "key", key)))
            json_set_str(labels, key, text_of(own, key));
    }
}

static void add_scrape_annotations(const struct app *app, cJSON *annotations)
{
    const struct node *own = node_at(app->service->root, "metadata", "annotations", NULL);

    for (size_t i = 0; text_is(text_of(own, SCRAPE), "true") && i < own->u.map.count; i++) {
        const char *key = own->u.map.members[i].key;

        if (text_starts(key, "prometheus.io/") && text_of(own, key))
            json_set_str(annotations, key, text_of(own, key));
    }
}

static void set_unless_empty(cJSON *parent, const char *key, cJSON *value)
{
    if (cJSON_GetArraySize(value) > 0)
        json_set(parent, key, value);
    else
        json_free(value);
}

static cJSON *marks_of(const struct app *app, bool of_canary)
{
    cJSON *marks = cJSON_CreateObject(), *labels = cJSON_CreateObject();
    cJSON *annotations = cJSON_CreateObject();

    for (const struct object *o = NULL; (o = app_next(app, o));)
        if (is_monitor_of(o, app->ns) && scrapes_service(o, app->service) &&
            !(of_canary && scrapes_another_service(app, o)))
            add_selected(app, o, labels);
    add_scrape_annotations(app, annotations);
    set_unless_empty(marks, "labels", labels);
    set_unless_empty(marks, "annotations", annotations);
    return marks;
}

cJSON *monitors_service_marks(const struct app *app)
{
    cJSON *service = cJSON_CreateObject();

    if (!app->service || app->wishes->in_place)
        return service;
    set_unless_empty(service, "apex", marks_of(app, false));
    if (!app->by_pods) /* there, Service NAME leads to the new pods too */
        set_unless_empty(service, "canary", marks_of(app, true));
    return service;
}
