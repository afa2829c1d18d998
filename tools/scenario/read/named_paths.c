#include "tools/scenario/read/named_paths.h"

#include <pthread.h>
#include <string.h>

#include "engine/hash.h"
#include "tools/paths/find.h"
#include "tools/paths/kustomizations.h"
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/objects.h"

enum { BUCKETS = 256 };

struct used_series {
    struct input_id file;
    uint32_t line;
    struct used_series *next;
};

struct named_paths {
    pthread_mutex_t lock;
    struct arena *arena;
    struct named_path *buckets[BUCKETS];
    struct left_outs left_out;
    struct used_series *used;
    struct grow given; /* const char *: the command's own files */
    struct named_path *given_parts[GIVEN_PARTS];
};

static void release(void *paths)
{
    struct named_paths *all = paths;

    for (size_t i = 0; i < BUCKETS; i++)
        for (struct named_path *p = all->buckets[i]; p; p = p->next)
            diags_release(&p->diags);
    (void)pthread_mutex_destroy(&all->lock);
}

struct named_paths *named_paths_new(struct arena *arena)
{
    struct named_paths *all = arena_alloc(arena, sizeof *all);

    if (!all || pthread_mutex_init(&all->lock, NULL) != 0)
        return NULL;
    all->arena = all->left_out.arena = arena;
    return arena_adopt(arena, all, release) ? all : NULL;
}

struct filing {
    struct named_path *path;
    const struct file_home *home;
    const enum given_part *part; /* NULL if a scenario has named the path */
};

static bool is_in_part(const struct document *doc, enum given_part part)
{
    return (strcmp(document_kind(doc), KNOWN_SERIES_KIND) == 0) == (part == GIVEN_SERIES);
}

static void file_object(void *ctx, const struct document *doc)
{
    const struct filing *f = ctx;
    struct objects *all = &f->path->objects;
    struct document *copy;
    struct object *o;

    if (f->part && !is_in_part(doc, *f->part))
        return;
    copy = arena_alloc(all->arena, sizeof *copy);
    manifest_settle(all->arena, doc->root, f->home, NULL);
    if (!copy || !manifest_add_at(all, doc, f->home))
        return;
    *copy = *doc;
    o = &all->items[all->count - 1];
    o->summary = copy;
    o->file_number = (uint32_t)f->path->id_count - 1;
    if (o->ns && !node_str(node_at(doc->root, "metadata", "namespace", NULL)))
        o->ns = NAMESPACE_UNSTATED;
}

/*
 * Parse a file, and add its objects to `p`. Unless a scenario names this very file, skip it if it
 * is a scenario or another program's file, which need not be YAML. For files from the command line,
 * `part` selects the objects to add, and parse errors are dropped because the command reports them.
 */
static void read_file(struct named_path *p, struct inputs *in, const char *path,
                      const enum given_part *part)
{
    struct arena *arena = p->objects.arena;
    const bool is_named = !part && strcmp(path, p->word) == 0;
    struct file_home home = {.place = ""};
    struct documents docs = {0};
    const char *bytes = NULL;
    struct diags said;
    size_t len = 0;
    int rc = input_read(arena, path, &bytes, &len);
    bool is_meant;

    if (rc != 0) {
        inputs_cannot(in, path, file_problem(rc));
        return;
    }
    if (in->kustomizations)
        kustomizations_home(in->kustomizations, path, &home);
    home.place = arena_strdup(arena, home.place);
    home.ns = home.ns ? arena_strdup(arena, home.ns) : NULL;
    diags_init(&said, arena);
    rc = node_parse_all(arena, &said, path, bytes, len, NULL, &docs);
    is_meant = is_named || (rc == 0 ? !scenario_root(&docs) : strstr(bytes, "flagger.app") != NULL);
    if (!is_meant && !part)
        left_outs_add_unreadable(&in->left_out, path, bytes, len, &said, 0);
    for (size_t i = 0; is_meant && !part && i < said.count; i++)
        diags_add(&p->diags, &said.items[i]);
    for (size_t i = 0; is_meant && rc == 0 && i < docs.count; i++)
        document_each_object(docs.items[i], file_object, &(struct filing){p, &home, part});
    diags_release(&said);
}

static void read_files(struct named_path *p, struct inputs *in, const enum given_part *part)
{
    struct arena *arena = p->objects.arena;

    p->ids = arena_alloc(arena, (in->count + 1) * sizeof *p->ids);
    for (size_t i = 0; p->ids && i < in->count; i++) {
        const char *path = arena_strdup(arena, in->items[i]);
        const struct input_id id = input_id_of(in->items[i]);

        if (!path || named_path_has_file(p, id))
            continue;
        p->ids[p->id_count++] = id;
        read_file(p, in, path, part);
    }
    (void)objects_index(&p->objects);
}

/*
 * Check whether a Canary may need an unreadable file of a path. A path without a Canary serves one
 * that the scenario has elsewhere.
 */
static bool may_be_needed(const struct named_path *p, const struct left_out *item)
{
    bool has_canary = false;

    for (size_t i = 0; i < p->objects.count; i++) {
        const struct object *o = &p->objects.items[i];

        if (strcmp(o->kind, "Canary") != 0)
            continue;
        if (left_out_has_name(item, node_text(node_at(o->spec, "targetRef", "name", NULL))))
            return true;
        has_canary = true;
    }
    return !has_canary;
}

