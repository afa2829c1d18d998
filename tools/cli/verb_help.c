/* coalmine help, and the verbs that describe the program itself. */
#include <string.h>

#include "tools/check/rules.h"
#include "tools/cli/frame.h"
#include "tools/cli/verbs.h"

static int run(const struct args *args)
{
    const char *shell = args_get(args, "completion", NULL);
    const char *name = args->value_count > 0 ? args->values[0] : NULL;

    if (args_has(args, "man")) {
        help_man(stdout);
    } else if (args_has(args, "markdown")) {
        help_markdown(stdout);
    } else if (shell) {
        if (strcmp(shell, "bash") == 0)
            complete_bash(stdout);
        else if (strcmp(shell, "zsh") == 0)
            complete_zsh(stdout);
        else
            complete_fish(stdout);
    } else if (name) {
        const struct verb *verb = verb_find(name);
        const char *near = verb_nearest(name);
        if (check_rule_find(name, strlen(name)))
            return usage_error(args, "%s is a rule; run 'coalmine check --explain %s'", name, name);
        if (!verb)
            return usage_error(args, near ? "no command '%s'; did you mean %s?" : "no command '%s'", name,
                               near);
        help_verb(stdout, verb);
    } else {
        help_overview(stdout, args_has(args, "all"));
    }
    return EXIT_YES;
}

const struct verb verb_help = {
    .name = "help",
    .usage = "[OPTION]... [COMMAND]",
    .options =
        (const struct option_spec[]){
            {.name = "all"},
            {.name = "man"},
            {.name = "markdown"},
            {.name = "completion", .value = "SHELL", .choices = "bash|zsh|fish"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = 1,
    .run = run,
};
