#include "adapters/base/out_of_memory.h"

#include <cjson/cJSON.h>
#include <stdlib.h>
#include <unistd.h>

static void (*handler)(void);
static const char *_Atomic temporary;

void out_of_memory_set_handler(void (*end_process)(void))
{
    /* Only our own references to malloc lead to checked_allocators.c. */
    cJSON_Hooks hooks = {malloc, free};

    cJSON_InitHooks(&hooks);
    handler = end_process;
}

void out_of_memory_set_temporary(const char *path)
{
    temporary = path;
}

void out_of_memory_report(void)
{
    const char *path = temporary;

    if (!handler)
        return;
    if (path)
        (void)unlink(path);
    handler();
}
