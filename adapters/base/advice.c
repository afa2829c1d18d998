#include "adapters/base/advice.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"

#define APPROVE "coalmine approve"
#define UNPAUSE "kubectl rollout resume"

/* Return the command that `text` begins with, unless options or NAMESPACE/NAME follow it. */
static const char *bare_command(const char *text)
{
    static const char *const commands[] = {APPROVE,           UNPAUSE,          "coalmine abort",
                                           "coalmine resume", "coalmine retry", "coalmine promote",
                                           "coalmine status"};

    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        const char *next;

        if (!starts_with(text, commands[i]))
            continue;
        next = text + strlen(commands[i]);
        next += *next == ' ';
        return *next == '-' || next[strcspn(next, " /")] == '/' ? NULL : commands[i];
    }
    return NULL;
}

static void add_command(struct strbuf *out, const char *command, const cJSON *canary,
                        const char *revision)
{
    const cJSON *metadata = json_get(canary, "metadata");
    const struct shell_word ns = shell_word(json_text(metadata, "namespace"));

    if (strcmp(command, UNPAUSE) == 0) {
        strbuf_addf(out, "%s deploy/%s -n %s", command,
                    shell_word(json_text(json_at(canary, "spec", "targetRef", NULL), "name")).text,
                    ns.text);
        return;
    }
    strbuf_addf(out, "%s %s/%s", command, ns.text, shell_word(json_text(metadata, "name")).text);
    if (strcmp(command, APPROVE) == 0 && *revision != '\0')
        strbuf_addf(out, " --revision %s", shell_word(revision).text);
}

const char *advice_complete(struct arena *arena, const char *text, const cJSON *canary,
                            const char *revision)
{
    struct strbuf out = STRBUF_INIT;
    const char *whole;

    if (text == NULL || (!strstr(text, "coalmine ") && !strstr(text, UNPAUSE)))
        return text;
    for (const char *at = text; *at != '\0';) {
        const char *command = bare_command(at);

        if (command)
            add_command(&out, command, canary, revision);
        else
            strbuf_addc(&out, *at);
        at += command ? strlen(command) : 1;
    }
    whole = arena_strdup(arena, strbuf_str(&out));
    strbuf_release(&out);
    return whole ? whole : text;
}
