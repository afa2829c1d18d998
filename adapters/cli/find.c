/* Find a verb by its name. */
#include <string.h>

#include "adapters/base/diag.h"
#include "adapters/cli/frame.h"

const struct verb *verb_find(const char *name)
{
    for (size_t i = 0; verbs[i]; i++)
        if (strcmp(verbs[i]->name, name) == 0)
            return verbs[i];
    return NULL;
}

const char *verb_nearest(const char *name)
{
    const char *names[64], *near;
    size_t count = 0, len = strlen(name);

    while (verbs[count] && count < 63) {
        names[count] = verbs[count]->name;
        count++;
    }
    names[count] = NULL;
    for (size_t i = 0; i < count; i++)
        if (len >= 2 && strncmp(names[i], name, len) == 0)
            return names[i]; /* who types `sim` means `simulate` */
    near = nearest_name(name, len, names);
    return near && near[0] == name[0] ? near : NULL; /* of short words many are near */
}
