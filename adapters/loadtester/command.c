/* adapters/loadtester/command.c — a child in its own process group, its output, its end. */
#include "adapters/loadtester/command.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOOK_MS 100 /* between two looks at the time and at the child */
#define KILL_ROUNDS 20
#define MARK_NAME "COALMINE_TASK="
#define CUT_MARK "\n[more output was dropped]\n"

/* ---- start ---- */

/* Held from pipe() until the spawn, so that no child inherits the pipe of another command. */
static pthread_mutex_t starting = PTHREAD_MUTEX_INITIALIZER;

/* The environment, and the mark before it; freed in one piece. */
static char **marked_environment(const struct command *c, char *mark)
{
    size_t count = 0, n = 0;
    char **out;

    while (c->environment && c->environment[count])
        count++;
    out = calloc(count + 2, sizeof *out);
    if (!out)
        return NULL;
    out[n++] = mark;
    for (size_t i = 0; i < count; i++) {
        if (strncmp(c->environment[i], MARK_NAME, strlen(MARK_NAME)) != 0 &&
            strncmp(c->environment[i], "LOADTESTER_TOKEN=", 17) != 0)
            out[n++] = c->environment[i];
    }
    return out;
}

static int start(const struct command *c, char *mark, int out, pid_t *ret_pid)
{
    char **environment = marked_environment(c, mark);
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t none, defaults;
    int rc;

    if (!environment)
        return ENOMEM;
    sigemptyset(&none);
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGPIPE);
    posix_spawn_file_actions_init(&files);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK |
                                              POSIX_SPAWN_SETSIGDEF);
    posix_spawnattr_setpgroup(&attributes, 0);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &defaults);
    posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&files, out, 1);
    posix_spawn_file_actions_adddup2(&files, out, 2);
    rc = posix_spawnp(ret_pid, c->argv[0], &files, &attributes, c->argv, environment);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    free(environment);
    return rc;
}

/* ---- the end ---- */

static int is_number(const struct dirent *e)
{
    return e->d_name[0] >= '1' && e->d_name[0] <= '9';
}

/* Does this process carry the mark in the environment that it was started with? */
static bool is_marked(const char *pid, const char *mark)
{
    struct strbuf all = STRBUF_INIT;
    char path[280], block[4096];
    bool marked = false;
    ssize_t n;
    int fd;

    snprintf(path, sizeof path, "/proc/%s/environ", pid);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return false;
    while ((n = read(fd, block, sizeof block)) > 0)
        strbuf_add(&all, block, (size_t)n);
    close(fd);
    for (size_t at = 0; at < all.len && !marked; at += strlen(all.data + at) + 1)
        marked = strcmp(all.data + at, mark) == 0;
    strbuf_release(&all);
    return marked;
}

/* One look at all processes. How many were killed. */
static int kill_marked(const char *mark)
{
    struct dirent **list;
    int n = scandir("/proc", &list, is_number, alphasort), killed = 0;

    for (int i = 0; i < n; i++) {
        if (is_marked(list[i]->d_name, mark) &&
            kill((pid_t)strtol(list[i]->d_name, NULL, 10), SIGKILL) == 0)
            killed++;
        free(list[i]);
    }
    if (n >= 0)
        free(list);
    return killed;
}

/* With all it started, also in sessions of their own, and what these start meanwhile. */
static void kill_all(pid_t pid, const char *mark)
{
    kill(-pid, SIGKILL);
    for (int i = 0; i < KILL_ROUNDS && kill_marked(mark) > 0; i++)
        poll(NULL, 0, 5);
}

static int64_t left_ms(const struct command *c, int64_t until_ms)
{
    if (c->is_over && c->is_over(c->ctx))
        return 0;
    return until_ms - c->clock->mono_ms(c->clock->self);
}

/* Read until the other end closes or the time is up. False = time is up. */
static bool collect(const struct command *c, int fd, int64_t until_ms, struct strbuf *output)
{
    struct pollfd p = {.fd = fd, .events = POLLIN};
    bool dropped = false;
    char buf[4096];

    for (;;) {
        int64_t left = left_ms(c, until_ms);
        size_t room = c->output_max - output->len;
        ssize_t n;

        if (left <= 0)
            return false;
        if (poll(&p, 1, left > LOOK_MS ? LOOK_MS : (int)left) <= 0)
            continue;
        n = read(fd, buf, sizeof buf);
        if (n < 0 && errno == EINTR)
            continue;
        if (n <= 0)
            break;
        dropped |= (size_t)n > room;
        strbuf_add(output, buf, (size_t)n < room ? (size_t)n : room);
    }
    if (dropped)
        strbuf_adds(output, CUT_MARK);
    return true;
}

/* It may have closed its output and gone on. False = time is up. */
static bool has_ended(const struct command *c, pid_t pid, int64_t until_ms, int *ret_status)
{
    int pause_ms = 1;

    while (waitpid(pid, ret_status, WNOHANG) == 0) {
        if (left_ms(c, until_ms) <= 0)
            return false;
        poll(NULL, 0, pause_ms);
        pause_ms = pause_ms < LOOK_MS / 2 ? pause_ms * 2 : LOOK_MS;
    }
    return true;
}

static bool describe(int status, char *why, size_t why_size)
{
    if (WIFSIGNALED(status))
        snprintf(why, why_size, "signal: %s",
                 WTERMSIG(status) == SIGKILL ? "killed" : "terminated");
    else
        snprintf(why, why_size, "exit status %d", WEXITSTATUS(status));
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

bool command_run(const struct command *c, struct strbuf *output, char *ret_why, size_t why_size)
{
    int64_t until = c->clock->mono_ms(c->clock->self) + c->timeout_ms;
    int ends[2], rc, status = 0;
    char mark[64];
    pid_t pid = 0;

    snprintf(mark, sizeof mark, MARK_NAME "%ld.%llu", (long)getpid(),
             (unsigned long long)c->number);
    pthread_mutex_lock(&starting);
    if (pipe(ends) != 0) {
        snprintf(ret_why, why_size, "no pipe: %d", errno);
        pthread_mutex_unlock(&starting);
        return false;
    }
    fcntl(ends[0], F_SETFD, FD_CLOEXEC);
    fcntl(ends[1], F_SETFD, FD_CLOEXEC);
    rc = start(c, mark, ends[1], &pid);
    close(ends[1]);
    pthread_mutex_unlock(&starting);
    if (c->on_child)
        c->on_child(c->ctx, rc == 0 ? pid : 0);
    if (rc != 0) {
        close(ends[0]);
        snprintf(ret_why, why_size, "exec: \"%.32s\": %s", c->argv[0],
                 rc == ENOENT ? "executable file not found in $PATH" : "cannot be run");
        return false;
    }
    if (!collect(c, ends[0], until, output) || !has_ended(c, pid, until, &status)) {
        kill_all(pid, mark);
        while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
            ;
    }
    if (c->on_child)
        c->on_child(c->ctx, 0);
    close(ends[0]);
    return describe(status, ret_why, why_size);
}
