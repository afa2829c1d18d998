/*
 * `init` sees one render of a chart, and cannot know which of the chart's values made it. So it
 * names what the user must still take from the values.
 */
#include "tools/init/generate/fixed_values.h"

#include "adapters/base/words.h"

static void add_present(const struct node *map, const char *keys, struct strbuf *out)
{
    for (size_t i = 0; i < node_member_count(map); i++) {
        const struct member *m = &map->u.map.members[i];

        if (part_is_listed(m->key, m->key_len, keys))
            strbuf_addf(out, "%s, ", m->key);
    }
}

/*
 * List the keys of spec.service that may differ between environments. The ports and the name are
 * left out, because the ports belong to the application, and the name follows the release.
 */
static void add_route(const struct node *service, struct strbuf *out)
{
    for (size_t i = 0; i < node_member_count(service); i++) {
        const struct member *m = &service->u.map.members[i];

        if (!part_is_listed(m->key, m->key_len,
                            "name port targetPort portName appProtocol portDiscovery"))
            strbuf_addf(out, "%s, ", m->key);
    }
}

void app_list_fixed_values(const struct app *app, const char *before, struct strbuf *out)
{
    struct strbuf text = STRBUF_INIT;
    struct objects written;

    if (app->tool != TOOL_HELM && !app->deployment->template_file)
        return;
    app_write(app, &text);
    written = objects_of_text(app->all->arena, strbuf_str(&text));
    strbuf_release(&text);
    if (written.count == 0)
        return;
    strbuf_addf(out, "%sWhere environments differ, set these from values: ", before);
    strbuf_adds(out, app_has_weights(app) ? "provider, " : "");
    add_route(node_get(written.items->spec, "service"), out);
    add_present(written.items->spec, "metricsServer ingressRef routeRef", out);
    add_present(node_get(written.items->spec, "analysis"), "webhooks", out);
    add_present(node_at(written.items->root, "metadata", "annotations", NULL),
                "coalmine.dev/route-filters", out);
    strbuf_adds(out, written.count > 1 ? "the MetricTemplates' address, " : "");
    strbuf_adds(out, app->judging.tried && app->judging.cluster ? "the cluster's label, " : "");
    strbuf_adds(out, app->judging.tried ? "the bounds, " : "");
    strbuf_adds(out, app->analysis.gather > 0 ? "max-wait, " : "");
    /* Another environment may lack the autoscaler, or be the only one that has one. */
    strbuf_addf(out, "autoscalerRef%s.\n", app->wishes->in_place ? "" : " or coalmine.dev/replicas");
}
