#include "tools/status/members.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/group.h"
#include "tools/status/actions.h"
#include "tools/status/row.h"
#include "engine/fleet.h"

/*
 * Parse the entry's Canary if it belongs to the group `key`, or else return NULL. Most Canaries are
 * in no group, and are not parsed.
 */
static cJSON *read_member(struct kube_cache *canaries, const struct kube_entry *entry,
                          const char *key)
{
    char *text = group_key_spans(key, entry->ns) ? kube_cache_text(canaries, entry) : NULL;
    cJSON *canary = text && strstr(text, "\"" GROUP_ANNOTATION "\"")
                        ? json_parse(text, strlen(text), NULL)
                        : NULL;
    struct arena *arena = canary ? arena_new_small(0) : NULL;
    const char *own = arena ? group_key_of(arena, canary) : NULL;

    if (own == NULL || strcmp(own, key) != 0) {
        json_free(canary);
        canary = NULL;
    }
    arena_free(arena);
    free(text);
    return canary;
}

/* Append a member's row to `rows`, and its name to `names` if an abort would roll it back. */
static void add_member(cJSON *rows, struct strbuf *names, const struct outlook *member)
{
    cJSON *row = build_row(member);
    bool goes_back = action_fits(member, ACTION_ABORT, 0);

    build_set(row, "goesBack", build_bool(goes_back));
    if (goes_back)
        strbuf_addf(names, "%s%s/%s", names->len ? ", " : "", json_text(row, "namespace"),
                    json_text(row, "name"));
    build_append(rows, row);
}

cJSON *members_build(struct outlook *o, const struct outlook_options *options,
                     const struct members_source *source)
{
    const cJSON *metadata = json_get(o->object, "metadata");
    const char *key = o->group ? group_key_of(o->arena, o->object) : NULL;
    bool unseen = key && source->only_ns && strchr(key, ',') != NULL;
    struct strbuf names = STRBUF_INIT;
    cJSON *rows = key ? build_list(NULL) : NULL;

    for (size_t i = 0; key && i < kube_cache_count(source->canaries); i++) {
        const struct kube_entry *entry = kube_cache_at(source->canaries, i);
        bool is_self = strcmp(entry->ns, json_text(metadata, "namespace")) == 0 &&
                       strcmp(entry->name, json_text(metadata, "name")) == 0;
        cJSON *canary = is_self ? NULL : read_member(source->canaries, entry, key);
        struct outlook member = {0};

        if (canary && (json_count(rows) == GROUP_MEMBERS_MAX ||
                       (source->is_visible && !source->is_visible(source->ctx, entry->ns))))
            unseen = true;
        else if (canary && outlook_read(&member, options, canary, source->events) == 0)
            add_member(rows, &names, &member);
        outlook_release(&member);
        json_free(canary);
    }
    if (unseen)
        strbuf_addf(&names, "%sany members that are not shown here", names.len ? " and " : "");
    o->taken_back = arena_strdup(o->arena, strbuf_str(&names));
    strbuf_release(&names);
    return rows;
}
