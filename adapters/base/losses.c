#include "adapters/base/losses.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

void losses_add(struct losses *l, enum loss_effect effect, const char *reason, const char *format,
                ...)
{
    struct strbuf text = STRBUF_INIT;
    va_list args;
    size_t i = 0;

    va_start(args, format);
    strbuf_addv(&text, format, args);
    va_end(args);
    while (i < l->count && strcmp(l->items[i].text, strbuf_str(&text)) != 0)
        i++;
    if (i == l->count) {
        l->items = or_abort(realloc(l->items, (l->count + 1) * sizeof *l->items));
        l->items[l->count++] = (struct takeover_loss){effect, reason, build_dup(strbuf_str(&text))};
    }
    strbuf_release(&text);
}

void losses_add_all(struct losses *to, const struct losses *from)
{
    for (size_t i = 0; i < from->count; i++)
        losses_add(to, from->items[i].effect, from->items[i].reason, "%s", from->items[i].text);
}

const char *losses_first_stop(const struct losses *l)
{
    for (size_t i = 0; i < l->count; i++) {
        if (l->items[i].effect == LOSS_STOPS)
            return l->items[i].text;
    }
    return NULL;
}

void losses_release(struct losses *l)
{
    for (size_t i = 0; i < l->count; i++)
        free(l->items[i].text);
    free(l->items);
    *l = (struct losses){0};
}
