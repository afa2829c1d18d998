#include "tools/argo/objects.h"

#include "adapters/base/chars.h"
#include "adapters/base/resource.h"
#include "adapters/manifest/place.h"
#include "adapters/yaml/node.h"

const struct node *argo_get(const struct node *map, const char *name)
{
    const struct node *n = node_get(map, name);

    return n && n->kind != NODE_NULL ? n : NULL;
}

const char *argo_text(const struct node *scalar)
{
    if (!scalar || scalar->kind == NODE_NULL || scalar->kind == NODE_LIST ||
        scalar->kind == NODE_MAP || !scalar->text)
        return "";
    return scalar->text;
}

int64_t argo_int(const struct node *n, int64_t otherwise)
{
    return n && n->kind == NODE_INT && n->u.integer >= INT32_MIN && n->u.integer <= INT32_MAX
               ? n->u.integer
               : otherwise;
}

bool argo_bool(const struct node *n, bool otherwise)
{
    return n && n->kind == NODE_BOOL ? n->u.boolean : otherwise;
}

const char *argo_find_word(const char *text, const char *word)
{
    for (const char *at = text; *word && (at = strstr(at, word)) != NULL; at++)
        if ((at == text || !is_name_char(at[-1])) && !is_name_char(at[strlen(word)]))
            return at;
    return NULL;
}

enum argo_kind argo_kind_of(const struct node *root)
{
    const struct node *kind = node_get(root, "kind");
    const enum argo_kind found = node_is(kind, "Rollout")                   ? ARGO_ROLLOUT
                                 : node_is(kind, "AnalysisTemplate")        ? ARGO_TEMPLATE
                                 : node_is(kind, "ClusterAnalysisTemplate") ? ARGO_CLUSTER_TEMPLATE
                                                                            : ARGO_NONE;

    /* OpenKruise has a Rollout, too. */
    return found && resource_in_group(argo_text(node_get(root, "apiVersion")), "argoproj.io")
               ? found
               : ARGO_NONE;
}

struct argo_object argo_object_of(const struct node *root, const char *place, uint32_t file)
{
    const struct node *metadata = node_get(root, "metadata");

    return (struct argo_object){.root = root,
                                .kind = argo_text(node_get(root, "kind")),
                                .name = argo_text(node_get(metadata, "name")),
                                .ns = argo_kind_of(root) == ARGO_CLUSTER_TEMPLATE
                                          ? ""
                                          : argo_text(node_get(metadata, "namespace")),
                                .place = place,
                                .file = file};
}

/* ---- finding objects ---- */

static bool is_vertical_scaler(const struct argo_object *o)
{
    return strcmp(o->kind, "VerticalPodAutoscaler") == 0;
}

const struct node *argo_scale_target(const struct argo_object *o)
{
    if (is_vertical_scaler(o))
        return node_at(o->root, "spec", "targetRef", NULL);
    if (strcmp(o->kind, "HorizontalPodAutoscaler") == 0 || strcmp(o->kind, "ScaledObject") == 0)
        return node_at(o->root, "spec", "scaleTargetRef", NULL);
    return NULL;
}

static const struct node *selector_of(const struct argo_object *o)
{
    return strcmp(o->kind, "Service") == 0 ? node_at(o->root, "spec", "selector", NULL) : NULL;
}

static struct name_key label_key(const struct node *labels, size_t index, const char *ns)
{
    const struct member *m = &labels->u.map.members[index];

    return (struct name_key){m->key, argo_text(m->value), ns};
}

/* Many Services share a label such as the release's name, so each is filed under its rarest. */
static bool index_services(struct argo_objects *all)
{
    struct name_index uses = {0};
    bool fine;

    for (size_t i = 0; i < all->count; i++) {
        const struct node *selector = selector_of(&all->items[i]);

        for (size_t k = 0; k < node_member_count(selector); k++)
            name_index_add(&uses, label_key(selector, k, ""), i);
    }
    fine = name_index_sort(&uses);
    for (size_t i = 0; i < all->count; i++) {
        const struct node *selector = selector_of(&all->items[i]);
        size_t rarest = 0, fewest = SIZE_MAX;

        for (size_t k = 0; k < node_member_count(selector); k++) {
            const struct name_matches m = name_index_find(&uses, label_key(selector, k, ""));

            if (name_matches_count(&m) < fewest) {
                fewest = name_matches_count(&m);
                rarest = k;
            }
        }
        if (node_member_count(selector) > 0)
            name_index_add(&all->by_label, label_key(selector, rarest, all->items[i].ns), i);
    }
    name_index_release(&uses);
    return name_index_sort(&all->by_label) && fine;
}

bool argo_objects_index(struct argo_objects *all)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct argo_object *o = &all->items[i];
        const struct node *target = argo_scale_target(o);
        const char *kind = argo_text(node_get(target, "kind")); /* KEDA has a default */

        name_index_add(&all->by_name, (struct name_key){o->kind, o->name, o->ns}, i);
        if (target)
            name_index_add(&all->by_target,
                           (struct name_key){*kind ? kind : "Deployment",
                                             argo_text(node_get(target, "name")), o->ns},
                           i);
    }
    return name_index_sort(&all->by_name) && name_index_sort(&all->by_target) &&
           index_services(all);
}

