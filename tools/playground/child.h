/*
 * tools/playground/child.h — a verb of this program, run as a process of its own.
 *
 * A child does not hear the terminal's Ctrl-C, so that its parent can stop the children in order.
 * It ends by itself when its parent is killed. Its environment has no credentials, proxies or
 * addresses of chats. Start all children before the first thread or request.
 */
#ifndef COALMINE_PLAYGROUND_CHILD_H
#define COALMINE_PLAYGROUND_CHILD_H

#include <sys/types.h>

#include "adapters/base/arena.h"
#include "tools/args/args.h"

struct child {
    const struct verb *verb;
    const char *log; /* the file that gets its standard error */
    pid_t pid;       /* 0 = it does not run */
    int output;      /* reads its standard output */
    int lifeline;    /* the child ends when this is closed */
};

/* `argv` are the words behind the verb, and end with NULL. Returns 0 or -errno. */
int child_start(struct child *c, const char *const *argv);
/* Wait for the first line that it prints. NULL when it has ended without one. */
const char *child_first_line(const struct child *c, struct arena *arena);
bool child_runs(struct child *c);
/* Ask it to end, and wait until it has. A child that does not run is fine. */
void child_stop(struct child *c);

#endif
