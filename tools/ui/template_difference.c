#include "tools/ui/template_difference.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

static bool is_bookkeeping(const char *key)
{
    static const char *const keys[] = {"flagger-id", "pod-template-hash",
                                       "flagger.app/scale-to-zero", NULL};

    return is_one_of(key, keys) || starts_with(key, "coalmine.dev/") ||
           strstr(key, "toolkit.fluxcd.io") != NULL;
}

/*
 * Check whether `serving` is the primary's form of the name `target`. The primary's labels and
 * configs are called NAME-primary or NAME.TARGET-primary.
 */
static bool is_primary_name(const cJSON *target, const cJSON *serving)
{
    const char *rest;

    if (!cJSON_IsString(target) || !cJSON_IsString(serving) ||
        !starts_with(serving->valuestring, target->valuestring))
        return false;
    rest = serving->valuestring + strlen(target->valuestring);
    return strcmp(rest, "-primary") == 0 || (*rest == '.' && strstr(rest, "-primary") != NULL);
}

static bool find_in_value(struct strbuf *path, const cJSON *target, const cJSON *serving);

/*
 * Compare `target` and `serving`, the two values of the member or list item `name`. If they differ,
 * extend `path` to the first difference and return true. Otherwise leave `path` unchanged.
 */
static bool find_below(struct strbuf *path, const char *name, bool is_item, const cJSON *target,
                       const cJSON *serving)
{
    const size_t len = path->len;

    if (is_item || strpbrk(name, "./"))
        strbuf_addf(path, "[%s]", name);
    else
        strbuf_addf(path, "%s%s", len > 0 ? "." : "", name);
    if (find_in_value(path, target, serving))
        return true;
    path->len = len;
    if (path->data)
        path->data[len] = '\0';
    return false;
}

static bool find_in_members(struct strbuf *path, const cJSON *target, const cJSON *serving)
{
    for (const cJSON *m = build_members(target); m; m = m->next)
        if (!is_bookkeeping(m->string) &&
            find_below(path, m->string, false, m, json_get(serving, m->string)))
            return true;
    for (const cJSON *m = build_members(serving); m; m = m->next)
        if (!is_bookkeeping(m->string) && !json_get(target, m->string) &&
            find_below(path, m->string, false, NULL, m))
            return true;
    return false;
}

static bool has_item_named(const cJSON *list, const char *name)
{
    for (const cJSON *item = list ? list->child : NULL; item; item = item->next)
        if (is_same_text(json_str(item, "name"), name))
            return true;
    return false;
}

/*
 * Look for a difference between two lists. In `path`, an item appears by its name, or else by its
 * index.
 */
static bool find_in_items(struct strbuf *path, const cJSON *target, const cJSON *serving)
{
    const cJSON *a = target ? target->child : NULL, *b = serving ? serving->child : NULL;
    struct strbuf place = STRBUF_INIT;
    bool found = false;

    for (int i = 0; (a || b) && !found; i++) {
        const char *name = json_str(a, "name"), *other = json_str(b, "name");
        const bool is_other = !a || !b || (name && other && strcmp(name, other) != 0);
        const bool is_removed = !a || (name && other && is_other && has_item_named(serving, name));

        strbuf_clear(&place);
        if (is_removed ? other : name)
            strbuf_adds(&place, is_removed ? other : name);
        else
            strbuf_addf(&place, "%d", i);
        if (is_other && !is_primary_name(json_get(a, "name"), json_get(b, "name"))) {
            strbuf_addf(path, "[%s]", strbuf_str(&place));
            found = true;
        } else {
            found = find_below(path, strbuf_str(&place), true, a, b);
        }
        a = a ? a->next : NULL;
        b = b ? b->next : NULL;
    }
    strbuf_release(&place);
    return found;
}

static bool find_in_value(struct strbuf *path, const cJSON *target, const cJSON *serving)
{
    if (cJSON_IsObject(target) || cJSON_IsObject(serving))
        return find_in_members(path, target, serving);
    if (cJSON_IsArray(target) || cJSON_IsArray(serving))
        return find_in_items(path, target, serving);
    if (target == NULL || cJSON_IsNull(target))
        return serving != NULL && !cJSON_IsNull(serving);
    return !json_equal(target, serving) && !is_primary_name(target, serving);
}

const char *template_difference(struct arena *arena, const cJSON *target, const cJSON *serving)
{
    struct strbuf path = STRBUF_INIT;
    const char *found = NULL;

    if (find_in_value(&path, target, serving))
        found = arena_strdup(arena, strbuf_str(&path));
    strbuf_release(&path);
    return found;
}
