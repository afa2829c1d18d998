/* The annotations coalmine.dev/... of a Canary: CM312 and CM22x. */
#include <string.h>

#include "adapters/check/internal.h"
#include "adapters/manifest/annotations.h"
#include "engine/calendar.h"
#include "engine/pace.h"

static const char *path_of(struct check *c, const struct member *m)
{
    return check_text(c, ".metadata.annotations.%s", m->key);
}

/* What the operator would say: the reader of Canaries itself was asked. */
static void unreadable(struct check *c, const struct canary_view *v, const struct member *m)
{
    for (size_t i = 0; i < v->unreadable.count; i++) {
        const struct diag *d = &v->unreadable.items[i];

        if (d->line == m->value->line && d->col == m->value->col)
            check_find(c, CM312, m->value, path_of(c, m),
                       d->hint ? check_text(c, "%s", d->hint) : NULL, "%s", d->what);
    }
}

/* Only what is nearly a known name is reported, because the operator has annotations of its own. */
static void misspelt(struct check *c, const struct member *m)
{
#define NAME(name, id) name,
    static const char *const names[] = {POLICY_ANNOTATIONS(NAME) NULL};
    const char *slash = strchr(m->key, '/'), *near;

    if (!slash || strncmp(m->key, "coalmine", strlen("coalmine")) != 0)
        return;
    near = nearest_name(slash + 1, strlen(slash + 1), names);
    if (near)
        check_find(c, CM221, m->value, path_of(c, m),
                   check_text(c, "did you mean " ANNOTATION_PREFIX "%s?", near),
                   "no annotation is called %.80s, so it has no effect", m->key);
}

static void short_window(struct check *c, const struct spec *s, const struct member *m)
{
    ms_t length_ms = pace_release_ms(s);

    if (calendar_next_start(s->calendar, 0, length_ms) == MS_NEVER)
        check_find(c, CM220, m->value, path_of(c, m), "widen a window, or shorten the release",
                   "a release takes %lld minutes and fits none of these windows, so none starts",
                   (long long)((length_ms - 1) / CALENDAR_MINUTE_MS) + 1);
}

void rules_annotations(struct check *c, const struct canary_view *v)
{
    const struct node *map = node_get(v->metadata, "annotations");
    const struct spec *s = &v->said.spec;

    for (size_t i = 0; map && map->kind == NODE_MAP && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        if (is_policy_annotation(m->key))
            unreadable(c, v, m);
        else
            misspelt(c, m);
        if (s->calendar && strcmp(m->key, ANNOTATION_PREFIX "window") == 0)
            short_window(c, s, m);
    }
}
