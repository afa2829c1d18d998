#include "adapters/manifest/document.h"

#include "adapters/base/resource.h"
#include "adapters/manifest/defaults.h"

#define API_VERSION "flagger.app/v1beta1"

const char *document_kind(const struct document *doc)
{
    const char *kind = node_str(node_get(doc->root, "kind"));

    return kind ? kind : "";
}

const char *document_api_version(const struct document *doc)
{
    const char *version = node_str(node_get(doc->root, "apiVersion"));

    return version ? version : "";
}

bool document_is(const struct document *doc, const char *kind)
{
    return strcmp(document_kind(doc), kind) == 0 &&
           strcmp(document_api_version(doc), API_VERSION) == 0;
}

const char *document_name(const struct document *doc)
{
    const char *name = node_str(node_at(doc->root, "metadata", "name", NULL));

    return name ? name : "";
}

const char *document_namespace(const struct document *doc)
{
    return canary_namespace(node_str(node_at(doc->root, "metadata", "namespace", NULL)));
}

static bool is_joined(const char *text, const char *first, char between, const char *second)
{
    const size_t len = strlen(first);

    return strncmp(text, first, len) == 0 && text[len] == between &&
           strcmp(text + len + 1, second) == 0;
}

bool document_is_named(const struct document *doc, const char *typed)
{
    const char *name = document_name(doc), *ns = document_namespace(doc);

    return strcmp(typed, name) == 0 || is_joined(typed, ns, '/', name) ||
           is_joined(typed, name, '.', ns);
}

static const struct document *from_json(struct arena *arena, struct arena *texts, const char *file,
                                        const cJSON *object)
{
    struct document *doc = arena_alloc(arena, sizeof *doc);

    if (!doc)
        return NULL;
    doc->file = file;
    doc->source = "";
    doc->root = node_from_json(arena, texts, object);
    return doc->root ? doc : NULL;
}

const struct document *document_of_json(struct arena *arena, const char *file, const cJSON *object)
{
    return from_json(arena, arena, file, object);
}

const struct document *document_to_read(struct arena *arena, struct arena *texts,
                                        const cJSON *object)
{
    return from_json(arena, texts, "", object);
}
