/*
 * adapters/http/server_watch.h — the sockets of a libmicrohttpd daemon, watched by a loop.
 *
 * With epoll, one descriptor stands for all of them. Without it, the daemon names them anew after
 * each run, and cannot serve a descriptor of FD_SETSIZE or above. Not for use outside adapters/http.
 */
#ifndef COALMINE_HTTP_SERVER_WATCH_H
#define COALMINE_HTTP_SERVER_WATCH_H

#include <microhttpd.h>

#include "adapters/http/loop_int.h"

struct server_watch {
    struct loop *loop;
    struct MHD_Daemon *daemon;
    void (*on_ready)(void *ctx);
    void *ctx;
    struct fd_watch **sockets; /* NULL = the loop does not watch */
    size_t socket_count;
};

/* Make the event loop call w->on_ready whenever the HTTP server has work. Returns 0 or -errno. */
int server_watch_begin(struct server_watch *w);
/* Stop watching the HTTP server's sockets. This is safe even if the watch has not begun. */
void server_watch_end(struct server_watch *w);
/* Let libmicrohttpd do its pending work. Returns whether its sockets are watched afterwards. */
bool server_watch_run(struct server_watch *w);

#endif
