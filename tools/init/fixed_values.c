/*
 * `init` sees one render of a chart, and cannot know which of the chart's values made it. So it
 * names what the user must still take from the values.
 */
#include "tools/init/fixed_values.h"

#include <string.h>

#include "adapters/yaml/node.h"

static void add_row(struct strbuf *out, const char *parent, const char *key)
{
    enum { WIDTH = 25 };
    const size_t len = strlen(parent) + strlen(key);

    strbuf_addf(out, "    %s%s%*s  ", parent, key, len < WIDTH ? (int)(WIDTH - len) : 0, "");
}

/* A name that Helm writes already follows the release. */
static void add_value(struct strbuf *out, const char *parent, const struct node *map,
                      const char *key)
{
    const struct node *value = node_get(map, key);
    cJSON *json;

    if (value == NULL || text_starts(node_str(value), "{{"))
        return;
    json = node_to_json(value);
    add_row(out, parent, key);
    json_add_to(out, json);
    strbuf_addc(out, '\n');
    json_free(json);
}

/* Another environment may lack the object, or be the only one that has it. */
static void add_reference(struct strbuf *out, const char *key, const struct object *o)
{
    add_row(out, "spec.", key);
    if (o)
        strbuf_addf(out, "%s %s\n", o->kind, o->name);
    else
        strbuf_adds(out, "none, because this render has none\n");
}

/* The name and the protocol of a port belong to the application. */
static bool is_same_everywhere(const struct member *m)
{
    return text_is(m->key, "portName") || text_is(m->key, "appProtocol") ||
           text_is(m->key, "portDiscovery") ||
           (text_is(m->key, "targetPort") && node_str(m->value));
}

static void add_spec(const struct app *app, const struct node *spec, struct strbuf *out)
{
    const struct node *service = node_get(spec, "service"), *hook;

    if (!app->wishes->in_place)
        add_value(out, "spec.", spec, "provider");
    add_value(out, "spec.", spec, "metricsServer");
    add_reference(out, "autoscalerRef", app->autoscaler);
    if (node_get(spec, "ingressRef"))
        add_reference(out, "ingressRef", app->route.object);
    if (node_get(spec, "routeRef"))
        add_reference(out, "routeRef", app->route.object);
    for (size_t i = 0; i < node_member_count(service); i++)
        if (!is_same_everywhere(&service->u.map.members[i]))
            add_value(out, "spec.service.", service, service->u.map.members[i].key);
    for (size_t i = 0; (hook = node_item(node_at(spec, "analysis", "webhooks", NULL), i)); i++)
        add_value(out, "a webhook's ", hook, "url");
}

static void add_metadata(const struct node *metadata, struct strbuf *out)
{
    static const char *const annotations[] = {"coalmine.dev/replicas", "coalmine.dev/weight-by",
                                              "coalmine.dev/route-filters"};

    add_value(out, "metadata.", metadata, "name");
    add_value(out, "metadata.", metadata, "namespace");
    for (size_t i = 0; i < sizeof annotations / sizeof *annotations; i++)
        add_value(out, "", node_get(metadata, "annotations"), annotations[i]);
}

static void add_measured(const struct judging *j, struct strbuf *out)
{
    if (j->tried) {
        add_row(out, "spec.", "analysis");
        strbuf_adds(out, "the bounds and intervals fit this environment's traffic\n");
    }
    if (j->tried && j->cluster) {
        add_row(out, "", "the cluster's label");
        strbuf_addf(out, "%s\n", j->cluster);
    }
}

void app_list_fixed_values(const struct app *app, const struct strbuf *canary, struct strbuf *out)
{
    struct arena *arena = app->all->arena;
    struct documents documents = {NULL, 0};
    struct diags ignored;

    if (app->former || (app->tool != TOOL_HELM && !app->deployment->template_file))
        return;
    diags_init(&ignored, arena);
    node_parse_all(arena, &ignored, "canary", strbuf_str(canary), canary->len, NULL, &documents);
    diags_release(&ignored);
    if (documents.count == 0)
        return;
    strbuf_adds(out, "The Canary has these values of one environment. Take those that differ "
                     "elsewhere from the chart's values:\n");
    add_metadata(node_get(documents.items[0].root, "metadata"), out);
    add_spec(app, node_get(documents.items[0].root, "spec"), out);
    if (documents.count > 1) /* all MetricTemplates have the same */
        add_value(out, "a MetricTemplate's ",
                  node_at(documents.items[1].root, "spec", "provider", NULL), "address");
    add_measured(&app->judging, out);
    if (app->wishes->in_place || app->tool != TOOL_HELM) /* else a step says it */
        strbuf_adds(out, "Then run `coalmine check` on each environment's render.\n");
}
