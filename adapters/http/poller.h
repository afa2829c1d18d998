/*
 * adapters/http/poller.h — how the event loop waits for descriptors and signals.
 *
 * Linux has epoll and signalfd (poller_epoll.c). Other systems have poll and a pipe (poller_poll.c).
 * -DCOALMINE_POLL chooses those on Linux too, so that `make check` can test them.
 */
#ifndef COALMINE_HTTP_POLLER_H
#define COALMINE_HTTP_POLLER_H

#include <poll.h>
#include <signal.h>
#include <stdint.h>

#if defined(__linux__) && !defined(COALMINE_POLL)
#define HAS_EPOLL 1
#else
#define HAS_EPOLL 0
#endif

/* Tasks need makecontext, which musl lacks. There the command line refuses the verbs with a loop. */
#if defined(__GLIBC__) || defined(__APPLE__)
#define HAS_EVENT_LOOP 1
#else
#define HAS_EVENT_LOOP 0
#endif

struct poller;
enum poller_change { POLLER_ADD, POLLER_MODIFY, POLLER_REMOVE };

/* NULL when memory or descriptors are out. */
struct poller *poller_new(void);
/* NULL is fine. */
void poller_free(struct poller *p);

/* Events are POLLIN, POLLOUT, POLLERR and POLLHUP. These functions return -errno when they fail. */
int poller_change(struct poller *p, enum poller_change change, int fd, uint32_t events, void *ctx);
/* Wait at most `ms`, or without a limit if that is -1, and report the descriptors that are ready.
 */
int poller_wait(struct poller *p, int ms, void (*on_event)(void *ctx, uint32_t events));
/* Receive these blocked signals from now on; one poller of a process may. Returns the descriptor
 * that is readable when one has come, which is the same at each call and belongs to the poller. */
int poller_signals(struct poller *p, const sigset_t *signals);
/* The next signal that it has received. */
int poller_next_signal(struct poller *p);

#endif
