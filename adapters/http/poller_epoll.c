#include "adapters/http/poller.h"

#if HAS_EPOLL
#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <unistd.h>

#define EVENTS_PER_WAIT 32

static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLERR == EPOLLERR &&
                  POLLHUP == EPOLLHUP,
              "poll and epoll number their events alike");

struct poller {
    int epoll_fd, signal_fd;
};

static int or_errno(int result)
{
    return result < 0 ? -errno : result;
}

struct poller *poller_new(void)
{
    struct poller *p = malloc(sizeof *p);

    if (!p)
        return NULL;
    *p = (struct poller){.epoll_fd = epoll_create1(EPOLL_CLOEXEC), .signal_fd = -1};
    if (p->epoll_fd >= 0)
        return p;
    free(p);
    return NULL;
}

void poller_free(struct poller *p)
{
    if (!p)
        return;
    if (p->signal_fd >= 0)
        close(p->signal_fd);
    close(p->epoll_fd);
    free(p);
}

int poller_change(struct poller *p, enum poller_change change, int fd, uint32_t events, void *ctx)
{
    static const int operations[] = {EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL};
    struct epoll_event event = {.events = events, .data = {.ptr = ctx}};

    return or_errno(epoll_ctl(p->epoll_fd, operations[change], fd, &event));
}

int poller_wait(struct poller *p, int ms, void (*on_event)(void *ctx, uint32_t events))
{
    struct epoll_event events[EVENTS_PER_WAIT];
    int count = epoll_wait(p->epoll_fd, events, EVENTS_PER_WAIT, ms);

    for (int i = 0; i < count; i++)
        on_event(events[i].data.ptr, events[i].events);
    return or_errno(count);
}

int poller_signals(struct poller *p, const sigset_t *signals)
{
    const int fd = signalfd(p->signal_fd, signals, SFD_NONBLOCK | SFD_CLOEXEC);

    if (fd >= 0)
        p->signal_fd = fd;
    return or_errno(fd);
}

int poller_next_signal(struct poller *p)
{
    struct signalfd_siginfo info;

    return read(p->signal_fd, &info, sizeof info) == (ssize_t)sizeof info ? (int)info.ssi_signo
                                                                          : -EAGAIN;
}
#endif
