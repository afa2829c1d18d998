#include "adapters/workload/calico_selector.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

#define SPACES " \t\r\n"

/* Skip `word` and the spaces around it. Returns false if the text continues differently. */
static bool skip(const char **at, const char *word)
{
    const char *start = *at + strspn(*at, SPACES);

    if (!starts_with(start, word))
        return false;
    start += strlen(word);
    *at = start + strspn(start, SPACES);
    return true;
}

static bool read_term(const char **at, cJSON *labels)
{
    const char *key_start = *at;
    const size_t key_length = strcspn(*at, SPACES "=!&|()'\"");
    const char *end;
    char *key;

    *at += key_length;
    if (key_length == 0 || !skip(at, "==") || (**at != '\'' && **at != '"'))
        return false;
    end = strchr(*at + 1, **at);
    if (end == nullptr)
        return false;
    key = build_text("%.*s", (int)key_length, key_start);
    build_set(labels, key, build_strf("%.*s", (int)(end - *at - 1), *at + 1));
    free(key);
    *at = end + 1;
    return true;
}

cJSON *calico_selector_labels(const char *text)
{
    cJSON *labels = build_object(nullptr);
    const char *at = text + strspn(text, SPACES);
    bool is_simple = true;

    if (*at != '\0' && !skip(&at, "all()")) {
        do
            is_simple = read_term(&at, labels);
        while (is_simple && skip(&at, "&&"));
    }
    if (is_simple && at[strspn(at, SPACES)] == '\0')
        return labels;
    json_free(labels);
    return nullptr;
}

bool calico_selector_names(const char *text, const char *value)
{
    const size_t length = strlen(value);

    for (const char *at = text; (at = strpbrk(at, "'\"")) != nullptr; at++) {
        if (starts_with(at + 1, value) && at[1 + length] == *at)
            return true;
    }
    return false;
}
