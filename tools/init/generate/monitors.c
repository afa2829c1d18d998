/*
 * Keep the new pods scraped. Monitors select Services by their labels, and the operator gives the
 * Services that it creates only those labels that the Canary names.
 */
#include "tools/init/generate/monitors.h"

#include "adapters/manifest/monitor.h"

#define SCRAPE "prometheus.io/scrape"

static bool asks_for_label(const struct object *monitor, const char *key)
{
    const struct label_selector selector = label_selector_of(node_get(monitor->spec, "selector"));

    for (size_t i = 0; i < label_term_count(selector); i++)
        if (text_is(label_term_at(selector, i).key, key))
            return true;
    return false;
}

/*
 * Does the monitor scrape another Service of the pods, such as NAME-metrics? That Service keeps
 * leading to the new version.
 */
static bool scrapes_another_service(const struct app *app, const struct object *monitor)
{
    for (const struct object *o = NULL; (o = app_next(app, o));)
        if (object_is(o, "", "Service") && !text_is(o->name, app->service_name) &&
            namespaces_fit(o->ns, app->ns) && !object_is_generated(o) &&
            service_selects(node_get(o->spec, "selector"), pod_labels(app->deployment)) &&
            monitor_scrapes_service(monitor->spec, o->root))
            return true;
    return false;
}

/*
 * Add the Service's labels that the monitor selects by to `labels`. Skip the label that tells the
 * versions apart, because the operator sets it whatever the Canary says.
 */
static void add_selected(const struct app *app, const struct object *monitor, cJSON *labels)
{
    const struct node *own = node_at(app->service->root, "metadata", "labels", NULL);

    for (size_t i = 0; own && own->kind == NODE_MAP && i < own->u.map.count; i++) {
        const char *key = own->u.map.members[i].key;

        if (text_of(own, key) && !text_is(key, renamed_label(app->deployment)) &&
            asks_for_label(monitor, key))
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
        if (is_service_monitor(o->kind) && monitor_looks_at(o->spec, o->ns, app->ns) &&
            monitor_scrapes_service(o->spec, app->service->root) &&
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
