#include "tools/init/objects/objects.h"

#include <errno.h>

#include "adapters/yaml/node.h"

const char *text_of(const struct node *map, const char *key)
{
    return node_scalar(node_get(map, key));
}

bool text_is(const char *text, const char *wanted)
{
    return text && wanted && strcmp(text, wanted) == 0;
}

bool text_starts(const char *text, const char *prefix)
{
    return text && strncmp(text, prefix, strlen(prefix)) == 0;
}

/* A cursor in the output of `helm template`, with the file of the last `# Source:` comment. */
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

bool objects_add_file(struct objects *all, const struct documents *docs, struct file_home home)
{
    struct object like = {.place = arena_strdup(all->arena, home.place),
                          .ns = home.ns ? arena_strdup(all->arena, home.ns) : NULL};
    struct helm_source source = {.at = docs->count > 0 ? docs->items[0].source : "", .line = 1};

    for (size_t i = 0; i < docs->count; i++) {
        like.template_file = template_above(&source, all->arena, docs->items[i].root->line);
        if (!objects_add_document(all, &docs->items[i], like))
            return false;
    }
    return true;
}

int objects_read(struct objects *all, struct diags *diags, const char *file, struct file_home home,
                 const char *text, size_t len)
{
    struct documents docs = {0};
    int rc;

    file = arena_strdup(all->arena, file);
    text = arena_strndup(all->arena, text, len);
    if (arena_failed(all->arena))
        return -ENOMEM;
    rc = node_parse_all(all->arena, diags, file, text, len, NULL, &docs);
    return rc != 0 || objects_add_file(all, &docs, home) ? rc : -ENOMEM;
}

struct objects objects_of_text(struct arena *arena, const char *text)
{
    struct objects all = {.arena = arena};
    struct diags ignored;

    diags_init(&ignored, arena);
    (void)objects_read(&all, &ignored, "-", (struct file_home){.place = ""}, text, strlen(text));
    diags_release(&ignored);
    return all;
}

const struct object *object_after(const struct objects *all, const struct object *from,
                                  const struct object *o)
{
    for (size_t i = o ? (size_t)(o - all->items) + 1 : 0; i < all->count; i++)
        if (*all->items[i].name && !objects_hide(all, from, &all->items[i]))
            return &all->items[i];
    return NULL;
}

bool object_is(const struct object *o, const char *group, const char *kind)
{
    return text_is(o->kind, kind) && object_in_group(o, group);
}

bool object_is_generated(const struct object *o)
{
    const struct node *owners = node_at(o->root, "metadata", "ownerReferences", NULL);

    for (size_t i = 0; i < node_length(owners); i++)
        if (text_is(text_of(node_item(owners, i), "kind"), "Canary"))
            return true;
    return false;
}

bool is_outer_service(const struct object *service)
{
    const char *type = service ? text_of(service->spec, "type") : NULL;

    return text_is(type, "LoadBalancer") || text_is(type, "NodePort");
}

const struct node *pod_labels(const struct object *workload)
{
    const struct node *job = node_at(workload->spec, "jobTemplate", "spec", NULL);

    return node_at(job ? job : workload->spec, "template", "metadata", "labels", NULL);
}

const char *renamed_label(const struct object *deployment)
{
    return version_label_of(node_at(deployment->spec, "selector", "matchLabels", NULL));
}
