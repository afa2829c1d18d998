#include "tools/args/set_hint.h"

#include <string.h>
#include <unistd.h>

#include "adapters/base/quote.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/strbuf.h"

/* Return the file in which this audit keeps its history, or NULL if it has no recorded traffic. */
static const char *history_file(const struct args *a)
{
    static const char *const sources[] = {"prometheus", "generate", "cluster", "kubeconfig",
                                          "context"};
    const char *db = args_get(a, "db", nullptr);

    for (size_t i = 0; i < sizeof sources / sizeof *sources; i++)
        if (args_has(a, sources[i]))
            return args_get(a, "history", db ? db : "history.db");
    return args_get(a, "history", db && access(db, F_OK) == 0 ? db : nullptr);
}

static void add_word(struct strbuf *out, const char *word)
{
    strbuf_addc(out, ' ');
    quote_line(out, strcmp(word, "-") == 0 ? word : shell_word(word).text);
}

int set_hint_name_sweep(const struct args *a)
{
    static const char *const shared[] = {"name",   "namespace", "provider", "profile",
                                         "comply", "deviate",   "rps",      "set"};
    const char *history = history_file(a), *value;
    struct strbuf command = STRBUF_INIT;
    int rc;

    strbuf_adds(&command, a->value_count > 0 ? "coalmine sweep" : "coalmine sweep FILE");
    for (size_t i = 0; i < a->value_count; i++)
        add_word(&command, a->values[i]);
    if (history) {
        strbuf_adds(&command, " --history");
        add_word(&command, history);
    }
    for (size_t i = 0; i < sizeof shared / sizeof *shared; i++)
        for (size_t n = 0; (value = args_nth(a, shared[i], n)) != nullptr; n++) {
            strbuf_addf(&command, " --%s", shared[i]);
            add_word(&command, value);
        }
    rc = usage_error(a, "no option --set; `sweep` compares settings%s:\n  %s",
                     history ? " in the history that an audit has saved" : "",
                     strbuf_str(&command));
    strbuf_release(&command);
    return rc;
}
