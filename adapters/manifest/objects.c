#include "adapters/manifest/objects.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"

/* ---- one object ---- */

static const char *scalar_text(const struct node *n)
{
    return or_default(node_scalar(n), "");
}

struct object object_of(const struct node *root, struct object like)
{
    const struct node *metadata = node_get(root, "metadata");
    const char *ns = like.ns ? like.ns : scalar_text(node_get(metadata, "namespace"));

    like.kind = scalar_text(node_get(root, "kind"));
    like.name = scalar_text(node_get(metadata, "name"));
    like.ns = or_default(ns, NULL);
    like.root = root;
    like.spec = node_get(root, "spec");
    return like;
}

bool object_in_group(const struct object *o, const char *group)
{
    const char *version = scalar_text(node_get(o->root, "apiVersion"));
    const char *wanted = or_default(group, "v1");
    const size_t len = strcspn(wanted, "/");

    return strcspn(version, "/") == len && strncmp(version, wanted, len) == 0;
}

bool namespaces_fit(const char *a, const char *b)
{
    return !a || !b || !*a || !*b || strcmp(a, b) == 0;
}

/* ---- the set and its index ---- */

bool objects_reserve(struct objects *all, size_t room)
{
    struct object *items = arena_take(all->arena, (room + 1) * sizeof *items);

    assert(room >= all->count);
    if (items == NULL)
        return false;
    if (all->count > 0)
        memcpy(items, all->items, all->count * sizeof *items);
    all->items = items;
    all->room = room;
    return true;
}

bool objects_add(struct objects *all, struct object o)
{
    if (all->count == all->room && !objects_reserve(all, 2 * all->room + 4))
        return false;
    o.ns = or_default(o.ns, NULL);
    o.file = or_default(o.file, "");
    o.place = or_default(o.place, "");
    all->items[all->count++] = o;
    all->by_name = all->by_kind = NULL;
    return true;
}

bool objects_add_document(struct objects *all, struct document *doc, struct object like)
{
    const bool is_list = ends_with(node_text(node_get(doc->root, "kind")), "List");
    const struct node *items = is_list ? node_get(doc->root, "items") : NULL;

    like.file = doc->file;
    like.summary = items ? NULL : doc;
    for (size_t i = 0; i < (items ? node_length(items) : 1); i++) {
        const struct node *root = items ? node_item(items, i) : doc->root;

        if (root && root->kind != NODE_NULL && !objects_add(all, object_of(root, like)))
            return false;
    }
    return true;
}

/* `by_name` is sorted by all of these, `by_kind` by the first. */
enum key { KEY_KIND, KEY_NAME, KEY_PLACE, KEY_NAMESPACE, KEY_FILE };

static const char *key_of(const struct object *o, enum key key)
{
    const char *const keys[] = {o->kind, o->name, o->place, or_default(o->ns, ""), o->file};

    return keys[key];
}

static int compare_up_to(const void *left, const void *right, enum key last)
{
    const struct object *a = *(struct object *const *)left, *b = *(struct object *const *)right;
    int order = 0;

    for (enum key key = KEY_KIND; order == 0 && key <= last; key++)
        order = strcmp(key_of(a, key), key_of(b, key));
    return order != 0 ? order : (a > b) - (a < b);
}

static int compare_names(const void *left, const void *right)
{
    return compare_up_to(left, right, KEY_FILE);
}

static int compare_kinds(const void *left, const void *right)
{
    return compare_up_to(left, right, KEY_KIND);
}

static int compare_namespaces(const void *left, const void *right)
{
    const struct object *a = *(struct object *const *)left, *b = *(struct object *const *)right;

    return strcmp(key_of(a, KEY_NAMESPACE), key_of(b, KEY_NAMESPACE));
}

/*
 * Set has_namesake on each object of `run` that may be in the same namespace as another. All have
 * the same kind and name. This sorts `run`, because it may span thousands of namespaces.
 */
static void mark_namesakes(struct object **run, size_t count)
{
    qsort(run, count, sizeof(void *), compare_namespaces);
    for (size_t i = 1; i < count; i++)
        if (run[0]->ns == NULL || is_same_text(run[i]->ns, run[i - 1]->ns))
            run[i]->has_namesake = run[i - 1]->has_namesake = true;
}

