#include "adapters/http/poller.h"

#include <errno.h>

#if HAS_EVENT_LOOP
#include <assert.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <unistd.h>

#define EVENTS_PER_WAIT 32

static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLERR == EPOLLERR &&
                  POLLHUP == EPOLLHUP,
              "poll and epoll number their events alike");

static int or_errno(int result)
{
    return result < 0 ? -errno : result;
}

int poller_open(void)
{
    return or_errno(epoll_create1(EPOLL_CLOEXEC));
}

int poller_change(int poller, enum poller_change change, int fd, uint32_t events, void *ctx)
{
    static const int operations[] = {EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL};
    struct epoll_event event = {.events = events, .data = {.ptr = ctx}};

    return or_errno(epoll_ctl(poller, operations[change], fd, &event));
}

int poller_wait(int poller, int ms, void (*on_event)(void *ctx, uint32_t events))
{
    struct epoll_event events[EVENTS_PER_WAIT];
    int count = epoll_wait(poller, events, EVENTS_PER_WAIT, ms);

    for (int i = 0; i < count; i++)
        on_event(events[i].data.ptr, events[i].events);
    return or_errno(count);
}

int poller_signals(int fd, const sigset_t *signals)
{
    return or_errno(signalfd(fd, signals, SFD_NONBLOCK | SFD_CLOEXEC));
}

int poller_next_signal(int fd)
{
    struct signalfd_siginfo info;

    return read(fd, &info, sizeof info) == (ssize_t)sizeof info ? (int)info.ssi_signo : -EAGAIN;
}

#else
#pragma GCC diagnostic ignored "-Wunused-parameter"

/* clang-format off */
int poller_open(void) { return -ENOSYS; }
int poller_change(int poller, enum poller_change change, int fd, uint32_t events, void *ctx) { return -ENOSYS; }
int poller_wait(int poller, int ms, void (*on_event)(void *ctx, uint32_t events)) { return -ENOSYS; }
int poller_signals(int fd, const sigset_t *signals) { return -ENOSYS; }
int poller_next_signal(int fd) { return -ENOSYS; }
/* clang-format on */
#endif
