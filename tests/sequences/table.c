#include "tests/sequences/table.h"

#include <fnmatch.h>
#include <string.h>

#include "engine/hash.h"

const char *const mode_names[MODES] = {"router", "pods", "inplace"};
const char *const mode_annotations[MODES] = {"", "coalmine.dev/weight-by: pods, ",
                                             "coalmine.dev/in-place: 'true', "};

bool selection_matches(const struct selection *s, const char *key)
{
    for (char **pattern = s->patterns; *pattern; pattern++)
        if (fnmatch(*pattern, key, 0) == 0)
            return true;
    return *s->patterns == NULL;
}

bool selection_has_part_of(const struct selection *s, const char *key)
{
    return (fnv1a_32_text(FNV1A_32_INIT, key) >> 8) % s->part_count == s->part - 1;
}

bool has_word(const char *list, const char *word)
{
    const size_t len = strlen(word);

    for (const char *at = strstr(list, word); at; at = strstr(at + len, word))
        if ((at == list || at[-1] == ' ') && (at[len] == ' ' || at[len] == '\0'))
            return true;
    return false;
}

ms_t rollback_begins_ms(const struct traffic_log *log, ms_t after_ms)
{
    for (const struct log_message *m = log->messages; m < log->messages + log->message_count; m++)
        if (m->at_ms > after_ms && strstr(m->text, "failed checks threshold reached"))
            return m->at_ms;
    return MS_NEVER;
}

int seconds_after(ms_t at_ms, int offset_s)
{
    return at_ms == MS_NEVER ? 0 : (int)(at_ms / 1000) + offset_s;
}
