#include "adapters/router/given.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

static cJSON *keys_of(const cJSON *map)
{
    cJSON *keys = json_is_empty(map) ? NULL : build_list(NULL);

    for (const cJSON *m = keys ? build_members(map) : NULL; m; m = m->next)
        build_append(keys, build_str(m->string));
    return keys;
}

static cJSON *record_in(const cJSON *annotations)
{
    const char *text = json_text(annotations, GIVEN_ANNOTATION);

    return *text ? json_parse(text, strlen(text), NULL) : NULL;
}

/* Takes over `record`. */
static void store_record(cJSON *annotations, cJSON *record)
{
    char *text = json_is_empty(record) ? NULL : or_abort(json_print_sorted(record));

    if (text == NULL)
        json_remove(annotations, GIVEN_ANNOTATION);
    build_set(annotations, GIVEN_ANNOTATION, build_str(text));
    free(text);
    json_free(record);
}

void given_list(const cJSON *labels, cJSON *annotations)
{
    store_record(annotations, build_object("labels", keys_of(labels), "annotations",
                                           keys_of(annotations), NULL));
}

cJSON *given_read(const cJSON *live, const char *member)
{
    cJSON *record = record_in(json_at(live, "metadata", "annotations", NULL));
    cJSON *value = build_copy(json_get(record, member));

    json_free(record);
    return value;
}

void given_write(cJSON *annotations, const char *member, cJSON *value)
{
    cJSON *record = record_in(annotations);

    if (!cJSON_IsObject(record)) {
        json_free(record);
        record = build_object(NULL);
    }
    build_set_or_remove(record, member, value);
    store_record(annotations, record);
}

bool given_has_setting(const cJSON *live, const char *setting)
{
    cJSON *settings = given_read(live, "spec");
    const bool has = json_list_holds(settings, setting);

    json_free(settings);
    return has;
}

static void keep_others(const cJSON *live, const cJSON *given, cJSON *wanted)
{
    for (const cJSON *m = build_members(live); m; m = m->next) {
        if (json_get(wanted, m->string) == NULL && !json_list_holds(given, m->string) &&
            strcmp(m->string, GIVEN_ANNOTATION) != 0)
            build_set(wanted, m->string, build_copy(m));
    }
}

void given_keep_others(const cJSON *live, cJSON *labels, cJSON *annotations)
{
    const cJSON *metadata = json_get(live, "metadata");
    cJSON *given = record_in(json_get(metadata, "annotations"));

    keep_others(json_get(metadata, "labels"), json_get(given, "labels"), labels);
    keep_others(json_get(metadata, "annotations"), json_get(given, "annotations"), annotations);
    json_free(given);
}
