#include "tools/init/objects.h"

#include <errno.h>

#include "adapters/base/resource.h"
#include "adapters/yaml/node.h"

const char *text_of(const struct node *map, const char *key)
{
    const struct node *n = node_get(map, key);

    return n && n->kind != NODE_NULL && n->kind != NODE_LIST && n->kind != NODE_MAP ? n->text
                                                                                    : NULL;
}

bool text_is(const char *text, const char *wanted)
{
    return text && wanted && strcmp(text, wanted) == 0;
}

bool text_starts(const char *text, const char *prefix)
{
    return text && strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Reads a text downward, and knows the comment that `helm template` has put above this line. */
struct helm_source {
    const char *at, *file;
    uint32_t line;
};

static const char *template_above(struct helm_source *s, struct arena *arena, uint32_t line)
{
    static const char mark[] = "# Source: ";

    for (; *s->at && s->line < line; s->line++) {
        if (text_starts(s->at, "---"))
            s->file = NULL;
        if (text_starts(s->at, mark))
            s->file =
                arena_strndup(arena, s->at + strlen(mark), strcspn(s->at, "\r\n") - strlen(mark));
        s->at += strcspn(s->at, "\n");
        s->at += *s->at == '\n';
    }
    return s->file && strstr(s->file, "/templates/") ? s->file : NULL;
}

static int add_one(struct objects *all, const struct object *like, const struct node *root)
{
    const struct node *metadata = node_get(root, "metadata");
    struct object *o;

    if (!text_of(root, "apiVersion") || !text_of(root, "kind") || !text_of(metadata, "name"))
        return 0;
    o = arena_alloc(all->arena, sizeof *o);
    if (o == NULL)
        return -ENOMEM;
    *o = (struct object){.file = like->file,
                         .template_file = like->template_file,
                         .kind = text_of(root, "kind"),
                         .name = text_of(metadata, "name"),
                         .ns = like->ns ? like->ns : text_of(metadata, "namespace"),
                         .root = root,
                         .spec = node_get(root, "spec")};
    if (o->ns && !*o->ns)
        o->ns = NULL;
    *(all->last ? &all->last->next : &all->first) = o;
    all->last = o;
    return 0;
}

int objects_add(struct objects *all, struct diags *diags, const char *file, const char *ns,
                const char *text, size_t len)
{
    struct documents docs = {0};
    struct helm_source source = {.line = 1};
    int rc;

    file = arena_strdup(all->arena, file);
    text = arena_strndup(all->arena, text, len);
    ns = ns ? arena_strdup(all->arena, ns) : NULL;
    if (arena_failed(all->arena))
        return -ENOMEM;
    source.at = text;
    rc = node_parse_all(all->arena, diags, file, text, len, NULL, &docs);
    for (size_t i = 0; rc == 0 && i < docs.count; i++) {
        const struct node *root = docs.items[i].root, *items = node_get(root, "items");
        const struct object like = {.file = file,
                                    .template_file =
                                        template_above(&source, all->arena, root ? root->line : 0),
                                    .ns = ns};

        rc = add_one(all, &like, root);
        for (size_t k = 0; rc == 0 && k < node_length(items); k++)
            rc = add_one(all, &like, node_item(items, k));
    }
    return rc;
}

bool object_is(const struct object *o, const char *group, const char *kind)
{
    const char *version = text_of(o->root, "apiVersion");

    return text_is(o->kind, kind) &&
           (*group ? resource_in_group(version, group) : text_is(version, "v1"));
}

bool object_is_generated(const struct object *o)
{
    const struct node *owners = node_at(o->root, "metadata", "ownerReferences", NULL);

    for (size_t i = 0; i < node_length(owners); i++)
        if (text_is(text_of(node_item(owners, i), "kind"), "Canary"))
            return true;
    return false;
}

bool same_namespace(const char *a, const char *b)
{
    return !a || !b || text_is(a, b);
}

const struct object *objects_find(const struct objects *all, const char *group, const char *kind,
                                  const char *ns, const char *name)
{
    for (const struct object *o = all->first; o; o = o->next)
        if (text_is(o->name, name) && object_is(o, group, kind) && same_namespace(o->ns, ns))
            return o;
    return NULL;
}

const struct node *pod_labels(const struct object *workload)
{
    const struct node *job = node_at(workload->spec, "jobTemplate", "spec", NULL);

    return node_at(job ? job : workload->spec, "template", "metadata", "labels", NULL);
}

const char *renamed_label(const struct object *deployment)
{
    static const char *const keys[] = {"app", "name", "app.kubernetes.io/name"};

    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (text_of(node_at(deployment->spec, "selector", "matchLabels", NULL), keys[i]))
            return keys[i];
    return NULL;
}

bool selects(const struct node *selector, const struct node *labels)
{
    if (!selector || selector->kind != NODE_MAP)
        return false;
    for (size_t i = 0; i < selector->u.map.count; i++) {
        const char *key = selector->u.map.members[i].key;

        if (!text_is(text_of(labels, key), text_of(selector, key)))
            return false;
    }
    return selector->u.map.count > 0;
}