bool objects_index(struct objects *all)
{
    struct object **sorted = arena_take(all->arena, (2 * all->count + 1) * sizeof(void *));

    if (sorted == NULL)
        return false;
    all->by_name = sorted;
    all->by_kind = sorted + all->count;
    for (size_t i = 0; i < all->count; i++)
        all->by_name[i] = &all->items[i];
    qsort(all->by_name, all->count, sizeof(void *), compare_names);
    memcpy(all->by_kind, all->by_name, all->count * sizeof(void *));
    for (size_t first = 0, i = 1; i <= all->count; i++) {
        if (i < all->count && strcmp(sorted[i]->name, sorted[first]->name) == 0 &&
            strcmp(sorted[i]->kind, sorted[first]->kind) == 0)
            continue;
        mark_namesakes(all->by_kind + first, i - first);
        first = i;
    }
    qsort(all->by_kind, all->count, sizeof(void *), compare_kinds);
    return true;
}

/*
 * Find the first object whose key, cut to `len` bytes, sorts after `text`. With `or_equal`, an
 * equal key counts too.
 */
static struct object **first_above(struct object_range r, enum key key, const char *text,
                                   size_t len, bool or_equal)
{
    while (r.at < r.end) {
        struct object **middle = r.at + (r.end - r.at) / 2;
        const int order = strncmp(key_of(*middle, key), text, len);

        if (order > 0 || (order == 0 && or_equal))
            r.end = middle;
        else
            r.at = middle + 1;
    }
    return r.at;
}

/*
 * Narrow `r` to the objects whose key begins with `len` bytes of `text`. All objects in `r` must be
 * equal in the earlier sort keys.
 */
static struct object_range beginning_with(struct object_range r, enum key key, const char *text,
                                          size_t len)
{
    r.at = first_above(r, key, text, len, true);
    r.end = first_above(r, key, text, len, false);
    return r;
}

static struct object_range equal_to(struct object_range r, enum key key, const char *text)
{
    return beginning_with(r, key, text, strlen(text) + 1);
}

static struct object_range range_of(const struct objects *all, const char *kind, const char *name)
{
    struct object **sorted = name ? all->by_name : all->by_kind;
    struct object_range r;

    assert(sorted != NULL);
    r = equal_to((struct object_range){sorted, sorted + all->count}, KEY_KIND, kind);
    return name ? equal_to(r, KEY_NAME, name) : r;
}

bool objects_any_within(const struct objects *all, const char *kind, const char *name,
                        const char *place, size_t len)
{
    struct object_range r = beginning_with(range_of(all, kind, name), KEY_PLACE, place, len);

    /* Skip each run of folders whose names only begin alike, such as e10 and e11 for e1. */
    while (r.at < r.end && (*r.at)->place[len] != '/' && (*r.at)->place[len] != '\0')
        r.at = first_above(r, KEY_PLACE, (*r.at)->place, len + 1, false);
    return r.at < r.end;
}

/* ---- the rule ---- */

/* A distance counts folders in steps of FOLDER. The rest tells the objects of one folder apart. */
enum { OTHER_FILE = 1, OTHER_NAMESPACE = 2, FOLDER = 4 };
#define OTHER_ENVIRONMENT (SIZE_MAX / FOLDER)
#define ELSEWHERE (OTHER_ENVIRONMENT / 2) /* no path has so many folders or bytes */

static size_t folders_between(const char *from, const char *place)
{
    const size_t above = place_distance(from, place);

    if (above != PLACE_NONE)
        return above;
    if (place_is_other_environment(from, place))
        return OTHER_ENVIRONMENT;
    return OTHER_ENVIRONMENT - 1 - place_shared(from, place);
}

static size_t distance_to(const struct object_query *q, const struct object *o)
{
    if (q->from == NULL)
        return 0;
    return FOLDER * folders_between(q->from->place, o->place) +
           (is_same_text(or_default(q->ns, NULL), o->ns) ? 0 : OTHER_NAMESPACE) +
           (strcmp(q->from->file, o->file) == 0 ? 0 : OTHER_FILE);
}

static bool fits(const struct object_query *q, const struct object *o)
{
    return namespaces_fit(q->ns, o->ns) && (!q->group || object_in_group(o, q->group));
}

struct search {
    const struct object_query *query;
    struct object_match best;
    size_t distance; /* of the best */
};

