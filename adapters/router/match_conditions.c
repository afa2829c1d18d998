#include "adapters/router/match_conditions.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/hash.h"

/* clang-format off */
/* Members of a match that have a condition for each name, and what such a name is. */
static const struct named_conditions {
    const char *member, *noun;
    bool ignores_case;
} named[] = {
    {"headers",        "header",          true},
    {"withoutHeaders", "excluded header", true},
    {"queryParams",    "query parameter", false},
    {"sourceLabels",   "source label",    false},
};
static const char *const single[] = {
    "method", "scheme", "authority", "sourceNamespace", "port", NULL};
/* clang-format on */

/* Hash a text, one of Istio's string matches, or a Gateway API match with a type and a value. */
static cJSON *hash_of(const cJSON *matcher)
{
    const bool is_regex = is_same_text(json_text(matcher, "type"), "RegularExpression");
    const cJSON *value = cJSON_IsObject(matcher) ? json_get(matcher, "value") : matcher;
    cJSON *same = value ? build_object(is_regex ? "regex" : "exact", build_copy(value), NULL)
                        : build_copy(matcher);
    char *text = or_abort(json_print_sorted(same));
    const uint32_t hash = fnv1a_32_text(FNV1A_32_INIT, text);

    free(text);
    json_free(same);
    return build_int(hash);
}

static void add_named(cJSON *conditions, const struct named_conditions *kind, const cJSON *matchers)
{
    for (const cJSON *m = matchers ? matchers->child : NULL; m != NULL; m = m->next) {
        char *name = build_text("%s %s", kind->noun, m->string ? m->string : json_text(m, "name"));

        for (char *letter = name; kind->ignores_case && *letter != '\0'; letter++)
            *letter = (char)(*letter >= 'A' && *letter <= 'Z' ? *letter - 'A' + 'a' : *letter);
        build_set(conditions, name, hash_of(m));
        free(name);
    }
}

cJSON *match_conditions(const struct route_match *match)
{
    const bool has_any = match->when || node_get(match->node, "port") != NULL;
    cJSON *json, *conditions;

    if (!has_any)
        return NULL;
    json = match->node ? node_to_json(match->node) : NULL;
    conditions = build_object(NULL);
    for (size_t i = 0; i < sizeof named / sizeof *named; i++)
        add_named(conditions, &named[i], json_get(json, named[i].member));
    for (const char *const *member = single; *member != NULL; member++) {
        const cJSON *matcher = json_get(json, *member);

        /* The method of a gRPC service counts as a path. */
        if (matcher != NULL && !cJSON_IsNull(matcher) && json_get(matcher, "service") == NULL)
            build_set(conditions, *member, hash_of(matcher));
    }
    if (conditions->child == NULL && match->when) /* no Canary can repeat those of other kinds */
        build_set(conditions, "header or query", build_int(0));
    json_free(json);
    return conditions;
}

const char *match_conditions_lost(const cJSON *conditions, const cJSON *others)
{
    const cJSON *one = build_members(conditions);

    while (one != NULL && json_equal(one, json_get(others, one->string)))
        one = one->next;
    return one ? one->string : NULL;
}
