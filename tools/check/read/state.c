/* What every part of a check may ask of its state. */
#include "tools/check/state.h"

#include <stdarg.h>

const struct check_options *check_options(const struct check *c)
{
    return &c->options;
}

struct ladder_cache **check_ladders(struct check *c)
{
    return &c->ladders;
}

struct arena *check_scratch(struct check *c)
{
    return c->doc;
}

uint32_t check_file_index(const struct check *c)
{
    return (uint32_t)(c->file_count - 1);
}

const char *check_file_name(const struct check *c, uint32_t index)
{
    return c->files[index];
}

const struct file_home *check_home_of(const struct check *c)
{
    return &c->home;
}

const char *check_text(struct check *c, const char *format, ...)
{
    const char *text;
    va_list args;

    va_start(args, format);
    text = arena_vprintf(c->keep, format, args);
    va_end(args);
    if (text == NULL)
        c->no_memory = true;
    return text ? text : "";
}
