#include "tools/playground/child.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define LINE_BYTES_MAX 512

extern char **environ;

static void keep_harmless_variables(void)
{
    static const char *const names[] = {"PATH=", "TMPDIR=", "TZDIR=", "USER=", "LOGNAME="};
    char **kept = environ;

    for (char **variable = environ; *variable; variable++) {
        bool harmless = false;

        for (size_t i = 0; i < sizeof names / sizeof *names; i++)
            harmless = harmless || strncmp(*variable, names[i], strlen(names[i])) == 0;
        if (harmless)
            *kept++ = *variable;
    }
    *kept = NULL;
}

static void *end_with_parent(void *lifeline)
{
    char byte;

    if (read(*(const int *)lifeline, &byte, 1) == 0)
        kill(getpid(), SIGTERM);
    return NULL;
}

/*
 * Set up the forked child, run its command, and return the exit code. All signals are blocked at
 * first. The thread that watches the parent keeps them blocked, so the command receives them.
 */
static int run_child(const struct playground_child *c, const char *const *argv, int output,
                     int *lifeline)
{
    const struct sigaction usual = {.sa_handler = SIG_DFL};
    const int log = open(c->log, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    pthread_t thread;
    struct args args;
    sigset_t none;
    int argc = 0, rc;

    if (log < 0 || dup2(log, STDERR_FILENO) < 0 || dup2(output, STDOUT_FILENO) < 0 ||
        setpgid(0, 0) != 0 || pthread_create(&thread, NULL, end_with_parent, lifeline) != 0)
        return EXIT_WORLD;
    keep_harmless_variables();
    sigaction(SIGTERM, &usual, NULL);
    sigemptyset(&none);
    pthread_sigmask(SIG_SETMASK, &none, NULL);
    while (argv[argc])
        argc++;
    rc = args_parse(c->verb, argc, argv, &args);
    return rc == 0 ? c->verb->run(&args) : rc;
}

int child_start(struct playground_child *c, const char *const *argv)
{
    int output[2], lifeline[2], rc;
    sigset_t all, before;
    pid_t pid;

    if (pipe(output) != 0)
        return -errno;
    if (pipe(lifeline) != 0) {
        rc = -errno;
        close(output[0]);
        close(output[1]);
        return rc;
    }
    (void)fflush(NULL);
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &before);
    pid = fork();
    if (pid == 0) {
        close(lifeline[1]);
        _exit(run_child(c, argv, output[1], &lifeline[0]));
    }
    rc = pid < 0 ? -errno : 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(output[1]);
    close(lifeline[0]);
    if (rc != 0) {
        close(output[0]);
        close(lifeline[1]);
        return rc;
    }
    c->pid = pid;
    c->output = output[0];
    c->lifeline = lifeline[1];
    return 0;
}

const char *child_first_line(const struct playground_child *c, struct arena *arena)
{
    char line[LINE_BYTES_MAX];

    for (size_t len = 0; len < sizeof line && read(c->output, &line[len], 1) == 1; len++) {
        if (line[len] == '\n')
            return arena_strndup(arena, line, len);
    }
    return NULL;
}

static void forget(struct playground_child *c)
{
    close(c->output);
    close(c->lifeline);
    c->pid = 0;
}

bool child_runs(struct playground_child *c)
{
    if (c->pid != 0 && waitpid(c->pid, NULL, WNOHANG) != 0)
        forget(c);
    return c->pid != 0;
}

void child_stop(struct playground_child *c)
{
    if (c->pid == 0)
        return;
    kill(c->pid, SIGTERM);
    while (waitpid(c->pid, NULL, 0) < 0 && errno == EINTR)
        continue;
    forget(c);
}
