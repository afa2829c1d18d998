#include "tools/paths/overlays_int.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "adapters/base/json_build.h"
#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "sim/array.h"
#include "tools/paths/folders.h"
#include "tools/paths/kustomizations.h"

enum { DEPTH_MAX = 64, TIMES_MAX = 1000000 };

/* ---- the files ---- */

struct overlay_file *overlays_file(const struct overlays *all, const char *path)
{
    const struct input_id id = input_id_of(path);
    const uint32_t number =
        all->count > 0 ? word_set_find(&all->ids, (uint64_t[]){id.device, id.inode}, 2) : SET_NONE;

    return number == SET_NONE ? NULL : all->files[number];
}

struct overlay_file *overlays_kustomization(const struct overlays *all, const char *folder)
{
    const char *path = all ? kustomizations_file_in(all->arena, folder) : NULL;
    struct overlay_file *file = path ? overlays_file(all, path) : NULL;

    return file && file->root ? file : NULL;
}

/* Add a file, or find it if it is known. Returns NULL unless it is a regular file. */
static struct overlay_file *add_file(struct overlays *all, const char *path)
{
    struct overlay_file *file;
    struct input_id id;
    struct stat st;
    uint32_t number;

    if (stat(path, &st) != 0 || !S_ISREG(st.st_mode))
        return NULL;
    id = (struct input_id){(uint64_t)st.st_dev, (uint64_t)st.st_ino};
    number = word_set_add(&all->ids, (uint64_t[]){id.device, id.inode}, 2);
    if (number < all->count)
        return all->files[number];
    file = or_abort(number != SET_NONE && RESERVE(all->files, all->cap, all->count + 1)
                        ? arena_alloc(all->arena, sizeof *file)
                        : NULL);
    *file = (struct overlay_file){.path = or_abort(arena_strdup(all->arena, path)), .id = id};
    all->files[all->count++] = file;
    return file;
}

/* Add the kustomization of a folder, or find it if it is known. Returns NULL if there is none. */
static struct overlay_file *add_kustomization(struct overlays *all, const char *folder)
{
    const char *path = kustomizations_file_in(all->arena, folder), *text;
    struct overlay_file *file = path ? add_file(all, path) : NULL;
    struct documents docs;
    size_t len;

    if (!file || file->root || file_read(all->arena, path, 0, &text, &len) != 0)
        return file;
    docs = kustomizations_parse(all->arena, text);
    for (size_t i = 0; i < docs.count && !file->root; i++)
        if (docs.items[i].root->kind == NODE_MAP &&
            !node_get(docs.items[i].root, "spec")) /* Flux's Kustomization is another thing */
            file->root = docs.items[i].root;
    file->folder = or_abort(arena_strdup(all->arena, folder));
    file->is_component = node_is(node_get(file->root, "kind"), "Component");
    return file;
}

/* ---- what they include ---- */

static int compare_name(const struct our_object *o, const char *kind, const char *name)
{
    const int order = strcmp(o->kind, kind);

    return order != 0 ? order : strcmp(o->name, name);
}

static int compare_included(const void *left, const void *right)
{
    const struct our_object *a = ((const struct included *)left)->object;
    const struct our_object *b = ((const struct included *)right)->object;
    const int order = compare_name(a, b->kind, b->name);

    return order != 0 ? order : (a->number > b->number) - (a->number < b->number);
}

