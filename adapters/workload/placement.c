#include "adapters/workload/placement.h"

#include <string.h>

#include "adapters/base/json_build.h"

#define REQUIRED "requiredDuringSchedulingIgnoredDuringExecution"
#define PREFERRED "preferredDuringSchedulingIgnoredDuringExecution"

/* ---- which pods a rule selects ---- */

static bool has_operator(const cJSON *expression, const char *name)
{
    return strcmp(json_text(expression, "operator"), name) == 0;
}

static bool expression_matches(const cJSON *expression, const cJSON *labels)
{
    const char *value = json_str(labels, json_text(expression, "key"));
    const bool is_listed = value && json_list_holds(json_get(expression, "values"), value);

    if (has_operator(expression, "In"))
        return is_listed;
    if (has_operator(expression, "NotIn"))
        return !is_listed;
    return has_operator(expression, "Exists") == (value != NULL);
}

static bool selector_matches(const cJSON *selector, const cJSON *labels)
{
    bool matches = cJSON_IsObject(selector);
    const cJSON *item;

    for (item = build_members(json_get(selector, "matchLabels")); item != NULL; item = item->next)
        matches = matches && json_equal(item, json_get(labels, item->string));
    cJSON_ArrayForEach(item, json_get(selector, "matchExpressions"))
    {
        matches = matches && expression_matches(item, labels);
    }
    return matches;
}

/* Can the rule select pods in the namespace `ns`? A namespaceSelector is checked only for the name,
 * because the namespace's other labels are not known here. */
static bool covers_namespace(const cJSON *rule, const char *ns)
{
    const cJSON *names = json_get(rule, "namespaces");
    const cJSON *selector = json_get(rule, "namespaceSelector");

    if (json_list_holds(names, ns))
        return true;
    if (!cJSON_IsObject(selector))
        return json_is_empty(names);
    return strcmp(json_str_or(json_get(selector, "matchLabels"), "kubernetes.io/metadata.name", ns),
                  ns) == 0;
}

static bool selects(const cJSON *rule, const char *ns, const cJSON *labels)
{
    return covers_namespace(rule, ns) && selector_matches(json_get(rule, "labelSelector"), labels);
}

bool placement_is_revision_label(const char *key)
{
    return strcmp(key, "pod-template-hash") == 0 || strcmp(key, "controller-revision-hash") == 0;
}

/* Is each label in `keys` the same on the target's and the primary's pods (if `equal`), or is each
 * one different (if not)? A label that the target's pods lack is ignored, but a revision hash label
 * always counts as different. */
static bool keys_compare(const cJSON *keys, const struct placement_sides *sides, bool equal)
{
    const cJSON *item;

    cJSON_ArrayForEach(item, keys)
    {
        const char *key = cJSON_IsString(item) ? item->valuestring : "";
        const cJSON *own = json_get(sides->target, key);

        if (placement_is_revision_label(key)
                ? equal
                : own && json_equal(own, json_get(sides->primary, key)) != equal)
            return false;
    }
    return true;
}

const char *placement_avoids_primary(const cJSON *pod_spec, const struct placement_sides *sides)
{
    const cJSON *rule;

    cJSON_ArrayForEach(rule, json_at(pod_spec, "affinity", "podAntiAffinity", REQUIRED, NULL))
    {
        if (selects(rule, sides->ns, sides->primary) &&
            keys_compare(json_get(rule, "matchLabelKeys"), sides, true) &&
            keys_compare(json_get(rule, "mismatchLabelKeys"), sides, false))
            return json_text(rule, "topologyKey");
    }
    return NULL;
}

/* ---- rewriting ---- */

static void follow_expression(cJSON *expression, const struct placement_sides *sides)
{
    const char *key = json_text(expression, "key");
    const cJSON *target = json_get(sides->target, key);
    const cJSON *primary = json_get(sides->primary, key);
    const bool excludes = has_operator(expression, "NotIn");
    const cJSON *value;
    cJSON *values;

    if (target == NULL || primary == NULL || json_get(expression, "values") == NULL)
        return;
    values = build_list(NULL);
    cJSON_ArrayForEach(value, json_get(expression, "values"))
    {
        if (json_equal(value, target))
            build_append(values, build_copy(primary));
        else /* a rule that excludes the other side still does */
            build_append(values,
                         build_copy(excludes && json_equal(value, primary) ? target : value));
    }
    build_set(expression, "values", values);
}

/* Rewrite the label selector of an affinity term or spread constraint for the primary's pods. A
 * rule that selects the pods of both the target and the primary, or of neither, needs no change. */
static void follow_rule(cJSON *rule, const struct placement_sides *sides)
{
    const cJSON *selector = json_get(rule, "labelSelector");
    cJSON *labels = json_get(selector, "matchLabels");
    cJSON *expression;

    if (selects(rule, sides->ns, sides->target) == selects(rule, sides->ns, sides->primary))
        return;
    for (const cJSON *label = build_members(sides->target); label != NULL; label = label->next) {
        if (json_equal(label, json_get(labels, label->string)))
            build_set(labels, label->string, build_copy(json_get(sides->primary, label->string)));
    }
    cJSON_ArrayForEach(expression, json_get(selector, "matchExpressions"))
    {
        follow_expression(expression, sides);
    }
}

void placement_follow_labels(cJSON *pod_spec, const struct placement_sides *sides)
{
    static const char *const affinities[] = {"podAffinity", "podAntiAffinity"};
    cJSON *rule;

    cJSON_ArrayForEach(rule, json_get(pod_spec, "topologySpreadConstraints"))
    {
        follow_rule(rule, sides);
    }
    for (size_t i = 0; i < sizeof affinities / sizeof *affinities; i++) {
        cJSON_ArrayForEach(rule, json_at(pod_spec, "affinity", affinities[i], REQUIRED, NULL))
        {
            follow_rule(rule, sides);
        }
        cJSON_ArrayForEach(rule, json_at(pod_spec, "affinity", affinities[i], PREFERRED, NULL))
        {
            follow_rule(json_get(rule, "podAffinityTerm"), sides);
        }
    }
}
