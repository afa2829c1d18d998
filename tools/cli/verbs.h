/*
 * tools/cli/verbs.h — the table of verbs. A new one is a line here, a file verb_NAME.c that
 * defines verb_NAME, and its words in help/NAME.txt. The man page and the completions follow.
 */
#ifndef COALMINE_CLI_VERBS_H
#define COALMINE_CLI_VERBS_H

#include "tools/args/args.h"

/* In the order of --help: HEADING(text) stands before the verbs of a group. */
/* clang-format off */
#define VERBS(X, HEADING) \
    HEADING("Start with these") \
    X(init) \
    X(simulate) \
    X(test) \
    X(check) \
    X(ui) \
    X(status) \
    X(playground) \
    HEADING("More questions about a Canary") \
    X(explain) \
    X(audit) \
    X(prove) \
    X(sweep) \
    X(mutate) \
    X(tune) \
    X(diff) \
    HEADING("Other tools for a laptop") \
    X(render) \
    X(convert) \
    X(report) \
    X(schema) \
    X(cluster) \
    HEADING("In a cluster") \
    X(operator) \
    X(admission) \
    X(loadtester) \
    X(metric) \
    X(alert) \
    HEADING("Steer releases") \
    X(approve) \
    X(promote) \
    X(abort) \
    X(retry) \
    X(pause) \
    X(resume) \
    HEADING("What has happened") \
    X(why) \
    X(scenario) \
    X(replay) \
    HEADING("Help") \
    X(help)
/* The manual has these too, but --help and completion do not offer them: `merge` is the old name
 * of `sweep --merge`, `removable` is for the chart, and `swarm` for those who develop Coalmine. */
#define UNLISTED_VERBS(X) X(merge) X(removable) X(swarm)
/* clang-format on */
#define NO_HEADING(text)

#define VERB_DECLARED(name) extern const struct verb verb_##name;
VERBS(VERB_DECLARED, NO_HEADING)
UNLISTED_VERBS(VERB_DECLARED)
#undef VERB_DECLARED

#endif