struct included_range overlays_named(const struct overlay_file *file, const char *kind,
                                     const char *name)
{
    size_t low = 0, high = file ? file->count : 0;

    if (high == 0)
        return (struct included_range){NULL, NULL};
    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (compare_name(file->items[middle].object, kind, name) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    while (high < file->count && compare_name(file->items[high].object, kind, name) == 0)
        high++;
    return (struct included_range){file->items + low, file->items + high};
}

bool overlays_deploys(const struct overlay_file *file, const struct included *item)
{
    return file->root && !file->is_component && !item->is_base && item->times == 1;
}

static void add_object(struct overlays *all, struct overlay_file *file, const struct node *root)
{
    const char *kind = left_out_kind_of(root);
    struct our_object *o;

    if (!kind)
        return;
    root = or_abort(node_copy(all->arena, root, 0));
    o = or_abort(arena_alloc(all->arena, sizeof *o));
    *o = (struct our_object){.kind = kind,
                             .name = node_text(node_at(root, "metadata", "name", NULL)),
                             .root = root,
                             .file = file,
                             .number = all->object_count++};
    file->items[file->count++] = (struct included){.object = o, .times = 1};
}

static void read_objects(struct overlays *all, struct overlay_file *file)
{
    struct arena *arena = or_abort(arena_new(0));
    struct documents docs = {NULL, 0};
    const char *text;
    size_t len, room = 1;

    if (file_read(arena, file->path, 0, &text, &len) == 0 &&
        (strstr(text, FLAGGER_GROUP "/") || strstr(text, "argoproj.io/")))
        docs = kustomizations_parse(arena, text);
    for (size_t i = 0; i < docs.count; i++)
        room += 1 + node_length(node_get(docs.items[i].root, "items"));
    file->items = or_abort(arena_alloc(all->arena, room * sizeof *file->items));
    file->has_only_objects = true;
    for (size_t i = 0; i < docs.count; i++) {
        const struct node *root = docs.items[i].root, *item;

        file->has_only_objects &= root->kind == NODE_NULL || node_get(root, "kind");
        add_object(all, file, root);
        for (size_t n = 0; (item = node_item(node_get(root, "items"), n)) != NULL; n++)
            add_object(all, file, item);
    }
    qsort(file->items, file->count, sizeof *file->items, compare_included);
    arena_free(arena);
}

/* Give a kustomization the objects of all that it lists, each of them once. */
static void merge_listings(struct overlays *all, struct overlay_file *file)
{
    const char *ns = node_text(node_get(file->root, "namespace"));
    struct included *items;
    size_t count = 0;

    for (const struct listing *l = file->listings; l; l = l->next)
        count += l->file->count;
    items = or_abort(arena_alloc(all->arena, (count + 1) * sizeof *items));
    count = 0;
    for (const struct listing *l = file->listings; l; l = l->next)
        for (size_t i = 0; i < l->file->count; i++)
            items[count++] = l->file->items[i];
    qsort(items, count, sizeof *items, compare_included);
    for (size_t i = 0; i < count; i++) {
        struct included *last = file->count > 0 ? &items[file->count - 1] : NULL;

        if (last && last->object == items[i].object) {
            last->times += items[i].times;
            last->times = last->times < TIMES_MAX ? last->times : TIMES_MAX;
            last->ns = or_default(ns, NULL);
        } else {
            items[file->count++] = (struct included){items[i].object, or_default(ns, items[i].ns),
                                                     items[i].times, false};
        }
    }
    file->items = items;
}

static void mark_bases(const struct overlay_file *file)
{
    for (const struct listing *l = file->listings; l; l = l->next)
        for (size_t i = 0; i < l->file->count; i++) {
            struct included *item = &l->file->items[i];
            const struct included *own =
                bsearch(item, file->items, file->count, sizeof *own, compare_included);

            item->is_base |= own && own->times == item->times;
        }
}

/* Find the file that a kustomization lists. With `adds`, it need not be known yet. */
static struct overlay_file *resolve(struct overlays *all, const struct overlay_file *from,
                                    const char *entry, bool adds)
{
    const char *path = *entry == '/'
                           ? entry
                           : path_shorten(all->arena, path_join(all->arena, from->folder, entry));
    struct overlay_file *file = adds ? add_file(all, path) : overlays_file(all, path);

    if (file)
        return file;
    return adds ? add_kustomization(all, path) : overlays_kustomization(all, path);
}

/*
 * Read what a file includes. Unless `follows` is set, skip the resources that are not known,
 * because a kustomization above the given files may list the whole repository.
 */
static void read_file(struct overlays *all, struct overlay_file *file, bool follows, int depth)
{
    static const char *const fields[] = {"components", "resources", "bases"};
    const struct node *entry;

    if (file->is_read || depth > DEPTH_MAX)
        return;
    file->is_read = true;
    if (!file->root) {
        read_objects(all, file);
        return;
    }
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        for (size_t n = 0; (entry = node_item(node_get(file->root, fields[i]), n)) != NULL; n++) {
            struct overlay_file *listed = resolve(all, file, node_text(entry), follows || i == 0);
            struct listing *l;

            if (!listed || listed == file)
                continue;
            listed->is_listed = true;
            read_file(all, listed, follows, depth + 1);
            l = or_abort(arena_alloc(all->arena, sizeof *l));
            *l = (struct listing){listed, entry->line, file->listings};
            file->listings = l;
        }
    merge_listings(all, file);
    mark_bases(file);
}

static void count_overlays(const struct overlay_file *file)
{
    for (size_t i = 0; i < file->count; i++)
        if (overlays_deploys(file, &file->items[i]) && file->items[i].object->overlay_count++ == 0)
            file->items[i].object->first_overlay = file;
}

struct overlays *overlays_read(const struct inputs *in)
{
    size_t cursor = 0;
    const char *folder = kustomizations_next_folder(in->kustomizations, &cursor);
    struct overlays *all;

    if (!folder)
        return NULL;
    all = or_abort(calloc(1, sizeof *all));
    all->arena = or_abort(arena_new(0));
    for (size_t i = 0; i < in->count; i++) {
        struct overlay_file *file = add_file(all, in->items[i]);

        if (file)
            file->is_given = true;
    }
    for (; folder; folder = kustomizations_next_folder(in->kustomizations, &cursor))
        (void)add_kustomization(all, folder);
    for (size_t i = 0; i < all->count; i++)
        if (all->files[i]->is_given)
            read_file(all, all->files[i], true, 0);
    for (size_t i = 0; i < all->count; i++)
        read_file(all, all->files[i], false, 0);
    for (size_t i = 0; i < all->count; i++)
        count_overlays(all->files[i]);
    return all;
}

void overlays_free(void *overlays)
{
    struct overlays *all = overlays;

    if (!all)
        return;
    arena_free(all->arena);
    word_set_release(&all->ids);
    free((void *)all->files);
    free(all);
}

/* ---- two versions of a folder ---- */

/* Count how often a file includes a namesake of `o`. With `deployed`, it must be their overlay. */
static size_t count_namesakes(const struct overlay_file *file, const struct our_object *o,
                              bool deployed)
{
    const struct included_range named = overlays_named(file, o->kind, o->name);
    size_t count = 0;

    for (const struct included *item = named.first; item != named.end; item++)
        count += deployed ? overlays_deploys(file, item) : item->times;
    return count;
}

static size_t count_deployed(const struct overlays *all, const struct our_object *o)
{
    size_t count = 0;

    for (size_t i = 0; all && i < all->count; i++)
        count += all->files[i]->root ? count_namesakes(all->files[i], o, true) : 0;
    return count;
}

/*
 * Check whether a kustomization only hands an object's file on to its overlays. One that has a base
 * itself may be deployed too, as when staging builds on production.
 */
static bool is_only_base(const struct overlay_file *file, const struct included *item)
{
    for (const struct listing *l = file->listings; item->is_base && l; l = l->next)
        if (l->file == item->object->file)
            return true;
    return false;
}

struct overlay_loss *overlays_compare(struct overlays *was, const char *old_root,
                                      const struct overlays *is, const char *new_root)
{
    struct overlay_loss *first = NULL, **end = &first;

    for (size_t i = 0; was && i < was->count; i++) {
        const struct overlay_file *old = was->files[i], *now;
        const char *folder = old->root && old->is_given && !old->is_component
                                 ? path_from(was->arena, old_root, old->folder)
                                 : NULL;

        if (!folder)
            continue;
        folder = is_same_text(folder, ".") ? new_root : path_join(was->arena, new_root, folder);
        now = overlays_kustomization(is, folder);
        for (size_t n = 0; n < old->count; n++) {
            const struct our_object *o = old->items[n].object;

            /* An overlay that is gone may only have a new name. */
            if (left_out_is_argo_kind(o->kind) ||
                (now ? count_namesakes(now, o, false) >= count_namesakes(old, o, false)
                     : count_deployed(is, o) >= count_deployed(was, o)) ||
                is_only_base(old, &old->items[n]))
                continue;
            *end = or_abort(arena_alloc(was->arena, sizeof **end));
            **end = (struct overlay_loss){folder, o->kind, o->name, NULL};
            end = &(*end)->next;
        }
    }
    return first;
}
