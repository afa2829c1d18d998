#include "adapters/router/testers.h"

#include <string.h>

int64_t testers_weight(int64_t weight)
{
    return weight > 0 ? 100 : 0;
}

cJSON *testers_match(const struct spec *spec)
{
    cJSON *value;

    if (spec->tester_header == NULL)
        return NULL;
    value = build_object("exact", build_str(spec->tester_value), NULL);
    return build_list(build_object("headers", build_object(spec->tester_header, value, NULL), NULL),
                      NULL);
}

/*
 * Does the rule's first match test the header that coalmine.dev/testers names? Istio has a map of
 * headers, and the Gateway API a list.
 */
bool testers_own_rule(const struct spec *spec, const cJSON *rule)
{
    const cJSON *matches = json_get(rule, json_get(rule, "matches") ? "matches" : "match");
    const cJSON *header;

    if (spec->tester_header == NULL)
        return false;
    cJSON_ArrayForEach(header, json_get(cJSON_GetArrayItem(matches, 0), "headers"))
    {
        if (strcmp(header->string ? header->string : json_text(header, "name"),
                   spec->tester_header) == 0)
            return true;
    }
    return false;
}

static bool is_astray(const struct call *c, const cJSON *rule, int64_t weight)
{
    const cJSON *to;

    cJSON_ArrayForEach(to, json_get(rule, json_get(rule, "route") ? "route" : "backendRefs"))
    {
        const char *name = json_str_or(json_get(to, "destination"), "host", json_text(to, "name"));

        if (strcmp(name, c->names.canary) == 0 && json_int(to, "weight", 0) != weight)
            return true;
        if (strcmp(name, c->names.primary) == 0 && json_int(to, "weight", 0) != 100 - weight)
            return true;
    }
    return false;
}

bool testers_are_astray(const struct call *c, const cJSON *rules, int64_t weight)
{
    const cJSON *rule;

    cJSON_ArrayForEach(rule, rules)
    {
        if (testers_own_rule(&c->request->canary->spec, rule) &&
            is_astray(c, rule, testers_weight(weight)))
            return true;
    }
    return false;
}
