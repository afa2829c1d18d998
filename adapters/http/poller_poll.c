#include "adapters/http/poller.h"

#if !HAS_EPOLL
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#define EVENTS_PER_WAIT 32
#define SIGNAL_COUNT 32

struct poller {
    struct pollfd *watched;
    void **contexts; /* of `watched`, by index */
    size_t count, capacity;
    size_t turn; /* where the next search for events begins, so that no descriptor starves */
    int signal_pipe[2];
    bool is_caught[SIGNAL_COUNT];
    struct sigaction before[SIGNAL_COUNT];
};

/* The write end of the signal pipe. It is global, because a signal handler has no context. */
static volatile sig_atomic_t signal_writer = -1;

struct poller *poller_new(void)
{
    struct poller *p = calloc(1, sizeof *p);

    if (p)
        p->signal_pipe[0] = p->signal_pipe[1] = -1;
    return p;
}

void poller_free(struct poller *p)
{
    if (!p)
        return;
    for (int signo = 1; signo < SIGNAL_COUNT; signo++) {
        if (p->is_caught[signo])
            sigaction(signo, &p->before[signo], NULL);
    }
    if (p->signal_pipe[0] >= 0) {
        signal_writer = -1;
        close(p->signal_pipe[0]);
        close(p->signal_pipe[1]);
    }
    free(p->watched);
    free((void *)p->contexts);
    free(p);
}

static bool make_room(struct poller *p)
{
    const size_t capacity = p->capacity ? p->capacity * 2 : 16;
    struct pollfd *watched;
    void **contexts;

    if (p->count < p->capacity)
        return true;
    watched = realloc(p->watched, capacity * sizeof *watched);
    if (!watched)
        return false;
    p->watched = watched;
    contexts = (void **)realloc((void *)p->contexts, capacity * sizeof *contexts);
    if (!contexts)
        return false;
    p->contexts = contexts;
    p->capacity = capacity;
    return true;
}

static void remove_at(struct poller *p, size_t index)
{
    p->count--;
    p->watched[index] = p->watched[p->count];
    p->contexts[index] = p->contexts[p->count];
}

int poller_change(struct poller *p, enum poller_change change, int fd, uint32_t events, void *ctx)
{
    size_t index = 0;

    while (index < p->count && p->watched[index].fd != fd)
        index++;
    if (index == p->count) {
        if (change != POLLER_ADD)
            return -ENOENT;
        if (!make_room(p))
            return -ENOMEM;
        p->count++;
    }
    p->watched[index] = (struct pollfd){.fd = fd, .events = (short)events};
    p->contexts[index] = ctx;
    if (change == POLLER_REMOVE)
        remove_at(p, index);
    return 0;
}

/* Stop watching closed descriptors, as epoll does. poll would report them at once, for ever. */
static void forget_closed(struct poller *p)
{
    for (size_t i = p->count; i > 0; i--) {
        if (p->watched[i - 1].revents & POLLNVAL)
            remove_at(p, i - 1);
    }
}

int poller_wait(struct poller *p, int ms, void (*on_event)(void *ctx, uint32_t events))
{
    struct {
        void *ctx;
        uint32_t events;
    } ready[EVENTS_PER_WAIT]; /* a copy, because on_event may change what is watched */
    int count = 0;

    if (poll(p->watched, (nfds_t)p->count, ms) < 0)
        return -errno;
    forget_closed(p);
    for (size_t i = 0; i < p->count && count < EVENTS_PER_WAIT; i++) {
        p->turn = (p->turn + 1) % p->count;
        ready[count].ctx = p->contexts[p->turn];
        ready[count].events = (uint32_t)p->watched[p->turn].revents;
        count += ready[count].events != 0;
    }
    for (int i = 0; i < count; i++)
        on_event(ready[i].ctx, ready[i].events);
    return count;
}

static void on_signal(int signo)
{
    const int saved = errno;
    const unsigned char byte = (unsigned char)signo;

    (void)!write(signal_writer, &byte, 1);
    errno = saved;
}

int poller_signals(struct poller *p, const sigset_t *signals)
{
    const struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};

    if (p->signal_pipe[0] < 0 && pipe(p->signal_pipe) != 0)
        return -errno;
    for (size_t i = 0; i < 2; i++) {
        if (fcntl(p->signal_pipe[i], F_SETFL, O_NONBLOCK) != 0 ||
            fcntl(p->signal_pipe[i], F_SETFD, FD_CLOEXEC) != 0)
            return -errno;
    }
    signal_writer = p->signal_pipe[1];
    for (int signo = 1; signo < SIGNAL_COUNT; signo++) {
        if (sigismember(signals, signo) == 1 && !p->is_caught[signo])
            p->is_caught[signo] = sigaction(signo, &action, &p->before[signo]) == 0;
    }
    pthread_sigmask(SIG_UNBLOCK, signals, NULL);
    return p->signal_pipe[0];
}

int poller_next_signal(struct poller *p)
{
    unsigned char byte;

    return read(p->signal_pipe[0], &byte, 1) == 1 ? byte : -EAGAIN;
}
#endif
