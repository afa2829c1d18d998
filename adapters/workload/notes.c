#include "adapters/workload/notes.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/strbuf.h"

static int64_t within_range(int64_t n)
{
    if (n < 0)
        return 0;
    return n > INT32_MAX ? INT32_MAX : n;
}

/*
 * Parse the list of numbers in the primary's metadata.`map`.`key`, where `map` is "labels" or
 * "annotations". Anybody can edit the value, so it may be any text.
 */
static struct numbers numbers_of(const cJSON *primary, const char *map, const char *key)
{
    const char *text = json_text(json_at(primary, "metadata", map, NULL), key);
    struct numbers numbers = {0};

    while (numbers.count < NOTE_NUMBERS_MAX) {
        char *end;
        int64_t n = strtoll(text, &end, 10);

        if (end == text)
            break;
        numbers.at[numbers.count++] = within_range(n);
        text = *end == '.' ? end + 1 : end;
    }
    return numbers;
}

struct numbers note_in_label(const cJSON *primary, const char *key)
{
    return numbers_of(primary, "labels", key);
}

struct numbers note_in_annotation(const cJSON *primary, const char *key)
{
    return numbers_of(primary, "annotations", key);
}

static void set_text(cJSON *map, const char *key, struct numbers numbers, const char *separator)
{
    struct strbuf text = STRBUF_INIT;

    for (size_t i = 0; i < numbers.count; i++)
        strbuf_addf(&text, "%s%lld", i > 0 ? separator : "",
                    (long long)within_range(numbers.at[i]));
    build_set(map, key, numbers.count > 0 ? build_str(strbuf_str(&text)) : cJSON_CreateNull());
    strbuf_release(&text);
}

void note_set_label(cJSON *object, const char *key, struct numbers numbers)
{
    set_text(build_child(build_child(object, "metadata"), "labels"), key, numbers, ".");
}

void note_set_both(cJSON *object, const char *key, struct numbers numbers)
{
    note_set_label(object, key, numbers);
    set_text(build_child(build_child(object, "metadata"), "annotations"), key, numbers, " ");
}
