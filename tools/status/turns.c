#include "tools/status/turns.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

#define AHEAD_NAMES_MAX 5

/*
 * Check whether the release counts against the limits on concurrent releases. It does not while it
 * waits for a person.
 */
bool turns_has_turn(const cJSON *record)
{
    struct waiting w = release_record_waiting(record);

    return json_get(record, "began") && !json_get(record, "result") && !w.alerted &&
           w.what != FOR_SPEC && w.what != FOR_TARGET &&
           (w.what == FOR_NOTHING || w.what == FOR_GROUP || release_wait_has_deadline(w.what));
}

static void add_release(cJSON *list, const char *ns, const char *name)
{
    build_append(list, build_object("namespace", build_str(ns), "name", build_str(name), NULL));
}

/*
 * Insert the names of the releases in `ahead` into the sentence `waits`. The result is valid until
 * `out` changes.
 */
static const char *with_names(struct strbuf *out, const char *waits, const cJSON *ahead,
                              const char *queue, const char *ns)
{
    const bool all = strcmp(queue, "cluster") == 0;
    size_t count = 0;

    assert(strncmp(waits, TURNS_WAIT, strlen(TURNS_WAIT)) == 0);
    strbuf_clear(out);
    strbuf_adds(out, TURNS_WAIT);
    for (const cJSON *r = ahead ? ahead->child : NULL; r; r = r->next)
        if ((all || strcmp(json_text(r, "namespace"), ns) == 0) && ++count <= AHEAD_NAMES_MAX)
            strbuf_addf(out, ", %s%s/%s", count == 1 ? "behind " : "", json_text(r, "namespace"),
                        json_text(r, "name"));
    if (count > AHEAD_NAMES_MAX)
        strbuf_addf(out, " and %zu more", count - AHEAD_NAMES_MAX);
    strbuf_adds(out, waits + strlen(TURNS_WAIT));
    return out->failed ? waits : strbuf_str(out);
}

static bool entry_has_turn(struct kube_cache *canaries, const struct kube_entry *entry)
{
    char *text = kube_cache_text(canaries, entry);
    bool at_rest = text == NULL || !strstr(text, "\"Unknown\""); /* the condition Promoted */
    cJSON *canary = at_rest ? NULL : json_parse(text, strlen(text), NULL);
    cJSON *record = release_record_parse(json_get(canary, "status"));
    bool has = turns_has_turn(record);

    json_free(record);
    json_free(canary);
    free(text);
    return has;
}

void turns_name_ahead(struct outlook *o, const struct members_source *source)
{
    const char *ns = json_text(json_get(o->object, "metadata"), "namespace");
    const char *queue = o->holder.queue, *sentence;
    struct strbuf text = STRBUF_INIT;
    cJSON *ahead;

    if (queue == NULL)
        return;
    ahead = build_list(NULL);
    for (size_t i = 0; i < kube_cache_count(source->canaries); i++) {
        const struct kube_entry *entry = kube_cache_at(source->canaries, i);

        if ((!source->is_visible || source->is_visible(source->ctx, entry->ns)) &&
            entry_has_turn(source->canaries, entry))
            add_release(ahead, entry->ns, entry->name);
    }
    sentence = arena_strdup(o->arena, with_names(&text, o->holder.sentence, ahead, queue, ns));
    if (sentence)
        o->holder.sentence = sentence;
    strbuf_release(&text);
    json_free(ahead);
}

void turns_name_ahead_in_rows(cJSON *rows)
{
    cJSON *first = rows ? rows->child : NULL, *ahead = build_list(NULL);
    struct strbuf text = STRBUF_INIT;

    for (const cJSON *row = first; row; row = row->next)
        if (json_bool(row, "hasTurn", false))
            add_release(ahead, json_text(row, "namespace"), json_text(row, "name"));
    for (cJSON *row = first; row; row = row->next)
        if (json_str(row, "queue"))
            build_set(row, "waits",
                      build_str(with_names(&text, json_text(row, "waits"), ahead,
                                           json_text(row, "queue"), json_text(row, "namespace"))));
    strbuf_release(&text);
    json_free(ahead);
}
