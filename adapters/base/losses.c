#include "adapters/base/losses.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

struct loss_object loss_object_of(const cJSON *object)
{
    const cJSON *metadata = json_get(object, "metadata");

    return (struct loss_object){json_text(object, "kind"), json_text(metadata, "namespace"),
                                json_text(metadata, "name")};
}

static char *copy_of(const char *text)
{
    return text ? build_dup(text) : nullptr;
}

static bool is_equal(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

static bool repeats(const struct losses *l, const struct takeover_loss *a,
                    const struct takeover_loss *b)
{
    return is_equal(a->text, b->text) &&
           (!l->keeps_each_place || (is_equal(a->kind, b->kind) && is_equal(a->ns, b->ns) &&
                                     is_equal(a->name, b->name) && is_equal(a->field, b->field)));
}

static void release_loss(struct takeover_loss *loss)
{
    free(loss->text);
    free(loss->what);
    free(loss->hint);
    free(loss->kind);
    free(loss->ns);
    free(loss->name);
    free(loss->field);
}

/* Append `loss`, unless it repeats another. Takes over its texts. */
static void take(struct losses *l, struct takeover_loss loss)
{
    for (size_t i = 0; i < l->count; i++) {
        if (repeats(l, &l->items[i], &loss)) {
            release_loss(&loss);
            return;
        }
    }
    l->items = or_abort(realloc(l->items, (l->count + 1) * sizeof *l->items));
    l->items[l->count++] = loss;
}

__attribute__((format(printf, 1, 0))) static char *text_of(const char *format, va_list args)
{
    struct strbuf buffer = STRBUF_INIT;
    char *text;

    strbuf_addv(&buffer, format, args);
    text = build_dup(strbuf_str(&buffer));
    strbuf_release(&buffer);
    return text;
}

void losses_reportv(struct losses *l, const struct loss_report *report, const char *format,
                    va_list args)
{
    char *what = text_of(format, args);

    take(l, (struct takeover_loss){.effect = report->effect,
                                   .reason = report->reason,
                                   .text = build_text("%s: %s", what, report->edit),
                                   .rule = report->rule,
                                   .what = what,
                                   .hint = build_dup(report->hint ? report->hint : report->edit),
                                   .kind = copy_of(report->object.kind),
                                   .ns = copy_of(report->object.ns),
                                   .name = copy_of(report->object.name),
                                   .field = copy_of(report->field)});
}

void losses_report(struct losses *l, const struct loss_report *report, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    losses_reportv(l, report, format, args);
    va_end(args);
}

void losses_add(struct losses *l, enum loss_effect effect, const char *reason, const char *format,
                ...)
{
    va_list args;

    va_start(args, format);
    take(l,
         (struct takeover_loss){.effect = effect, .reason = reason, .text = text_of(format, args)});
    va_end(args);
}

void losses_add_all(struct losses *to, const struct losses *from)
{
    for (size_t i = 0; i < from->count; i++) {
        const struct takeover_loss *loss = &from->items[i];

        take(to, (struct takeover_loss){loss->effect, loss->reason, copy_of(loss->text), loss->rule,
                                        copy_of(loss->what), copy_of(loss->hint),
                                        copy_of(loss->kind), copy_of(loss->ns), copy_of(loss->name),
                                        copy_of(loss->field)});
    }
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
        release_loss(&l->items[i]);
    free(l->items);
    *l = (struct losses){0};
}
