/*
 * The objects that a scenario holds or names. Paths mean what they mean on a command line. Of a
 * path's objects, which may be thousands, the scenario takes only those that it needs.
 */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/words.h"
#include "tools/paths/folders.h"
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/objects.h"

struct taken_object {
    struct input_id file;
    uint32_t line, col;
    size_t index; /* among the loader's objects */
};

static bool add_object(struct loader *l, const struct document *doc, const struct file_home *home,
                       const char *ns)
{
    struct document *slot = grow_add(l->arena, &l->objects, sizeof *slot);

    if (slot == NULL)
        return false;
    manifest_settle(l->arena, doc->root, home, ns);
    l->filed.arena = l->arena;
    *slot = *doc;
    if (manifest_add_at(&l->filed, doc, home))
        return true;
    l->objects.count--;
    return false;
}

static void add_own_item(void *loader, const struct document *doc)
{
    struct loader *l = loader;

    (void)add_object(l, doc, &(struct file_home){.place = ""}, l->options->ns);
}

void add_own_object(struct loader *l, const struct document *doc)
{
    document_each_object(*doc, add_own_item, l);
}

/* ---- paths ---- */

/*
 * Check whether a path is an absolute folder or glob. A slip such as `canary: /` must not search
 * the whole machine.
 */
static bool is_absolute_search(const char *path)
{
    struct stat st;

    if (path[0] != '/')
        return false;
    return stat(path, &st) == 0 ? S_ISDIR(st.st_mode) : strpbrk(path, "*?") != NULL;
}

static const char *path_hint(const char *written, const struct named_path *read)
{
    const bool is_missed = read && read->id_count == 0 && access(read->word, F_OK) != 0;

    return is_missed && written[0] != '/' ? "paths are relative to the scenario's folder" : NULL;
}

/* Check whether `written` may name the object, as NAME, NAMESPACE/NAME or NAME.NAMESPACE. */
static bool may_be_named(const struct object *o, const char *written)
{
    const char *slash = strchr(written, '/'), *name = slash ? slash + 1 : written;

    return starts_with(name, o->name) && strchr(".", name[strlen(o->name)]);
}

static bool gives_new_canary(const struct loader *l, const char *name)
{
    const struct named_source *sources = l->sources.items;
    const struct named_path *given = l->given.path;
    struct object_walk w = objects_walk(&given->objects, (struct object_query){.kind = "Canary"});

    for (const struct object *o; (o = objects_next(&w)) != NULL;) {
        bool fits = !name || may_be_named(o, name);

        for (size_t i = 0; fits && !name && i < l->sources.count; i++)
            fits = !named_path_has_file(sources[i].path, given->ids[o->file_number]);
        if (fits)
            return true;
    }
    return false;
}

/*
 * Read the path "-", which means the command's manifests. Standard input is read only if the
 * command names it or the manifests lack the Canary, because a CI job may leave it open.
 */
static struct named_path *read_dash(struct loader *l, const char *ns, const char *name)
{
    l->given = (struct named_source){named_paths_read_given(l->paths, GIVEN_MANIFESTS), ns};
    if (l->given.path && (named_paths_is_given(l->paths, "-") ||
                          (input_is_piped("-") && !gives_new_canary(l, name))))
        return named_paths_read(l->paths, "-");
    return l->given.path;
}

const struct named_source *add_source(struct loader *l, const struct node *path, const char *ns,
                                      const char *name)
{
    struct named_source *source = l->sources.items;
    struct named_path *read = NULL;
    const char *word;
    bool is_new = true;

    if (!field_text(&l->r, path, &word))
        return NULL;
    if (is_absolute_search(word)) {
        field_error(&l->r, path, "write it as seen from the scenario, such as ../deploy",
                    "%s: the path of a folder or a glob must be relative", word);
        return NULL;
    }
    if (word[0] != '/' && strcmp(word, "-") != 0)
        word = path_shorten(l->arena, path_join(l->arena, l->folder, word));
    if (!l->paths)
        l->paths = l->options->paths ? l->options->paths : named_paths_new(l->arena);
    if (l->paths)
        read = strcmp(word, "-") == 0 ? read_dash(l, ns, name) : named_paths_read(l->paths, word);
    if (!read || read->problem)
        field_error(&l->r, path, path_hint(path->text, read), "%s",
                    read ? read->problem : "out of memory");
    if (!read)
        return NULL;
    for (size_t i = 0; i < l->sources.count; i++)
        is_new = is_new && source[i].path != read;
    for (size_t i = 0; is_new && i < read->diags.count; i++)
        diags_add(l->diags, &read->diags.items[i]);
    source = grow_add(l->arena, &l->sources, sizeof *source);
    if (source)
        *source = (struct named_source){read, ns};
    return source;
}

