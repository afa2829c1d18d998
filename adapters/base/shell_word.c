#include "adapters/base/shell_word.h"

#include <string.h>

#include "adapters/base/quote.h"

struct shell_word shell_word(const char *text)
{
    struct shell_word word = {"'...'"};
    struct strbuf quoted = STRBUF_INIT;

    if (text[0] == '-' && text[1] != '\0')
        strbuf_adds(&quoted, "./");
    quote_shell(&quoted, text);
    if (!quoted.failed && quoted.len < sizeof word.text)
        memcpy(word.text, quoted.data, quoted.len + 1);
    strbuf_release(&quoted);
    return word;
}
