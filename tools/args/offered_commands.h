/*
 * tools/args/offered_commands.h — adds --kubeconfig and --context to the commands that we offer for
 * pasting, so that they reach the cluster that the user is looking at.
 *
 * The operator writes many of those commands into Events and conditions, and cannot know the
 * reader's kubeconfig. So every text is written without the options, and gets them when it is
 * shown.
 */
#ifndef COALMINE_ARGS_OFFERED_COMMANDS_H
#define COALMINE_ARGS_OFFERED_COMMANDS_H

#include <stdio.h>

#include "adapters/base/json.h"
#include "tools/args/args.h"

struct cluster_options {
    const char *kubeconfig, *context; /* NULL = the option is left out */
};

struct cluster_options cluster_options_of(const struct args *args);
/* Append " --kubeconfig FILE --context NAME", quoted for a shell. */
void cluster_options_add(struct strbuf *out, struct cluster_options options);

/*
 * Append `text`, and add --kubeconfig and --context from `options` to the kubectl and coalmine
 * commands in it that talk to a cluster.
 */
void offered_add(struct strbuf *out, struct cluster_options options, const char *text);
/*
 * Print like fprintf, and add the --kubeconfig and --context of `args` to the commands in the text
 * that talk to a cluster.
 */
void offered_printf(FILE *out, const struct args *args, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/*
 * Add --kubeconfig and --context to the commands in the strings of `answer`, in place. Members that
 * hold the user's own text, such as "query" and "yaml", stay unchanged.
 */
void offered_edit_json(cJSON *answer, struct cluster_options options);

#endif
