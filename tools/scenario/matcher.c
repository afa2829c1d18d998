/* The comparison of a message with a text or a regular expression that a scenario expects. */
#include <string.h>

#include "adapters/base/chars.h"
#include "tools/scenario/scenario.h"

/* Check whether `text` contains `words`, and not as part of a longer word, name or number. */
static bool has_words(const char *text, const char *words)
{
    const size_t len = strlen(words);

    for (const char *at = text; len > 0 && (at = strstr(at, words)) != NULL; at++)
        if ((at == text || !is_name_char(at[-1]) || !is_name_char(at[0])) &&
            (!is_name_char(at[len - 1]) || !is_name_char(at[len])))
            return true;
    return false;
}

bool matcher_matches(const struct matcher *m, const char *text)
{
    if (m->is_regex)
        return pattern_is_in(m->regex, text);
    return m->may_be_part ? has_words(text, m->text) : strcmp(m->text, text) == 0;
}
