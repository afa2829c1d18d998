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

struct playground_child {
    const struct verb *verb;
    const char *log; /* the file that gets its standard error */
    pid_t pid;       /* 0 = it does not run */
    int output;      /* reads its standard output */
    int lifeline;    /* the child ends when this is closed */
};

/*
 * Fork a child that runs c->verb. `argv` has the words after the command's name, and ends with
 * NULL. Returns 0 or -errno.
 */
int child_start(struct playground_child *c, const char *const *argv);
/*
 * Wait for the child's first line of output. Returns NULL if the child ends without one, or if the
 * line is too long.
 */
const char *child_first_line(const struct playground_child *c, struct arena *arena);
bool child_runs(struct playground_child *c);
/* Send SIGTERM to the child, and wait until it ends. Does nothing if the child is not running. */
void child_stop(struct playground_child *c);

#endif
