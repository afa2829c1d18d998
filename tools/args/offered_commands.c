/* Finds the commands in a text, and adds the options that choose their cluster. */
#include "tools/args/offered_commands.h"

#include <stdarg.h>
#include <string.h>

#include "adapters/base/json_node.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

struct cluster_options cluster_options_of(const struct args *args)
{
    return (struct cluster_options){args_get(args, "kubeconfig", NULL),
                                    args_get(args, "context", NULL)};
}

static void add_option(struct strbuf *out, const char *name, const char *value)
{
    if (value == NULL || *value == '\0')
        return;
    strbuf_addf(out, " --%s ", name);
    quote_shell(out, value);
}

void cluster_options_add(struct strbuf *out, struct cluster_options options)
{
    add_option(out, "kubeconfig", options.kubeconfig);
    add_option(out, "context", options.context);
}

/*
 * Return the length of the entry of `words` that `text` begins with, or 0. A word before a colon
 * does not count, because "status:" begins a message.
 */
static size_t first_word_length(const char *text, const char *const *words)
{
    for (; *words; words++) {
        if (starts_with(text, *words) && strchr(" \n'`,;.)", text[strlen(*words)]))
            return strlen(*words);
    }
    return 0;
}

/*
 * Return the offset at which to insert --kubeconfig and --context if `text` begins with a command
 * that needs them, or 0. They go before the object's name, so that a partly copied command fails.
 */
static size_t options_offset(const char *text)
{
    static const char *const of_kubectl[] = {"-n", "apply", "rollout", "wait", NULL};
    static const char *const of_coalmine[] = {
        "abort",  "approve", "init --cluster", "metric", "pause", "promote",
        "resume", "retry",   "status",         "why",    NULL};
    size_t len;

    if (starts_with(text, "kubectl ") && first_word_length(text + strlen("kubectl "), of_kubectl))
        return strlen("kubectl");
    if (starts_with(text, "helm history ") || starts_with(text, "helm rollback "))
        return strlen("helm");
    if (!starts_with(text, "coalmine "))
        return 0;
    len = first_word_length(text + strlen("coalmine "), of_coalmine);
    return len > 0 ? strlen("coalmine ") + len : 0;
}

/*
 * Check whether a shell command for the user's own machine may begin at text[at]. A command after
 * `kubectl exec … --` runs in a pod, which lacks the user's kubeconfig.
 */
static bool may_begin_command(const char *text, size_t at)
{
    const bool runs_in_pod = at >= 3 && starts_with(text + at - 3, "-- ");

    return at == 0 || (strchr(" \n'`(", text[at - 1]) && !runs_in_pod);
}

static bool has_options(const char *rest)
{
    return starts_with(rest, " --kubeconfig") || starts_with(rest, " --context");
}

void offered_add(struct strbuf *out, struct cluster_options options, const char *text)
{
    size_t copied = 0;

    for (size_t at = 0; text[at]; at++) {
        const size_t offset = may_begin_command(text, at) ? options_offset(text + at) : 0;

        if (offset == 0 || has_options(text + at + offset))
            continue;
        strbuf_add(out, text + copied, at + offset - copied);
        add_option(out, "kubeconfig", options.kubeconfig);
        add_option(out, starts_with(text + at, "helm ") ? "kube-context" : "context",
                   options.context);
        copied = at + offset;
    }
    strbuf_adds(out, text + copied);
}

void offered_printf(FILE *out, const struct args *args, const char *format, ...)
{
    struct strbuf plain = STRBUF_INIT, text = STRBUF_INIT;
    va_list values;

    va_start(values, format);
    strbuf_addv(&plain, format, values);
    va_end(values);
    offered_add(&text, cluster_options_of(args), strbuf_str(&plain));
    (void)fputs(strbuf_str(&text), out);
    strbuf_release(&text);
    strbuf_release(&plain);
}

static void edit_string(cJSON *string, struct cluster_options options)
{
    struct strbuf text = STRBUF_INIT;

    offered_add(&text, options, string->valuestring);
    if (text.len > strlen(string->valuestring))
        json_node_set_text(string, strbuf_str(&text));
    strbuf_release(&text);
}

void offered_edit_json(cJSON *answer, struct cluster_options options)
{
    static const char *const users_texts[] = {"answer",    "gate",  "metric", "name",
                                              "openGates", "query", "yaml",   NULL};

    if (answer == NULL || (options.kubeconfig == NULL && options.context == NULL))
        return;
    if (cJSON_IsString(answer))
        edit_string(answer, options);
    for (cJSON *v = answer->child; v; v = v->next) {
        if (v->string == NULL || !is_one_of(v->string, users_texts))
            offered_edit_json(v, options);
    }
}
