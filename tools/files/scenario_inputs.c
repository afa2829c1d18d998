#include "tools/files/scenario_inputs.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/resource.h"
#include "tools/scenario/objects.h"

/* Only the part of the path below the folder that the user has named counts. */
static bool is_below_manifests(const struct args *args, const char *path)
{
    size_t named = 0;

    for (size_t i = 0; i < args->value_count; i++) {
        size_t len = strlen(args->values[i]);

        if (len > named && strncmp(path, args->values[i], len) == 0)
            named = len;
    }
    path += named;
    return strncmp(path, "manifests/", strlen("manifests/")) == 0 || strstr(path, "/manifests/");
}

/* A scenario with a misspelt key is still one. The values of a chart may have `canary` alone. */
static bool is_meant_as_scenario(const struct documents *docs)
{
    static const char *const marks[] = {"timeline", "expect", "swarm"};

    if (scenario_root(docs))
        return true;
    for (size_t i = 0; i < docs->count; i++) {
        const struct node *root = docs->items[i].root, *canary = node_get(root, "canary");

        if (node_get(root, "kind"))
            continue;
        if (node_str(canary) || node_get(canary, "from") || node_get(root, "manifests") ||
            (node_get(canary, "analysis") && !node_get(canary, "enabled")))
            return true;
        for (size_t k = 0; k < sizeof marks / sizeof *marks; k++)
            if (node_get(root, marks[k]))
                return true;
    }
    return false;
}

static bool has_other_document(const struct documents *docs)
{
    for (size_t i = 0; i < docs->count; i++)
        if (docs->items[i].root->kind != NODE_NULL && !node_get(docs->items[i].root, "kind"))
            return true;
    return false;
}

/* A misspelt kind must be told, and not be left out. */
static bool is_meant_as_canary(const struct document *doc)
{
    const char *kind = document_kind(doc);

    if (resource_in_group(document_api_version(doc), FLAGGER_GROUP))
        return strcmp(kind, "MetricTemplate") != 0 && strcmp(kind, "AlertProvider") != 0;
    return strcasecmp(kind, "Canary") == 0;
}

static enum input_kind kind_of_documents(struct arena *arena, struct diags *diags, const char *path,
                                         const struct documents *docs, bool named)
{
    struct documents objects = {NULL, 0};
    bool has_canary = false;

    if (is_meant_as_scenario(docs))
        return INPUT_SCENARIO;
    (void)scenario_objects(arena, diags, path, docs, &objects);
    for (size_t i = 0; i < objects.count; i++)
        has_canary = has_canary || is_meant_as_canary(&objects.items[i]);
    if (has_other_document(docs) && (named || has_canary))
        return INPUT_SCENARIO;
    if (has_canary)
        return INPUT_CANARIES;
    if (objects.count > 0)
        return INPUT_OBJECTS;
    return named ? INPUT_SCENARIO : INPUT_FOREIGN;
}

static bool begins_a_line(const char *text, const char *words)
{
    for (const char *at = strstr(text, words); at; at = strstr(at + 1, words))
        if (at == text || at[-1] == '\n')
            return true;
    return false;
}

static enum input_kind kind_of_file(struct arena *arena, const char *path, bool named)
{
    struct documents docs = {NULL, 0};
    enum input_kind kind = INPUT_FOREIGN;
    const char *text = NULL;
    struct diags diags;
    size_t len = 0;

    if (input_read(arena, path, &text, &len) != 0)
        return INPUT_SCENARIO;
    if (begins_a_line(text, "expect:") || begins_a_line(text, "timeline:"))
        return INPUT_SCENARIO; /* most are told by this, without being parsed */
    diags_init(&diags, arena);
    if (node_parse_all(arena, &diags, path, text, len, NULL, &docs) == 0)
        kind = kind_of_documents(arena, &diags, path, &docs, named);
    else if (begins_a_line(text, "canary:"))
        kind = INPUT_SCENARIO;
    else if (strstr(text, FLAGGER_GROUP))
        kind = INPUT_CANARIES;
    else if (named)
        kind = INPUT_SCENARIO;
    diags_release(&diags);
    return kind;
}

enum input_kind input_kind_of(const struct args *args, const char *path)
{
    struct arena *arena = arena_new(0);
    const bool named = input_is_named(args, path);
    enum input_kind kind = arena ? kind_of_file(arena, path, named) : INPUT_SCENARIO;

    arena_free(arena);
    if (kind == INPUT_SCENARIO && !named && is_below_manifests(args, path))
        return INPUT_FOREIGN;
    return kind;
}

enum input_kind input_kind_below(const char *word, const char *path)
{
    return input_kind_of(&(struct args){.values = &word, .value_count = 1}, path);
}
