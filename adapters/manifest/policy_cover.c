#include "adapters/manifest/policy_cover.h"

#include <string.h>

#include "adapters/base/json_build.h"

static size_t count_only_in(const cJSON *names, const cJSON *others)
{
    size_t count = 0;

    for (const cJSON *name = names->child; name != NULL; name = name->next)
        count += !json_list_holds(others, name->valuestring);
    return count;
}

bool policy_is_named_after(const char *copy, const char *name, const char *suffix)
{
    for (const char *at = strstr(copy, suffix); at != NULL; at = strstr(at + 1, suffix)) {
        const size_t len = (size_t)(at - copy);

        if (strncmp(copy, name, len) == 0 && strcmp(at + strlen(suffix), name + len) == 0)
            return true;
    }
    return false;
}

bool policy_is_covered(const char *name, struct policy_names names, const char *suffix, bool counts)
{
    size_t copies;

    for (const cJSON *other = names.after->child; other != NULL; other = other->next) {
        if (strcmp(other->valuestring, name) == 0 ||
            policy_is_named_after(other->valuestring, name, suffix))
            return true;
    }
    copies = counts ? count_only_in(names.after, names.before) : 0;
    return copies > 0 && copies >= count_only_in(names.before, names.after);
}

void policy_names_release(struct policy_names names)
{
    json_free(names.before);
    json_free(names.after);
}