void argo_objects_release(struct argo_objects *all)
{
    name_index_release(&all->by_name);
    name_index_release(&all->by_target);
    name_index_release(&all->by_label);
}

static bool share_a_namespace(const struct argo_object *a, const struct argo_object *b)
{
    return !*a->ns || !*b->ns || strcmp(a->ns, b->ns) == 0;
}

/* 0 in the same file, then by the folders between them; PLACE_NONE in another branch of the tree.
 */
static size_t distance(const struct argo_object *from, const struct argo_object *o)
{
    const size_t far = place_distance(from->place, o->place);

    return from->file == o->file ? 0 : far == PLACE_NONE ? far : far + 1;
}

bool argo_is_beside(const struct argo_object *from, const struct argo_object *o)
{
    return share_a_namespace(from, o) && distance(from, o) != PLACE_NONE;
}

/* People keep their templates in a folder of their own, so another branch is the last resort. */
const struct argo_object *argo_find(const struct argo_objects *all, const struct argo_object *from,
                                    const char *kind, const char *name, bool *ret_several)
{
    const struct argo_object *found = NULL;
    struct name_matches m = name_index_find(&all->by_name, (struct name_key){kind, name, from->ns});
    bool several = false;

    for (size_t i; *name && name_matches_next(&m, &i);) {
        const struct argo_object *o = &all->items[i];

        if (found && distance(from, o) > distance(from, found))
            continue;
        several = found && distance(from, o) == distance(from, found);
        found = o;
    }
    if (ret_several)
        *ret_several = several;
    return several ? NULL : found;
}

const struct argo_object *argo_first(const struct argo_objects *all, const char *kind)
{
    struct name_matches m = name_index_find(&all->by_name, (struct name_key){kind, NULL, ""});
    size_t first;

    return name_matches_next(&m, &first) ? &all->items[first] : NULL;
}

static bool selects(const struct node *selector, const struct node *labels)
{
    for (size_t i = 0; i < node_member_count(selector); i++)
        if (!node_is(node_get(labels, selector->u.map.members[i].key),
                     argo_text(selector->u.map.members[i].value)))
            return false;
    return true;
}

struct argo_list *argo_services(struct arena *arena, const struct argo_objects *all,
                                const struct argo_object *from, const struct node *labels)
{
    struct argo_list *list = NULL, *item;

    for (size_t k = 0; k < node_member_count(labels); k++) {
        struct name_matches m = name_index_find(&all->by_label, label_key(labels, k, from->ns));

        for (size_t i; name_matches_next(&m, &i);) {
            const struct argo_object *o = &all->items[i];

            if (!argo_is_beside(from, o) || !selects(selector_of(o), labels) ||
                (item = arena_alloc(arena, sizeof *item)) == NULL)
                continue;
            *item = (struct argo_list){o, list};
            list = item;
        }
    }
    return list;
}

const struct argo_object *argo_scaler_of(const struct argo_objects *all,
                                         const struct argo_object *from, const char *kind,
                                         const char *name, bool is_vertical)
{
    struct name_matches m =
        name_index_find(&all->by_target, (struct name_key){kind, name, from->ns});

    for (size_t i; name_matches_next(&m, &i);)
        if (is_vertical_scaler(&all->items[i]) == is_vertical &&
            argo_is_beside(from, &all->items[i]))
            return &all->items[i];
    return NULL;
}

const struct argo_object *argo_autoscaler(const struct argo_objects *all,
                                          const struct argo_object *rollout)
{
    return argo_scaler_of(all, rollout, "Rollout", rollout->name, false);
}

/* ---- places in an object ---- */

struct argo_at argo_member(struct argo_at at, const char *name)
{
    const struct node *member = argo_get(at.node, name);

    return (struct argo_at){at.object, member ? member : at.node};
}

/* NULL if `wanted` is not below `n`. */
static const char *path_below(struct arena *arena, const struct node *n, const struct node *wanted)
{
    const char *rest;

    if (n == wanted)
        return "";
    for (size_t i = 0; i < node_length(n); i++)
        if ((rest = path_below(arena, n->u.list.items[i], wanted)) != NULL)
            return arena_printf(arena, "[%zu]%s", i, rest);
    for (size_t i = 0; n->kind == NODE_MAP && i < n->u.map.count; i++)
        if ((rest = path_below(arena, n->u.map.members[i].value, wanted)) != NULL)
            return arena_printf(arena, ".%.80s%s", n->u.map.members[i].key, rest);
    return NULL;
}

const char *argo_path(struct arena *arena, struct argo_at at)
{
    const char *path = path_below(arena, at.object->root, at.node);

    return path ? path : "";
}
