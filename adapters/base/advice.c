#include "adapters/base/advice.h"

#include <stdckdint.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"
#include "engine/num.h"

#define APPROVE "coalmine approve"
#define UNPAUSE "kubectl rollout resume"

struct approval approval_parse(struct arena *arena, const char *value)
{
    const char *at = value ? strchr(value, '@') : nullptr;
    int64_t number;
    int32_t step;

    if (at == nullptr || at == value || !num_parse_int(at + 1, strlen(at + 1), &number) ||
        ckd_add(&step, number, 0) || step <= 0)
        return (struct approval){value, 0};
    return (struct approval){or_no_memory(arena_strndup(arena, value, (size_t)(at - value))), step};
}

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
                        struct approval approval)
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
    if (strcmp(command, APPROVE) != 0 || approval.release == nullptr || *approval.release == '\0')
        return;
    strbuf_addf(out, " --revision %s", shell_word(approval.release).text);
    if (approval.step > 0)
        strbuf_addf(out, "@%d", approval.step);
}

const char *advice_complete(struct arena *arena, const char *text, const cJSON *canary,
                            struct approval approval)
{
    struct strbuf out = STRBUF_INIT;
    const char *whole;

    if (text == NULL || (!strstr(text, "coalmine ") && !strstr(text, UNPAUSE)))
        return text;
    for (const char *at = text; *at != '\0';) {
        const char *command = bare_command(at);

        if (command)
            add_command(&out, command, canary, approval);
        else
            strbuf_addc(&out, *at);
        at += command ? strlen(command) : 1;
    }
    whole = arena_strdup(arena, strbuf_str(&out));
    strbuf_release(&out);
    return whole ? whole : text;
}