static void read_path(struct named_paths *all, struct named_path *p)
{
    struct strbuf talk = STRBUF_INIT;
    struct inputs in = {.talk = &talk};

    inputs_find(&in, &p->word, 1);
    read_files(p, &in, NULL);
    for (const struct left_out *item = in.left_out.first; item; item = item->next) {
        if (item->reason != LEFT_UNREADABLE || may_be_needed(p, item))
            left_outs_add(&all->left_out, *item);
        p->has_unlisted |= item->reason == LEFT_UNLISTED;
    }
    if (p->objects.count == 0)
        inputs_tell_left_out(&in);
    if (in.failed || (p->objects.count == 0 && talk.len > 0))
        p->problem = arena_strdup(all->arena, strbuf_str(&talk));
    inputs_release(&in);
    strbuf_release(&talk);
}

static struct named_path *find_or_read(struct named_paths *all, const char *word)
{
    struct named_path **bucket = &all->buckets[fnv1a_32_text(FNV1A_32_INIT, word) % BUCKETS], *p;

    for (p = *bucket; p; p = p->next)
        if (strcmp(p->word, word) == 0)
            return p;
    p = arena_alloc(all->arena, sizeof *p);
    word = arena_strdup(all->arena, word);
    if (!p || !word)
        return NULL;
    *p = (struct named_path){.word = word, .objects.arena = all->arena, .next = *bucket};
    diags_init(&p->diags, all->arena);
    *bucket = p;
    read_path(all, p);
    return p;
}

struct named_path *named_paths_read(struct named_paths *all, const char *word)
{
    struct named_path *p;

    (void)pthread_mutex_lock(&all->lock);
    p = find_or_read(all, word);
    if (arena_failed(all->arena))
        p = NULL;
    (void)pthread_mutex_unlock(&all->lock);
    return p;
}

/* ---- the command's own files ---- */

void named_paths_give(struct named_paths *all, const char *file)
{
    const char *copy = all ? arena_strdup(all->arena, file) : NULL;
    const char **slot =
        copy ? (const char **)grow_add(all->arena, &all->given, sizeof *slot) : NULL;

    if (slot)
        *slot = copy;
}

bool named_paths_is_given(const struct named_paths *all, const char *file)
{
    const char *const *files = (const char *const *)all->given.items;

    for (size_t i = 0; i < all->given.count; i++)
        if (strcmp(files[i], file) == 0)
            return true;
    return false;
}

static struct named_path *read_given(struct named_paths *all, enum given_part part)
{
    const char *const *files = (const char *const *)all->given.items;
    const char **wanted =
        (const char **)arena_alloc(all->arena, (all->given.count + 1) * sizeof *wanted);
    struct named_path *p = arena_alloc(all->arena, sizeof *p);
    struct strbuf told_before = STRBUF_INIT;
    struct inputs in = {.talk = &told_before};
    size_t count = 0;

    if (!wanted || !p)
        return NULL;
    *p = (struct named_path){.word = "-", .objects.arena = all->arena};
    diags_init(&p->diags, all->arena);
    for (size_t i = 0; i < all->given.count; i++)
        if (input_contains(files[i], part == GIVEN_SERIES ? KNOWN_SERIES_KIND : "apiVersion"))
            wanted[count++] = files[i];
    inputs_find(&in, wanted, count);
    read_files(p, &in, &part);
    inputs_release(&in);
    strbuf_release(&told_before);
    return p;
}

struct named_path *named_paths_read_given(struct named_paths *all, enum given_part part)
{
    struct named_path *p;

    (void)pthread_mutex_lock(&all->lock);
    if (!all->given_parts[part])
        all->given_parts[part] = read_given(all, part);
    p = arena_failed(all->arena) ? NULL : all->given_parts[part];
    (void)pthread_mutex_unlock(&all->lock);
    return p;
}

/* ---- what the scenarios have used ---- */

bool named_path_has_file(const struct named_path *p, struct input_id file)
{
    for (size_t i = 0; i < p->id_count; i++)
        if (input_id_equal(p->ids[i], file))
            return true;
    return false;
}

void named_paths_use_series(struct named_paths *all, const struct document *series)
{
    const struct input_id file = input_id_of(series->file);
    struct used_series *used;

    (void)pthread_mutex_lock(&all->lock);
    used = arena_alloc(all->arena, sizeof *used);
    if (used) {
        *used = (struct used_series){file, series->root->line, all->used};
        all->used = used;
    }
    (void)pthread_mutex_unlock(&all->lock);
}

bool named_paths_uses_series(const struct named_paths *all, const char *file, uint32_t line)
{
    const struct input_id id = input_id_of(file);

    for (const struct used_series *used = all->used; used; used = used->next)
        if (input_id_equal(used->file, id) && used->line == line)
            return true;
    return false;
}

const struct left_out *named_paths_left_out(const struct named_paths *all)
{
    return all->left_out.first;
}

bool named_paths_cover(const struct named_paths *all, const struct left_out *item)
{
    const bool is_unlisted = item->reason == LEFT_UNLISTED;

    for (size_t i = 0; (is_unlisted || item->reason == LEFT_IN_BASE) && i < BUCKETS; i++)
        for (const struct named_path *p = all->buckets[i]; p; p = p->next)
            if (!(is_unlisted && p->has_unlisted) && named_path_has_file(p, item->object_file))
                return true;
    return false;
}
