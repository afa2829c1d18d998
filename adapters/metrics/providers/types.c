#include "adapters/metrics/providers/types.h"

#include <string.h>

const struct metric_type *metric_type_find(const char *name)
{
    static const struct metric_type types[] = {
#define TYPE_ROW(name, needed, used) {#name, needed, (needed) | (used)},
        METRIC_TYPES(TYPE_ROW)
#undef TYPE_ROW
            {NULL, 0, SET_URL | SET_SECRET},
    };
    size_t i = 0;

    while (types[i].name && strcmp(types[i].name, name) != 0)
        i++;
    return &types[i];
}

bool metric_type_is_promql(const char *name)
{
    return name && (metric_type_find(name)->used & SET_PROMQL);
}

const char *metric_setting_words(enum metric_setting setting)
{
    return setting == SET_ADDRESS  ? "an address"
           : setting == SET_REGION ? "a region"
                                   : "credentials";
}

enum metric_setting metric_type_lacks(const char *type, unsigned given)
{
    static const enum metric_setting all[] = {SET_ADDRESS, SET_SECRET, SET_REGION};
    const struct metric_type *t = metric_type_find(type);

    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if ((t->needed & ~given & all[i]) && !(all[i] == SET_SECRET && (t->used & SET_AMBIENT)))
            return all[i];
    }
    return (enum metric_setting)0;
}

const char *const *metric_type_names(void)
{
    static const char *const names[] = {
#define TYPE_NAME(name, needed, used) #name,
        METRIC_TYPES(TYPE_NAME)
#undef TYPE_NAME
            NULL,
    };

    return names;
}
