/* The objects of a cluster that an audit needs, in the form that files give them. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/args/process.h"
#include "adapters/audit/audit.h"

struct reading {
    struct manifests *out;
    struct kube_client *client;
    const struct resource *resource;
    size_t room;
};

static bool grow(struct reading *r)
{
    struct manifests *m = r->out;
    size_t room = r->room ? 2 * r->room : 64;
    struct document *items = arena_alloc(m->arena, room * sizeof *items);
    const char **places = arena_alloc(m->arena, room * sizeof *places);

    if (!items || !places)
        return false;
    for (size_t i = 0; i < room; i++)
        places[i] = "";
    if (m->count > 0)
        memcpy(items, m->items, m->count * sizeof *items);
    m->items = items;
    m->places = places;
    r->room = room;
    return true;
}

static bool on_item(void *ctx, cJSON *item)
{
    struct reading *r = ctx;
    struct manifests *m = r->out;
    cJSON *metadata = json_get(item, "metadata");
    const char *file = arena_printf(m->arena, "%s/%s/%s", json_str_or(metadata, "namespace", "-"),
                                    r->resource->plural, json_str_or(metadata, "name", "-"));
    struct node *root;

    json_remove(metadata, "managedFields");
    json_remove(item, "status");
    root = node_from_json(m->arena, m->arena, item);
    json_free(item);
    if (!file || !root || (m->count == r->room && !grow(r)))
        return false;
    m->items[m->count++] = (struct document){.file = file, .source = "", .root = root};
    return true;
}

/* What is missing or forbidden is left out: the Canaries that need it will say so. */
static void get(struct reading *r, const struct resource *resource, const char *kind,
                const char *ns, const char *name)
{
    struct kube_error error;
    cJSON *object = NULL;

    r->resource = resource;
    if (name && !manifests_find(r->out, kind, ns, name) &&
        kube_get(r->client, resource, ns, name, &object, &error) == 0)
        on_item(r, object);
}

static void get_references(struct reading *r, const struct document *canary, bool secrets)
{
    const struct node *metrics = node_at(canary->root, "spec", "analysis", "metrics", NULL);

    for (size_t i = 0; metrics && metrics->kind == NODE_LIST && i < metrics->u.list.count; i++) {
        const struct node *ref = node_get(metrics->u.list.items[i], "templateRef");
        const char *name = node_str(node_get(ref, "name")),
                   *ns = node_str(node_get(ref, "namespace"));
        const struct document *template;
        const struct node *provider;

        ns = ns && *ns ? ns : document_namespace(canary);
        get(r, &RESOURCE_METRIC_TEMPLATE, "MetricTemplate", ns, name);
        template = name ? manifests_find(r->out, "MetricTemplate", ns, name) : NULL;
        provider = template ? node_at(template->root, "spec", "provider", NULL) : NULL;
        if (secrets && node_is(node_get(provider, "type"), "prometheus"))
            get(r, &RESOURCE_SECRET, "Secret", ns,
                node_str(node_at(provider, "secretRef", "name", NULL)));
    }
}

static int read_objects(struct reading *r, const struct args *args)
{
    struct kube_error error;
    size_t canaries;

    r->resource = &RESOURCE_CANARY;
    if (kube_list(r->client, r->resource, args_get(args, "namespace", NULL),
                  &(struct kube_list_options){0}, on_item, r, NULL, &error) != 0) {
        fprintf(stderr, "coalmine audit: canaries: %s\n", error.message);
        return EXIT_WORLD;
    }
    canaries = r->out->count;
    for (size_t i = 0; i < canaries; i++) {
        struct document canary = r->out->items[i]; /* the list may move */

        get_references(r, &canary, args_has(args, "prometheus"));
    }
    return arena_failed(r->out->arena) ? whatif_failed("audit", -ENOMEM) : 0;
}

int audit_read_cluster(struct manifests *ret, const struct args *args)
{
    struct http_options proxies = proxies_of_environment();
    struct http_client *http = http_client_curl_new_with(&proxies);
    struct reading r = {.out = ret};
    struct kube_config *config = NULL;
    int rc = EXIT_WORLD;

    *ret = (struct manifests){.arena = arena_new(0),
                              .provider = args_get(args, "mesh-provider", NULL)};
    if (ret->arena && http)
        config = config_of_environment(args, ret->arena, &proxies);
    if (config)
        r.client = kube_client_new(config, http, clock_real(), NULL);
    if (r.client)
        rc = read_objects(&r, args);
    kube_client_free(r.client);
    kube_config_free(config);
    if (http)
        http_client_curl_free(http);
    return rc;
}
