/* Any text with commands in it: the options are added once, and nothing else changes. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/shell_word.h"
#include "tools/args/offered_commands.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Count the bytes of `text` that belong to the option, in kubectl's or in Helm's spelling. */
static size_t option_bytes(const char *text)
{
    static const char *const spellings[] = {" --context c", " --kube-context c", NULL};
    size_t bytes = 0;

    for (const char *const *option = spellings; *option; option++)
        for (const char *at = text; (at = strstr(at, *option)) != NULL; at++)
            bytes += strlen(*option);
    return bytes;
}

static void add_options(const char *text)
{
    const size_t before = option_bytes(text);
    const struct cluster_options options = {.context = "c"};
    struct strbuf once = STRBUF_INIT, twice = STRBUF_INIT;
    size_t added = 0;

    offered_add(&once, options, text);
    offered_add(&twice, options, strbuf_str(&once));
    assert(strcmp(strbuf_str(&once), strbuf_str(&twice)) == 0);
    for (const char *at = strbuf_str(&once); *at; at++) {
        if (*at == *text)
            text++;
        else
            added++;
    }
    assert(*text == '\0' && before + added == option_bytes(strbuf_str(&once)));
    strbuf_release(&once);
    strbuf_release(&twice);
}

/* Outside of quotes, a shell finds only characters that mean nothing to it. */
static void quote_word(const char *text)
{
    const struct shell_word word = shell_word(text);
    char quote = '\0';

    assert(word.text[0] != '\0' && (word.text[0] != '-' || word.text[1] == '\0'));
    for (const char *c = word.text; *c; c++) {
        assert((unsigned char)*c >= ' ');
        if (*c == quote)
            quote = '\0';
        else if (quote == '"')
            assert(*c == '\'');
        else if (quote == '\0' && (*c == '\'' || *c == '"'))
            quote = *c;
        else
            assert(quote != '\0' || !strchr(" $`\\;&|<>()*?[]{}~#!", *c));
    }
    assert(quote == '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup(size > 0 ? (const char *)data : "", size);

    if (text) {
        add_options(text);
        quote_word(text);
    }
    free(text);
    return 0;
}