bool came_earlier(const struct loader *l, const struct named_source *source, const struct object *o)
{
    for (const struct named_source *s = l->sources.items; s < source; s++)
        if (s->path == source->path ||
            named_path_has_file(s->path, source->path->ids[o->file_number]))
            return true;
    return false;
}

/* ---- their objects ---- */

static struct node *copy_map(struct arena *arena, const struct node *map)
{
    struct node *copy = arena_alloc(arena, sizeof *copy);
    struct member *members = arena_alloc(arena, (map->u.map.count + 1) * sizeof *members);

    if (!copy || !members)
        return NULL;
    for (size_t i = 0; i < map->u.map.count; i++)
        members[i] = map->u.map.members[i];
    *copy = *map;
    copy->u.map.members = members;
    return copy;
}

/*
 * Make a shallow copy of an object and its metadata. Scenarios share the tree, and each may put it
 * into another namespace.
 */
static struct node *with_own_metadata(struct arena *arena, const struct node *root)
{
    struct node *copy = copy_map(arena, root);

    for (size_t i = 0; copy && i < copy->u.map.count; i++) {
        struct member *m = &copy->u.map.members[i];

        if (strcmp(m->key, "metadata") == 0 && m->value->kind == NODE_MAP)
            m->value = copy_map(arena, m->value);
    }
    return arena_failed(arena) ? NULL : copy;
}

size_t take_object(struct loader *l, const struct named_source *source, const struct object *o)
{
    const struct input_id file = source->path->ids[o->file_number];
    const struct file_home home = {.place = o->place, .ns = o->ns ? NULL : ""};
    struct document doc = *(const struct document *)o->summary;
    struct taken_object *taken = l->taken.items;

    for (size_t i = 0; i < l->taken.count; i++)
        if (input_id_equal(taken[i].file, file) && taken[i].line == o->root->line &&
            taken[i].col == o->root->col)
            return taken[i].index;
    doc.root = with_own_metadata(l->arena, o->root);
    taken = grow_add(l->arena, &l->taken, sizeof *taken);
    if (!doc.root || !taken || !add_object(l, &doc, &home, source->ns))
        return SIZE_MAX;
    *taken = (struct taken_object){file, o->root->line, o->root->col, l->objects.count - 1};
    return taken->index;
}

const char *namespace_in(const struct named_source *source, const struct object *o)
{
    return is_same_text(o->ns, NAMESPACE_UNSTATED) ? or_default(source->ns, "default") : o->ns;
}

static void take_match(struct loader *l, const struct canary_draft *c,
                       const struct named_source *source, struct object_query q)
{
    const struct object *o;

    q.from = &l->filed.items[c->document];
    o = objects_find(&source->path->objects, q).object;
    if (o)
        (void)take_object(l, source, o);
}

void take_nearest(struct loader *l, const struct canary_draft *c, const char *kind, const char *ns,
                  const char *name)
{
    const struct named_source *sources = l->sources.items;

    for (size_t i = 0; c->document < l->filed.count && i <= l->sources.count; i++) {
        const struct named_source *source = i < l->sources.count ? &sources[i] : &l->given;
        struct object_query q = {.kind = kind, .name = name, .ns = ns};

        if (!source->path)
            continue;
        take_match(l, c, source, q);
        q.ns = NAMESPACE_UNSTATED;
        /* Without -n, manifests_find() decides whether an object without a namespace counts. */
        if (!source->ns || is_same_text(ns, source->ns))
            take_match(l, c, source, q);
    }
}

void take_autoscalers(struct loader *l, const struct canary_draft *c, const char *ns)
{
    const struct named_source *sources = l->sources.items;

    for (size_t i = 0; i <= l->sources.count; i++) {
        const struct named_path *path = i < l->sources.count ? sources[i].path : l->given.path;

        for (size_t k = 0; path && k < path->objects.count; k++) {
            const struct object *o = &path->objects.items[k];

            if (object_scales(o, c->spec->target_kind_name, c->spec->target_name))
                take_nearest(l, c, o->kind, ns, o->name);
        }
    }
}

const struct document *given_series(struct loader *l, const struct canary_draft *c)
{
    struct named_paths *paths = c->document < l->filed.count ? l->options->paths : NULL;
    const struct named_path *given = paths ? named_paths_read_given(paths, GIVEN_SERIES) : NULL;
    struct object_query q = {
        .kind = KNOWN_SERIES_KIND, .name = c->spec->target_name, .ns = c->spec->ns};
    const struct object *o;

    if (!given || given->objects.count == 0)
        return NULL;
    q.from = &l->filed.items[c->document];
    o = objects_find(&given->objects, q).object;
    q.ns = NAMESPACE_UNSTATED;
    o = o ? o : objects_find(&given->objects, q).object;
    if (o)
        named_paths_use_series(paths, o->summary);
    return o ? o->summary : NULL;
}
