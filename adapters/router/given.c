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

void given_list(const cJSON *labels, cJSON *annotations)
{
    cJSON *given =
        build_object("labels", keys_of(labels), "annotations", keys_of(annotations), NULL);

    if (!json_is_empty(given)) {
        char *text = or_abort(json_print_sorted(given));

        build_set(annotations, GIVEN_ANNOTATION, build_str(text));
        free(text);
    }
    json_free(given);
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
    const char *text = json_text(json_get(metadata, "annotations"), GIVEN_ANNOTATION);
    cJSON *given = json_parse(text, strlen(text), NULL);

    keep_others(json_get(metadata, "labels"), json_get(given, "labels"), labels);
    keep_others(json_get(metadata, "annotations"), json_get(given, "annotations"), annotations);
    json_free(given);
}
