/*
 * A text, a line `===`, and a wanted map. If the editor succeeds, the text reads as that map, a
 * second run changes nothing, and each `#` is still there or is reported as removed.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/yaml/yaml_edit.h"

#define SEPARATOR "\n===\n"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static size_t count_hashes(const char *text)
{
    size_t count = 0;

    for (; *text; text++)
        count += *text == '#';
    return count;
}

static cJSON *value_of(struct arena *arena, const char *text)
{
    const struct node *map = yaml_read_map(arena, text, NULL);

    return map ? node_to_json(map) : NULL;
}

static void check_edit(struct arena *arena, const char *old, const cJSON *wanted)
{
    struct strbuf text = STRBUF_INIT, again = STRBUF_INIT, removed = STRBUF_INIT;

    strbuf_adds(&text, old);
    if (yaml_become(&text, NULL, wanted, &removed)) {
        cJSON *got = value_of(arena, strbuf_str(&text));

        strbuf_adds(&again, strbuf_str(&text));
        if (!json_equal(got, wanted) || !yaml_become(&again, NULL, wanted, NULL) ||
            strcmp(strbuf_str(&again), strbuf_str(&text)) != 0 ||
            count_hashes(strbuf_str(&text)) + count_hashes(strbuf_str(&removed)) <
                count_hashes(old))
            abort();
        json_free(got);
    }
    strbuf_release(&text);
    strbuf_release(&again);
    strbuf_release(&removed);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(0);
    char *text = arena && size <= 4096 ? arena_strndup(arena, (const char *)data, size) : NULL;
    char *end = text ? strstr(text, SEPARATOR) : NULL;
    cJSON *wanted = end ? value_of(arena, end + strlen(SEPARATOR)) : NULL;

    if (wanted) {
        *end = '\0';
        check_edit(arena, text, wanted);
    }
    json_free(wanted);
    arena_free(arena);
    return 0;
}
