#include "adapters/router/ab_match.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "adapters/router/features.h"

static bool can_match(const struct provider_features *f, const cJSON *entry)
{
    return (f->ab_headers != 0 && !json_is_empty(json_get(entry, "headers"))) ||
           (f->ab_query_params != 0 && !json_is_empty(json_get(entry, "queryParams"))) ||
           (f->ab_source_labels && !json_is_empty(json_get(entry, "sourceLabels")));
}

static bool is_without_conditions(const cJSON *entry)
{
    for (const cJSON *m = build_members(entry); m != NULL; m = m->next) {
        if (!json_is_empty(m))
            return false;
    }
    return true;
}

int ab_match_check(struct call *c)
{
    const struct provider_features *f = provider_features_find(c->provider);
    bool known = false;
    size_t i = 0;

    if (c->match == NULL || f == NULL || f->ab == MATCH_LOGIC_NONE || f->forced_blue_green ||
        !deviates(c->options, REFUSE_EMPTY))
        return 0;
    for (const cJSON *entry = c->match->child; entry != NULL; entry = entry->next, i++) {
        if (is_without_conditions(entry))
            return plan_fail(c->plan, -EINVAL,
                             "analysis.match[%zu] has no headers, queryParams or sourceLabels; "
                             "everybody would reach the canary",
                             i);
        known |= can_match(f, entry);
    }
    if (known)
        return 0;
    return plan_fail(c->plan, -EINVAL,
                     "analysis.match has nothing that provider %s can match; everybody would reach "
                     "the canary",
                     c->provider);
}

static bool is_map(const char *member)
{
    return strcmp(member, "headers") == 0 || strcmp(member, "queryParams") == 0 ||
           strcmp(member, "sourceLabels") == 0 || strcmp(member, "withoutHeaders") == 0;
}

/*
 * Copy the member `one` into `map`, replacing any of that name. If `headers` is true, names are
 * compared without regard to case.
 */
static void take_over(cJSON *map, const cJSON *one, bool headers)
{
    cJSON *next;

    for (cJSON *m = map->child; headers && m != NULL; m = next) {
        next = m->next;
        if (strcasecmp(m->string, one->string) == 0)
            json_free(cJSON_DetachItemViaPointer(map, m));
    }
    build_set(map, one->string, build_copy(one));
}

cJSON *ab_match_join(const cJSON *condition, const cJSON *service)
{
    cJSON *joined = build_copy(service);

    for (const cJSON *m = build_members(condition); m != NULL; m = m->next) {
        cJSON *given = json_get(joined, m->string);

        if (!is_map(m->string) || json_is_empty(given)) {
            build_set(joined, m->string, build_copy(m));
            continue;
        }
        for (const cJSON *one = m->child; one != NULL; one = one->next)
            take_over(given, one, strcmp(m->string, "headers") == 0);
    }
    return joined;
}
