#include "tools/argo/objects.h"

#include "adapters/base/chars.h"
#include "adapters/base/resource.h"
#include "adapters/yaml/node.h"
#include "adapters/manifest/labels.h"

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

/* ---- finding objects ---- */

static bool is_vertical_scaler(const struct object *o)
{
    return strcmp(o->kind, "VerticalPodAutoscaler") == 0;
}

const struct node *argo_scale_target(const struct object *o)
{
    if (is_vertical_scaler(o))
        return node_at(o->root, "spec", "targetRef", NULL);
    if (strcmp(o->kind, "HorizontalPodAutoscaler") == 0 || strcmp(o->kind, "ScaledObject") == 0)
        return node_at(o->root, "spec", "scaleTargetRef", NULL);
    return NULL;
}

static const struct node *selector_of(const struct object *o)
{
    return strcmp(o->kind, "Service") == 0 ? node_at(o->root, "spec", "selector", NULL) : NULL;
}

static struct object_walk with_label(const struct objects *set, const struct member *label,
                                     const char *ns)
{
    return objects_walk(set,
                        (struct object_query){label->key, argo_text(label->value), ns, NULL, NULL});
}

static void file_under(struct objects *set, const char *kind, const char *name, struct object *o)
{
    struct object entry = *o;

    entry.kind = kind;
    entry.name = name;
    entry.summary = o;
    (void)objects_add(set, entry); /* the arena remembers a failure */
}

/*
 * Index each Service under the rarest label of its selector, because many Services share a label
 * such as the release's name. Returns false when the arena is full.
 */
static bool index_services(struct argo_objects *all)
{
    struct objects uses = {.arena = all->set.arena};

    for (size_t i = 0; i < all->set.count; i++) {
        const struct node *selector = selector_of(&all->set.items[i]);

        for (size_t k = 0; k < node_member_count(selector); k++)
            file_under(&uses, selector->u.map.members[k].key,
                       argo_text(selector->u.map.members[k].value), &all->set.items[i]);
    }
    if (!objects_index(&uses))
        return false;
    for (size_t i = 0; i < all->set.count; i++) {
        const struct node *selector = selector_of(&all->set.items[i]);
        const struct member *rarest = NULL;
        ptrdiff_t fewest = PTRDIFF_MAX;

        for (size_t k = 0; k < node_member_count(selector); k++) {
            const struct object_range r = with_label(&uses, &selector->u.map.members[k], NULL).rest;

            if (r.end - r.at < fewest) {
                fewest = r.end - r.at;
                rarest = &selector->u.map.members[k];
            }
        }
        if (rarest)
            file_under(&all->services, rarest->key, argo_text(rarest->value), &all->set.items[i]);
    }
    return objects_index(&all->services);
}

bool argo_objects_index(struct argo_objects *all)
{
    all->scalers = all->vertical_scalers = all->services =
        (struct objects){.arena = all->set.arena};
    for (size_t i = 0; i < all->set.count; i++) {
        struct object *o = &all->set.items[i];
        const struct node *target = argo_scale_target(o);
        const char *kind = argo_text(node_get(target, "kind")); /* KEDA has a default */

        if (argo_kind_of(o->root) == ARGO_CLUSTER_TEMPLATE)
            o->ns = NULL;
        if (target)
            file_under(is_vertical_scaler(o) ? &all->vertical_scalers : &all->scalers,
                       *kind ? kind : "Deployment", argo_text(node_get(target, "name")), o);
    }
    return objects_index(&all->set) && objects_index(&all->scalers) &&
           objects_index(&all->vertical_scalers) && index_services(all) &&
           !arena_failed(all->set.arena);
}

const struct object *argo_find(const struct argo_objects *all, const struct object *from,
                               const char *kind, const char *name, bool *ret_several)
{
    const struct object_match m =
        objects_find(&all->set, (struct object_query){kind, name, from->ns, NULL, from});

    if (ret_several)
        *ret_several = m.is_tied;
    return m.is_tied ? NULL : m.object;
}

const struct object *argo_first(const struct argo_objects *all, const struct object *from,
                                const char *kind)
{
    struct object_walk w =
        objects_walk(&all->set, (struct object_query){.kind = kind, .from = from});

    return objects_next(&w);
}

struct argo_list *argo_services(struct arena *arena, const struct argo_objects *all,
                                const struct object *from, const struct node *labels)
{
    struct argo_list *list = NULL, *item;

    for (size_t k = 0; k < node_member_count(labels); k++) {
        struct object_walk w = with_label(&all->services, &labels->u.map.members[k], from->ns);

        for (const struct object *entry; (entry = objects_next(&w)) != NULL;) {
            const struct object *o = entry->summary;

            if (place_distance(from->place, o->place) == PLACE_NONE ||
                objects_hide(&all->set, from, o) || !labels_include(labels, selector_of(o)) ||
                (item = arena_alloc(arena, sizeof *item)) == NULL)
                continue;
            *item = (struct argo_list){o, list};
            list = item;
        }
    }
    return list;
}

const struct object *argo_scaler_of(const struct argo_objects *all, const struct object *from,
                                    const char *kind, const char *name, bool is_vertical)
{
    const struct object_match m =
        objects_find(is_vertical ? &all->vertical_scalers : &all->scalers,
                     (struct object_query){kind, name, from->ns, NULL, from});

    return m.object && !m.is_elsewhere ? m.object->summary : NULL;
}

const struct object *argo_autoscaler(const struct argo_objects *all, const struct object *rollout)
{
    return argo_scaler_of(all, rollout, "Rollout", rollout->name, false);
}

/* ---- places in an object ---- */

struct argo_at argo_member(struct argo_at at, const char *name)
{
    const struct node *member = argo_get(at.node, name);

    return (struct argo_at){at.object, member ? member : at.node};
}

/* Return the path from `n` down to `wanted`, or NULL if `wanted` is not below `n`. */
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
