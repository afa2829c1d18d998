/*
 * tools/ui/on_demand.h — a server process that exists only while it is needed.
 *
 * A small keeper process holds the port. When a client connects, the keeper forks the server. When
 * the server ends or crashes, the keeper waits for the next client. Both end with their parent,
 * even if it is killed. They ignore SIGINT and SIGTERM, so that the parent decides when.
 */
#ifndef COALMINE_UI_ON_DEMAND_H
#define COALMINE_UI_ON_DEMAND_H

#include <sys/types.h>

struct child {
    pid_t pid; /* 0 = there is none */
    int line;  /* a socket to it; each side reads the end of file when the other is gone */
};

/* The body of the server. It must return, with an exit code, when `line` becomes readable. */
typedef int on_demand_serve(void *ctx, int port_fd, int line);

/*
 * Fork a keeper process, which takes over the listening socket `port_fd` and forks a server when a
 * client connects. A byte arrives on ret_keeper->line whenever a server fails. Call this before the
 * first thread starts. Returns 0 or -errno.
 */
int on_demand_start(int port_fd, on_demand_serve *serve, void *ctx, struct child *ret_keeper);
/* End the keeper process and its server. They are killed if they take more than a few seconds. */
void on_demand_stop(struct child *keeper);

#endif
