#include "adapters/metrics/query_tags.h"

#include <string.h>

#include "adapters/base/words.h"

#define TAG_ENDS "{},() \t\n"

/* One KEY:VALUE between the braces of a query. */
struct tag {
    const char *key, *value;
    size_t key_len, value_len;
};

/* Is this a tag that has the same value for the primary and the target? */
static bool is_shared_key(const struct tag *t)
{
    static const char *const keys[] = {"service",           "env",
                                       "kube_namespace",    "namespace",
                                       "kube_cluster_name", "cluster_name",
                                       "kube_app_instance", "kube_container_name",
                                       "resource_name",     "http.status_code",
                                       "http.status_class", "http.method",
                                       "short_image",       NULL};

    return part_is_one_of(t->key, t->key_len, keys);
}

/* Is the tag's value a pattern such as "web*" or "web-*", which matches web-primary too? */
static bool is_wide_pattern(const struct tag *t, const char *target)
{
    static const char *const ends[] = {"*", "-*", NULL};
    const size_t len = strlen(target);

    return t->value_len > len && strncmp(t->value, target, len) == 0 &&
           part_is_one_of(t->value + len, t->value_len - len, ends);
}

static bool may_select_one(const struct tag *t, const char *target)
{
    return !is_shared_key(t) && !is_wide_pattern(t, target);
}

/* Does the query have a series in Datadog's form AGGREGATOR:NAME{TAGS}? */
static bool is_datadog(const char *query)
{
    static const char *const aggregators[] = {"sum:", "avg:", "max:", "min:", "count:", "p50:",
                                              "p75:", "p90:", "p95:", "p99:", NULL};

    for (const char *const *a = aggregators; *a; a++) {
        const char *name = strstr(query, *a);

        if (name && name[strcspn(name, TAG_ENDS)] == '{')
            return true;
    }
    return false;
}

bool query_tags_select_both(const char *query, const char *target)
{
    bool in_braces = false, names_target = false;

    if (!*target || !is_datadog(query) || strstr(query, "canary") || strstr(query, "primary"))
        return false;
    for (const char *at = query; *at;) {
        const size_t len = strcspn(at, TAG_ENDS);
        const char *colon = memchr(at, ':', len);

        if (in_braces && colon) {
            const char *key = at + (*at == '!');
            const struct tag t = {key, colon + 1, (size_t)(colon - key),
                                  (size_t)(at + len - colon - 1)};

            if (may_select_one(&t, target))
                return false;
            names_target |= strncmp(t.value, target, strlen(target)) == 0;
        }
        at += len;
        in_braces = *at == '{' || (in_braces && *at != '}');
        at += *at != '\0';
    }
    /* Traces are of requests. Another series without the name may be of a database. */
    return names_target || strstr(query, ":trace.") != NULL;
}