static void consider(struct search *s, const struct object *o)
{
    const struct object *best = s->best.object;
    const size_t distance = distance_to(s->query, o);

    if (best == NULL || distance < s->distance) {
        s->best =
            (struct object_match){.object = o, .is_elsewhere = distance / FOLDER >= ELSEWHERE};
        s->distance = distance;
    } else if (distance == s->distance) {
        s->best.object = o < best ? o : best;
        if (strcmp(o->file, best->file) != 0 || !is_same_text(o->ns, best->ns))
            s->best.is_tied = true;
    }
}

/* ---- finding ---- */

enum {
    NAMESAKES_FEW = 8, /* reading so many is faster than searching */
    EQUALS_MAX = 1000, /* one range holds equally near objects, so more would change nothing */
};

static void consider_range(struct search *s, struct object_range r)
{
    for (size_t seen = 0; r.at < r.end && seen < EQUALS_MAX; r.at++)
        if (fits(s->query, *r.at)) {
            consider(s, *r.at);
            seen++;
        }
}

static void consider_folder(struct search *s, struct object_range folder)
{
    const char *const namespaces[] = {or_default(s->query->ns, ""), ""};

    for (size_t i = 0; i < 2 && !s->best.object; i++) {
        const struct object_range r = equal_to(folder, KEY_NAMESPACE, namespaces[i]);

        consider_range(s, equal_to(r, KEY_FILE, s->query->from->file));
        if (!s->best.object)
            consider_range(s, r);
    }
    if (!s->best.object && !*namespaces[0])
        consider_range(s, folder);
}

/*
 * Set s->best to the nearest match among `namesakes`, the objects of the wanted kind and name.
 * Search from the query's folder outward, and stop early, because thousands of environments may
 * each have such an object.
 */
static void consider_outward(struct search *s, struct object_range namesakes)
{
    const char *place = s->query->from->place;

    for (size_t len = strlen(place); len != PLACE_NONE; len = place_above(place, len)) {
        struct object_range r = beginning_with(namesakes, KEY_PLACE, place, len);

        if (r.at < r.end && (*r.at)->place[len] == '\0')
            consider_folder(s, equal_to(r, KEY_PLACE, (*r.at)->place));
        if (s->best.object)
            return;
    }
    for (size_t len = strlen(place); len != PLACE_NONE; len = place_above(place, len)) {
        consider_range(s, beginning_with(namesakes, KEY_PLACE, place, len));
        if (s->best.object && s->distance / FOLDER < OTHER_ENVIRONMENT - len)
            return;
    }
}

struct object_match objects_find(const struct objects *all, struct object_query q)
{
    struct search s = {.query = &q};
    struct object_range namesakes;

    /* NOLINTBEGIN(clang-analyzer-core.StackAddressEscape): s.best does not point to the query */
    if (q.name == NULL || *q.name == '\0')
        return s.best;
    if (all->by_name == NULL) {
        for (size_t i = 0; i < all->count; i++) {
            const struct object *o = &all->items[i];

            if (strcmp(o->name, q.name) == 0 && strcmp(o->kind, q.kind) == 0 && fits(&q, o))
                consider(&s, o);
        }
        return s.best;
    }
    namesakes = range_of(all, q.kind, q.name);
    if (q.from && namesakes.end - namesakes.at > NAMESAKES_FEW)
        consider_outward(&s, namesakes);
    else
        consider_range(&s, namesakes);
    return s.best;
    /* NOLINTEND(clang-analyzer-core.StackAddressEscape) */
}

bool objects_hide(const struct objects *all, const struct object *from, const struct object *o)
{
    struct object_query q = {.kind = o->kind, .name = o->name, .from = from};
    const struct object *meant;

    assert(all->by_name != NULL);
    if (from == NULL || !o->has_namesake)
        return false;
    q.ns = o->ns ? o->ns : from->ns;
    if (distance_to(&q, o) == 0)
        return false;
    q.group = scalar_text(node_get(o->root, "apiVersion"));
    meant = objects_find(all, q).object;
    return meant && distance_to(&q, meant) < distance_to(&q, o);
}

struct object_walk objects_walk(const struct objects *all, struct object_query q)
{
    return (struct object_walk){all, q, range_of(all, q.kind, q.name)};
}

const struct object *objects_next(struct object_walk *w)
{
    while (w->rest.at < w->rest.end) {
        const struct object *o = *w->rest.at++;

        if (fits(&w->query, o) && !objects_hide(w->all, w->query.from, o))
            return o;
    }
    return NULL;
}
