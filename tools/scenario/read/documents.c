/* What a document is: an object, a scenario, or something of another program. */
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/manifest/sops.h"
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/objects.h"

bool is_object(const struct node *n)
{
    return node_get(n, "apiVersion") && node_get(n, "kind");
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits how deep Lists are */
void document_each_object(struct document doc, void (*take)(void *ctx, const struct document *doc),
                          void *ctx)
{
    const struct node *items = node_get(doc.root, "items");

    if (ends_with(node_text(node_get(doc.root, "kind")), "List") && items &&
        items->kind == NODE_LIST) {
        for (size_t i = 0; i < items->u.list.count; i++) {
            doc.root = items->u.list.items[i];
            document_each_object(doc, take, ctx);
        }
    } else if (is_object(doc.root) && !sops_hides_object(doc.root)) {
        doc.line = doc.root->line;
        take(ctx, &doc);
    }
}

static size_t count_keys(const struct node *map, const char *const *keys)
{
    size_t count = 0;

    for (; *keys; keys++)
        count += node_get(map, *keys) != NULL;
    return count;
}

bool is_helm_preamble(const struct node *root)
{
    static const char *const keys[] = {"Pulled", "Digest", "WARNING", "LAST DEPLOYED", NULL};

    if (node_get(root, "HOOKS") && node_get(root, "MANIFEST")) /* its values may have any key */
        return true;
    return count_keys(root, keys) > 0 && !node_get(root, "kind") &&
           count_keys(root, scenario_keys) == 0;
}

/*
 * Check whether a member of the map has a boolean `enabled`. Charts switch their parts on with
 * `enabled: true`, and no block of a scenario has that.
 */
static bool has_chart_switch(const struct node *map)
{
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct node *value = node_get(map->u.map.members[i].value, "enabled");

        if (value && value->kind == NODE_BOOL)
            return true;
    }
    return false;
}

static bool has_only_scenario_keys(const struct node *n)
{
    return n->kind == NODE_MAP && n->u.map.count > 0 &&
           count_keys(n, scenario_keys) == n->u.map.count && !has_chart_switch(n);
}

const struct node *scenario_root(const struct documents *docs)
{
    for (size_t i = 0; i < docs->count; i++)
        if (has_only_scenario_keys(docs->items[i].root))
            return docs->items[i].root;
    return NULL;
}

static bool has_key_like(const struct node *map, const char *key, size_t edits)
{
    for (size_t i = 0; i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        if (name_distance(m->key, m->key_len, key, strlen(key), edits) <= edits)
            return true;
    }
    return false;
}

/* Check whether the document gives its Canary as a path, as a whole object or in a list. */
static bool refers_to_canary(const struct node *root)
{
    const struct node *canary = node_get(root, "canary");

    return node_str(canary) || node_get(canary, "from") || is_object(canary) ||
           node_item(canary, 0) || node_item(node_get(root, "manifests"), 0);
}

static bool has_canary_spec(const struct node *root)
{
    static const char *const marks[] = {"analysis", "canaryAnalysis", "skipAnalysis", "targetRef",
                                        NULL};
    const struct node *canary = node_get(root, "canary");

    return canary && canary->kind == NODE_MAP && count_keys(canary, marks) > 0;
}

bool may_be_scenario(const struct node *root)
{
    if (root->kind != NODE_MAP || has_chart_switch(root))
        return false;
    if (has_canary_spec(root))
        return true;
    return has_only_scenario_keys(root) &&
           (node_get(root, "canary") || node_get(root, "manifests") ||
            node_at(root, "model", "versions", NULL));
}

/*
 * Check whether the document has typical keys of a scenario, such as `canary` or `expect.phase`.
 * `expect` and `timeline` alone are not enough, because other programs have those keys too.
 */
static bool has_second_sign(const struct node *root)
{
    static const char *const subjects[] = {"canary", "canaries", "manifests", NULL};
    static const char *const of_ours[] = {"phase",        "phases",       "weights", "promoted",
                                          "canaryWeight", "failedChecks", "never",   NULL};
    const struct node *step, *first_run = node_item(node_get(root, "runs"), 0);

    for (const char *const *key = subjects; *key; key++)
        if (has_key_like(root, *key, 1))
            return true;
    for (size_t i = 0; (step = node_item(node_get(root, "timeline"), i)) != NULL; i++)
        if (node_get(step, "at") && node_get(step, "deploy"))
            return true;
    return count_keys(node_get(root, "expect"), of_ours) > 0 ||
           count_keys(node_get(first_run, "expect"), of_ours) > 0 ||
           node_at(root, "model", "versions", NULL);
}

bool is_meant_as_scenario(const struct node *root, bool is_named)
{
    static const char *const story[] = {"timeline", "expect", "swarm", NULL};
    static const char *const also_in_values[] = {"canary", "provider", "clusterName", NULL};
    static const char *const never_in_values[] = {"trace",   "runs",   "world",
                                                  "deviate", "comply", NULL};

    if (root->kind != NODE_MAP || node_get(root, "kind"))
        return false;
    if (count_keys(root, story) > 0 || node_get(node_item(node_get(root, "runs"), 0), "expect"))
        return is_named || has_second_sign(root);
    if (has_chart_switch(root))
        return false;
    if (refers_to_canary(root))
        return true;
    if (may_be_scenario(root) && count_keys(root, never_in_values) > 0)
        return true;
    if (!has_canary_spec(root))
        return false;
    if (has_only_scenario_keys(root))
        return is_named || count_keys(root, also_in_values) < root->u.map.count;
    return has_key_like(root, "expect", 2) || has_key_like(root, "timeline", 2) ||
           node_at(root, "model", "versions", NULL);
}

static bool lists_scenario(const struct node *list)
{
    const struct node *item;

    for (size_t i = 0; (item = node_item(list, i)) != NULL; i++)
        if ((node_get(item, "expect") || node_get(item, "timeline") || node_get(item, "runs") ||
             (has_only_scenario_keys(item) &&
              (node_get(item, "metrics") || node_get(item, "model")))) &&
            is_meant_as_scenario(item, false))
            return true;
    return false;
}

/*
 * Check whether a member is a scenario's `runs` or `timeline`, perhaps misspelt. Their entries have
 * `expect` too, but are not scenarios. For a misspelt key, "unknown field" is the better error.
 */
static bool is_part_of_scenario(const struct member *m)
{
    static const char *const lists[] = {"runs", "timeline", NULL};

    return is_one_of(m->key, lists) ||
           (nearest_name(m->key, m->key_len, lists) && !node_get(node_item(m->value, 0), "canary"));
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits how deep maps are */
bool is_list_of_scenarios(const struct node *root)
{
    const size_t count = root->kind == NODE_MAP && !is_object(root) ? root->u.map.count : 0;

    for (size_t i = 0; i < count; i++) {
        const struct member *m = &root->u.map.members[i];

        if (is_list_of_scenarios(m->value) && !is_part_of_scenario(m))
            return true;
    }
    return lists_scenario(root);
}
