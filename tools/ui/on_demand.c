#include "tools/ui/on_demand.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define GRACE_MS 2000 /* for the server to finish its answers */
#define PAUSE_MS 1000 /* after a server failed: its client may still be waiting at the port */

/*
 * Fork, with a socket pair between the processes. Each gets its end in ret->line, and ret->pid is 0
 * in the child. Returns 0 or -errno.
 */
static int child_fork(struct child *ret)
{
    int ends[2], error;
    pid_t pid;

    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
        return -errno;
    for (int i = 0; i < 2; i++) {
        (void)fcntl(ends[i], F_SETFD, FD_CLOEXEC);
        (void)fcntl(ends[i], F_SETFL, O_NONBLOCK);
    }
    pid = fork();
    error = errno;
    close(ends[pid != 0]);
    if (pid < 0) {
        close(ends[0]);
        return -error;
    }
    *ret = (struct child){pid, ends[pid == 0]};
    return 0;
}

/*
 * Ask the child to end, and kill it after `grace_ms`. Returns whether it ended by itself and with
 * success.
 */
static bool child_end(struct child *c, int grace_ms)
{
    struct pollfd gone = {.fd = c->line}; /* no events: only the hang-up is reported */
    int status = -1;

    (void)shutdown(c->line, SHUT_WR);
    if (poll(&gone, 1, grace_ms) != 1)
        (void)kill(c->pid, SIGKILL);
    while (waitpid(c->pid, &status, 0) < 0 && errno == EINTR)
        ;
    close(c->line);
    c->pid = 0;
    return status == 0;
}

/* Wait until `fd` is readable or the time is over. False when the parent is gone. */
static bool wait_for(int parent, int fd, int ms)
{
    struct pollfd fds[] = {{.fd = parent, .events = POLLIN}, {.fd = fd, .events = POLLIN}};

    while (poll(fds, 2, ms) < 0 && errno == EINTR)
        ;
    return fds[0].revents == 0;
}

/*
 * Fork the server, and wait until it ends or the parent is gone. Returns whether the server exited
 * with success.
 */
static bool run_server(int parent, int port_fd, on_demand_serve *serve, void *ctx)
{
    struct child server = {0};

    if (child_fork(&server) != 0)
        return false;
    if (server.pid == 0) {
        close(parent);
        _exit(serve(ctx, port_fd, server.line));
    }
    (void)wait_for(parent, server.line, -1);
    return child_end(&server, GRACE_MS);
}

static void keep(int parent, int port_fd, on_demand_serve *serve, void *ctx)
{
    const struct sigaction ignore = {.sa_handler = SIG_IGN};

    sigaction(SIGINT, &ignore, NULL);
    sigaction(SIGTERM, &ignore, NULL);
    sigaction(SIGPIPE, &ignore, NULL);
    while (wait_for(parent, port_fd, -1)) {
        if (run_server(parent, port_fd, serve, ctx))
            continue;
        (void)!write(parent, "", 1);
        (void)wait_for(parent, -1, PAUSE_MS);
    }
}

int on_demand_start(int port_fd, on_demand_serve *serve, void *ctx, struct child *ret_keeper)
{
    int rc = child_fork(ret_keeper);

    if (rc == 0 && ret_keeper->pid == 0) {
        keep(ret_keeper->line, port_fd, serve, ctx);
        _exit(0);
    }
    close(port_fd);
    return rc;
}

void on_demand_stop(struct child *keeper)
{
    if (keeper->pid > 0)
        (void)child_end(keeper, 2 * GRACE_MS);
}
