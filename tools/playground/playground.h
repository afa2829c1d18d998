/* tools/playground/playground.h — a simulated cluster, the operator and the page, with a tour. */
#ifndef COALMINE_PLAYGROUND_PLAYGROUND_H
#define COALMINE_PLAYGROUND_PLAYGROUND_H

#include "tools/args/args.h"

struct playground_options {
    const struct verb *cluster, *operator, *ui;
    unsigned api_port, page_port; /* 0 = any free one */
};

/* Run until a signal ends it, and leave no process or file behind. Returns the exit code. */
int playground_run(const struct playground_options *options);

#endif
