/*
 * The exit status of a script is that of its last command, unless `set` or `exit` says otherwise.
 * Any command that is not known here may fail, and so may a loop, a condition or a subshell.
 */
#include "tools/check/script_status.h"

#include <string.h>

#include "adapters/base/words.h"

#define BLANKS " \t\r"
#define WORD_ENDS BLANKS "\n;&|(){}'\""

/* What is known after the commands that have been read. */
struct shell {
    bool has_errexit, has_pipefail;
    bool may_have_left;  /* a command may have failed while errexit was set */
    bool has_test;       /* some command may fail */
    bool is_piped;       /* the next command reads a pipe */
    bool is_unknown;     /* the pipeline is negated, or begins at the end of a block */
    const char *join;    /* "&&" or "||" before the pipeline, or "" */
    bool pipeline, list; /* the latest pipeline, and the latest && or || list, always succeed */
};

/* Check whether `text`, which follows the word exit, is the status 0. */
static bool is_zero(const char *text)
{
    text += strspn(text, BLANKS);
    return part_is(text, strcspn(text, WORD_ENDS), "0");
}

/* Check whether the script may fail before its last command. It looks into quotes, too. */
static bool may_leave_early(const char *at)
{
    for (size_t len; *(at += strspn(at, WORD_ENDS)) != '\0'; at += len) {
        len = strcspn(at, WORD_ENDS);
        if (part_is_listed(at, len, "source eval exec trap kill") ||
            (part_is(at, len, "exit") && !is_zero(at + len)))
            return true;
    }
    return false;
}

/* Find the operator, line break or comment that ends the command at `start`. */
static const char *command_end(const char *start)
{
    const char *at = start;
    int depth = 0;
    char quote = 0;

    for (; *at; at++) {
        const char before = at > start ? at[-1] : ' ';

        if (*at == '\\' && quote != '\'' && at[1])
            at++;
        else if (quote || strchr("'\"`", *at))
            quote = quote == 0 ? *at : quote == *at ? 0 : quote;
        else if (*at == '(' || *at == ')')
            depth += *at == '(' ? 1 : -1;
        else if (depth == 0 && (strchr(";|\n", *at) || (*at == '#' && strchr(BLANKS, before)) ||
                                (*at == '&' && before != '>' && at[1] != '>')))
            break;
    }
    return at;
}

/* Take note of the options of a command `set`, which stand between `at` and `end`. */
static void read_options(struct shell *s, const char *at, const char *end)
{
    for (size_t len; (at += strspn(at, BLANKS)) < end; at += len) {
        len = strcspn(at, BLANKS "\n;&|");
        s->has_errexit |= part_is(at, len, "errexit") || (*at == '-' && memchr(at, 'e', len));
        s->has_pipefail |= part_is(at, len, "pipefail");
        len += len == 0;
    }
}

static void read_command(struct shell *s, const char *at, const char *end)
{
    const size_t len = strcspn(at, BLANKS "\n;&|");
    const bool succeeds = part_is_listed(at, len, "echo printf true : sleep date set exit") ||
                          (s->is_piped && part_is_listed(at, len, "tee cat head tail wc"));

    if (part_is(at, len, "set"))
        read_options(s, at + len, end);
    s->has_errexit |= part_is(at, len, "."); /* the file may set it */
    if (!s->is_piped)
        s->is_unknown = part_is_listed(at, len, "! } done fi esac");
    s->has_test |= !succeeds;
    s->pipeline = succeeds && !s->is_unknown && (s->pipeline || !s->is_piped || !s->has_pipefail);
}

/* Apply the operator at `at`, which follows a command. */
static void read_operator(struct shell *s, const char *at)
{
    s->is_piped = *at == '|' && at[1] != '|';
    if (s->is_piped)
        return;
    s->list = *s->join == '&'   ? s->list && s->pipeline
              : *s->join == '|' ? s->list || s->pipeline
                                : s->pipeline;
    s->join = starts_with(at, "&&") ? "&&" : starts_with(at, "||") ? "||" : "";
    s->may_have_left |= *s->join == '\0' && s->has_errexit && !s->list;
}

enum script_status script_status_of(const char *script)
{
    struct shell s = {.join = "", .list = true};
    const char *at = script;

    if (may_leave_early(script))
        return SCRIPT_MAY_FAIL;
    while (*(at += strspn(at, BLANKS "\n;&|")) != '\0') {
        const char *end = command_end(at);

        if (*at == '#' || starts_with(at, "\\\n")) {
            at += strcspn(at, "\n");
            continue;
        }
        read_command(&s, at, end);
        read_operator(&s, end);
        at = end;
    }
    if (!s.list || s.may_have_left || s.is_piped || *s.join)
        return SCRIPT_MAY_FAIL;
    return s.has_test ? SCRIPT_HIDES_FAILURES : SCRIPT_TESTS_NOTHING;
}
