#include "adapters/manifest/templates.h"

#include <string.h>

#include "adapters/manifest/reader.h"
#include "adapters/metrics/providers/types.h"

static void read_secret_ref(struct reader *r, const struct node *map, const struct place *at,
                            const char **ret_name)
{
    static const char *const names[] = {"name", NULL};

    if (!map || map->kind == NODE_NULL || !reader_object(r, map, at, names))
        return;
    if (!reader_string(r, node_get(map, "name"), PLACE(at, "name"), ret_name))
        reader_missing(r, map, at, "name");
}

static void read_headers(struct reader *r, const struct node *map, const struct place *at,
                         struct metric_template *t)
{
    struct pair *pairs;
    size_t total = 0;

    if (!map || map->kind == NODE_NULL || !reader_expect(r, map, at, NODE_MAP))
        return;
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct node *values = map->u.map.members[i].value;
        struct place here = {at, map->u.map.members[i].key, 0};
        if (reader_expect(r, values, &here, NODE_LIST))
            total += values->u.list.count;
    }
    t->headers = pairs = arena_alloc(r->arena, (total + 1) * sizeof *pairs);
    for (size_t i = 0; pairs && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];
        struct place here = {at, m->key, 0};
        for (size_t k = 0; m->value->kind == NODE_LIST && k < m->value->u.list.count; k++) {
            const struct node *v = m->value->u.list.items[k];
            struct place item = {&here, NULL, (uint32_t)k};
            if (!reader_expect(r, v, &item, NODE_STRING))
                continue;
            pairs[t->header_count].name = m->key;
            pairs[t->header_count++].value = v->text;
        }
    }
}

static void read_metric_provider(struct reader *r, const struct node *map, const struct place *at,
                                 struct metric_template *t)
{
    static const char *const names[] = {
        "address", "headers", "insecureSkipVerify", "region", "secretRef", "type", NULL};
    const struct node *type = node_get(map, "type");

    if (!reader_object(r, map, at, names))
        return;
    if (!reader_string(r, type, PLACE(at, "type"), &t->provider_type))
        reader_missing(r, map, at, "type");
    if (*t->provider_type && !metric_type_find(t->provider_type)->name)
        reader_unknown_word(r, type, PLACE(at, "type"), "metric provider", metric_type_names());
    reader_string(r, node_get(map, "address"), PLACE(at, "address"), &t->address);
    reader_string(r, node_get(map, "region"), PLACE(at, "region"), &t->region);
    reader_bool(r, node_get(map, "insecureSkipVerify"), PLACE(at, "insecureSkipVerify"),
                &t->insecure_skip_verify);
    read_secret_ref(r, node_get(map, "secretRef"), PLACE(at, "secretRef"), &t->secret_name);
    read_headers(r, node_get(map, "headers"), PLACE(at, "headers"), t);
}

static const char *const object_names[] = {"apiVersion", "kind", "metadata", "spec",
                                           "status",     "sops", NULL};

/* The spec of a document, or NULL with the error added. */
static const struct node *spec_of(struct reader *r, const struct document *doc,
                                  const struct place *at, const char *const *names)
{
    const struct node *spec = node_get(doc->root, "spec");

    if (!reader_object(r, doc->root, NULL, object_names))
        return NULL;
    if (!*document_name(doc))
        reader_missing(r, doc->root, NULL, "metadata.name");
    if (!spec || spec->kind == NODE_NULL) {
        reader_missing(r, doc->root, NULL, "spec");
        return NULL;
    }
    return reader_object(r, spec, at, names) ? spec : NULL;
}

int metric_template_decode(struct arena *arena, struct diags *diags, const struct document *doc,
                           struct metric_template *ret_template)
{
    static const char *const names[] = {"provider", "query", NULL};
    static const struct place at = {NULL, "spec", 0};
    struct metric_template *t = ret_template;
    const struct node *spec, *provider;
    struct reader r;

    memset(t, 0, sizeof *t);
    reader_init(&r, arena, diags, doc, false);
    t->name = document_name(doc);
    t->ns = document_namespace(doc);
    t->provider_type = t->query = "";
    spec = spec_of(&r, doc, &at, names);
    if (!spec)
        return reader_result(&r);
    provider = node_get(spec, "provider");
    if (provider && provider->kind != NODE_NULL)
        read_metric_provider(&r, provider, PLACE(&at, "provider"), t);
    else
        reader_missing(&r, spec, &at, "provider");
    t->query_node = node_get(spec, "query");
    if (!reader_string(&r, t->query_node, PLACE(&at, "query"), &t->query))
        reader_missing(&r, spec, &at, "query");
    return reader_result(&r);
}

int alert_provider_decode(struct arena *arena, struct diags *diags, const struct document *doc,
                          struct alert_provider *ret_provider)
{
    static const char *const names[] = {"address", "channel",  "proxy", "secretRef",
                                        "type",    "username", NULL};
    static const struct place at = {NULL, "spec", 0};
    struct alert_provider *p = ret_provider;
    const struct node *spec;
    struct reader r;

    memset(p, 0, sizeof *p);
    reader_init(&r, arena, diags, doc, false);
    p->name = document_name(doc);
    p->ns = document_namespace(doc);
    p->type = "";
    spec = spec_of(&r, doc, &at, names);
    if (!spec)
        return reader_result(&r);
    if (!reader_string(&r, node_get(spec, "type"), PLACE(&at, "type"), &p->type))
        reader_missing(&r, spec, &at, "type");
    reader_string(&r, node_get(spec, "channel"), PLACE(&at, "channel"), &p->channel);
    reader_string(&r, node_get(spec, "username"), PLACE(&at, "username"), &p->username);
    reader_string(&r, node_get(spec, "address"), PLACE(&at, "address"), &p->address);
    reader_string(&r, node_get(spec, "proxy"), PLACE(&at, "proxy"), &p->proxy);
    read_secret_ref(&r, node_get(spec, "secretRef"), PLACE(&at, "secretRef"), &p->secret_name);
    return reader_result(&r);
}
