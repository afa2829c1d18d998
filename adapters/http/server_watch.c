#include "adapters/http/server_watch.h"

#include <errno.h>
#include <stdlib.h>

static void on_event(void *ctx, int fd, uint32_t events)
{
    const struct server_watch *w = ctx;

    (void)fd;
    (void)events;
    w->on_ready(w->ctx);
}

static int add(struct server_watch *w, int fd, uint32_t events)
{
    w->sockets[w->socket_count] = loop_watch(w->loop, fd, events, on_event, w);
    if (!w->sockets[w->socket_count])
        return -errno;
    w->socket_count++;
    return 0;
}

#if HAS_EPOLL
#define SOCKETS_MAX 1

static int add_all(struct server_watch *w)
{
    const union MHD_DaemonInfo *info = MHD_get_daemon_info(w->daemon, MHD_DAEMON_INFO_EPOLL_FD);

    return info ? add(w, info->epoll_fd, POLLIN) : -ENOTSUP;
}
#else
#define SOCKETS_MAX FD_SETSIZE

static int add_all(struct server_watch *w)
{
    fd_set in, out, errors;
    int last = -1, r = 0;

    FD_ZERO(&in);
    FD_ZERO(&out);
    FD_ZERO(&errors);
    if (MHD_get_fdset(w->daemon, &in, &out, &errors, &last) != MHD_YES)
        return -EMFILE;
    for (int fd = 0; r == 0 && fd <= last; fd++) {
        const uint32_t events =
            (FD_ISSET(fd, &in) ? POLLIN : 0u) | (FD_ISSET(fd, &out) ? POLLOUT : 0u);

        if (events != 0)
            r = add(w, fd, events);
    }
    return r;
}
#endif

int server_watch_begin(struct server_watch *w)
{
    int r;

    w->sockets = (struct fd_watch **)calloc(SOCKETS_MAX, sizeof(struct fd_watch *));
    if (!w->sockets)
        return -ENOMEM;
    r = add_all(w);
    if (r != 0)
        server_watch_end(w);
    return r;
}

void server_watch_end(struct server_watch *w)
{
    while (w->socket_count > 0)
        loop_watch_remove(w->loop, w->sockets[--w->socket_count]);
    free((void *)w->sockets);
    w->sockets = NULL;
}

bool server_watch_run(struct server_watch *w)
{
    const bool watches = w->sockets != NULL;

    if (!HAS_EPOLL)
        server_watch_end(w); /* the daemon may close any of the sockets */
    MHD_run(w->daemon);
    return watches && (HAS_EPOLL || server_watch_begin(w) == 0);
}
