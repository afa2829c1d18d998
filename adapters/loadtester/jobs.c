/* adapters/loadtester/jobs.c — what a payload asks to be run: each in a thread of its own. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "adapters/loadtester/command.h"
#include "adapters/loadtester/internal.h"
#include "adapters/manifest/task_types.h"

#define STACK_BYTES (512u * 1024u)

struct job {
    struct loadtester *owner;
    struct job *next;
    uint64_t number;
    pthread_t thread;
    struct server_call *call; /* a blocking task answers it; NULL for one in the background */
    char *canary, *text;      /* the command as given */
    char **argv;              /* NULL: it is run elsewhere */
    struct remote *remote;
    bool give_output, log_output;
    pid_t child;   /* 0 = none */
    bool spawning; /* its child may be there, and is not known yet */
    bool done;     /* its thread is about to end */
};

static void job_free(struct job *t)
{
    if (!t)
        return;
    for (char **a = t->argv; a && *a; a++)
        free(*a);
    free(t->argv);
    free(t->canary);
    free(t->text);
    remote_free(t->remote);
    free(t);
}

/* ---- children ---- */

/*
 * As the first process of a container this one inherits what commands leave behind. With the lock
 * held. While a child may be there that is not known yet, none is touched.
 */
static void collect_orphans(struct loadtester *l)
{
    siginfo_t info = {0};

    while (l->spawning == 0 && !l->stopping &&
           waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0) {
        for (const struct job *t = l->jobs; t; t = t->next) {
            if (t->child == info.si_pid)
                return; /* the job's own thread waits for this child */
        }
        waitpid(info.si_pid, NULL, WNOHANG);
        info.si_pid = 0;
    }
}

static void on_child(void *ctx, pid_t child)
{
    struct job *t = ctx;

    pthread_mutex_lock(&t->owner->lock);
    t->child = child;
    t->owner->spawning -= t->spawning;
    t->spawning = false;
    pthread_mutex_unlock(&t->owner->lock);
}

static bool is_over(void *ctx)
{
    const struct job *t = ctx;

    return t->owner->stopping;
}

/* ---- one job ---- */

static void finish(struct job *t, bool ok, const struct strbuf *output, const char *text)
{
    struct loadtester *l = t->owner;

    if (ok && t->log_output && output->len > 0)
        say(l, "info", t->canary, strbuf_str(output), "", "");
    if (ok)
        say(l, "info", t->canary, "command finished ", t->text, "");
    else
        say(l, "error", t->canary, text, "", "");
    if (t->call && ok)
        call_answer(t->call, 200, "text/plain; charset=utf-8",
                    t->give_output ? strbuf_str(output) : "", t->give_output ? output->len : 0);
    else if (t->call)
        answer(t->call, 500, text);
}

static void run_command(struct job *t)
{
    struct loadtester *l = t->owner;
    struct command c = {.argv = t->argv,
                        .environment = l->options.environment,
                        .number = t->number,
                        .timeout_ms = l->options.timeout_ms,
                        .output_max = LOADTESTER_OUTPUT_MAX,
                        .clock = l->options.clock,
                        .on_child = on_child,
                        .is_over = is_over,
                        .ctx = t};
    struct strbuf output = STRBUF_INIT, text = STRBUF_INIT;
    char why[96];
    bool ok = command_run(&c, &output, why, sizeof why);

    if (!ok)
        strbuf_addf(&text, "command %s failed: %s: %s", t->text, strbuf_str(&output), why);
    hide_secrets(l, &text);
    finish(t, ok, &output, strbuf_str(&text));
    pthread_mutex_lock(&l->lock);
    *(ok ? &l->finished : &l->failed) += 1;
    pthread_mutex_unlock(&l->lock);
    strbuf_release(&output);
    strbuf_release(&text);
}

static void run_remote(struct job *t)
{
    struct strbuf none = STRBUF_INIT, why = STRBUF_INIT;
    struct loadtester *l = t->owner;
    bool ok = remote_run(l, t->remote, &why);

    hide_secrets(l, &why);
    finish(t, ok, &none, strbuf_str(&why));
    pthread_mutex_lock(&l->lock);
    *(ok ? &l->finished : &l->failed) += 1;
    pthread_mutex_unlock(&l->lock);
    strbuf_release(&why);
}

static void start_waiting(struct loadtester *l);

static void *run(void *ctx)
{
    struct job *t = ctx;
    struct loadtester *l = t->owner;

    if (t->remote)
        run_remote(t);
    else
        run_command(t);
    pthread_mutex_lock(&l->lock);
    t->done = true;
    l->running--;
    collect_orphans(l);
    start_waiting(l);
    pthread_mutex_unlock(&l->lock);
    return NULL;
}

/* ---- their turn ---- */

/* With the lock held. What finds no thread stays for the next time. */
static void start_waiting(struct loadtester *l)
{
    pthread_attr_t attributes;

    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    while (l->first && l->running < l->options.tasks_max && !l->stopping) {
        struct job *t = l->first;

        t->spawning = t->argv != NULL;
        l->spawning += t->spawning;
        if (pthread_create(&t->thread, &attributes, run, t) != 0) {
            l->spawning -= t->spawning;
            break;
        }
        l->first = t->next;
        if (!l->first)
            l->last = &l->first;
        l->waiting--;
        l->running++;
        t->next = l->jobs;
        l->jobs = t;
    }
    pthread_attr_destroy(&attributes);
}

void jobs_tend(struct loadtester *l)
{
    struct job *ended = NULL;

    pthread_mutex_lock(&l->lock);
    for (struct job **t = &l->jobs; *t;) {
        struct job *one = *t;

        if (!one->done) {
            t = &one->next;
            continue;
        }
        *t = one->next;
        one->next = ended;
        ended = one;
    }
    collect_orphans(l);
    start_waiting(l);
    pthread_mutex_unlock(&l->lock);
    while (ended) {
        struct job *next = ended->next;

        pthread_join(ended->thread, NULL);
        job_free(ended);
        ended = next;
    }
}

static bool is_same(const struct job *a, const struct job *b)
{
    return !a->done && !a->call && strcmp(a->canary, b->canary) == 0 &&
           strcmp(a->text, b->text) == 0;
}

/* 0 taken, 1 one like it is there already, -1 no more are taken. Takes the job unless it returns
 * nonzero. */
static int add_job(struct loadtester *l, struct job *t)
{
    int rc = 0;

    pthread_mutex_lock(&l->lock);
    for (const struct job *other = l->jobs; other && !t->call && rc == 0; other = other->next)
        rc = is_same(other, t);
    for (const struct job *other = l->first; other && !t->call && rc == 0; other = other->next)
        rc = is_same(other, t);
    if (rc == 0 && (l->waiting >= LOADTESTER_WAITING_MAX || l->stopping))
        rc = -1;
    if (rc == 0) {
        t->number = l->next_number++;
        *l->last = t;
        l->last = &t->next;
        l->waiting++;
        start_waiting(l);
    }
    pthread_mutex_unlock(&l->lock);
    return rc;
}

void jobs_stop(struct loadtester *l)
{
    struct job *waiting, *t;

    pthread_mutex_lock(&l->lock);
    l->stopping = true;
    waiting = l->first;
    l->first = NULL;
    l->last = &l->first;
    l->waiting = 0;
    pthread_mutex_unlock(&l->lock);
    while (waiting) {
        t = waiting;
        waiting = t->next;
        if (t->call)
            answer(t->call, 503, "the load tester is stopping");
        job_free(t);
    }
    for (;;) {
        pthread_mutex_lock(&l->lock);
        t = l->jobs;
        l->jobs = t ? t->next : NULL;
        pthread_mutex_unlock(&l->lock);
        if (!t)
            return;
        pthread_join(t->thread, NULL);
        job_free(t);
    }
}

/* ---- payloads ---- */

/* strconv.ParseBool; what is neither is false. */
static bool is_true(const char *s)
{
    static const char *const words[] = {"1", "t", "T", "TRUE", "true", "True", NULL};

    for (size_t i = 0; s && words[i]; i++) {
        if (strcmp(s, words[i]) == 0)
            return true;
    }
    return false;
}

/* Words between white space, without quoting, as Flagger splits them; `first` goes ahead. */
static char **split_words(const char *first, const char *text)
{
    char **argv = calloc(strlen(text) / 2 + 3, sizeof *argv);
    size_t n = 0;

    if (!argv)
        return NULL;
    argv[n++] = strdup(first);
    for (text += strspn(text, " \t\r\n"); *text && argv[n - 1]; text += strspn(text, " \t\r\n")) {
        size_t len = strcspn(text, " \t\r\n");

        argv[n++] = strndup(text, len);
        text += len;
    }
    return argv;
}

static char **shell_words(const char *shell, const char *command)
{
    char **argv = calloc(4, sizeof *argv);

    if (!argv)
        return NULL;
    argv[0] = strdup(shell);
    argv[1] = argv[0] ? strdup("-c") : NULL;
    argv[2] = argv[1] ? strdup(command) : NULL;
    if (argv[2])
        return argv;
    free(argv[1]);
    free(argv[0]);
    free(argv);
    return NULL;
}

static struct job *job_new(struct loadtester *l, const struct payload *p, const char *text)
{
    struct job *t = calloc(1, sizeof *t);

    if (!t)
        return NULL;
    t->owner = l;
    t->canary = strdup(p->canary);
    t->text = strdup(text);
    if (t->canary && t->text)
        return t;
    job_free(t);
    return NULL;
}

static struct job *command_job(struct loadtester *l, const struct payload *p, const char *type,
                               const char *command)
{
    bool shell = strcmp(type, "cmd") == 0;
    struct job *t = job_new(l, p, command);

    if (!t)
        return NULL;
    if (shell || strcmp(type, "bash") == 0)
        t->argv = shell_words(shell ? "sh" : "bash", command);
    else
        t->argv = split_words(strcmp(type, "kubectl") == 0 ? "kubectl" : "helm", command);
    t->log_output = !shell || is_true(metadata(p, "logCmdOutput"));
    t->give_output = is_true(metadata(p, "returnCmdOutput"));
    if (t->argv && t->argv[0])
        return t;
    job_free(t);
    return NULL;
}

/* A job, or NULL after answering. */
static struct job *read_job(struct loadtester *l, struct server_call *c, const struct payload *p,
                            const char *type, struct arena *arena)
{
    bool concord = strcmp(type, "concord") == 0, ngrinder = strcmp(type, "ngrinder") == 0;
    const char *command = metadata(p, "cmd"), *why = "out of memory";
    struct remote *remote = NULL;
    struct job *t = NULL;

    if (concord)
        remote = remote_concord(p, arena, &why);
    else if (ngrinder)
        remote = remote_ngrinder(p, arena, &why);
    else
        t = command_job(l, p, type, command ? command : "");
    if (remote)
        t = job_new(l, p, concord ? "concord process" : metadata(p, "clone"));
    if (t) {
        t->remote = remote;
        return t;
    }
    remote_free(remote);
    answer(c, ngrinder ? 400 : 500, why);
    return NULL;
}

/* A command may hold a password, and an address a token. */
static void know_secrets(struct loadtester *l, const struct payload *p)
{
    pthread_mutex_lock(&l->secrets_lock);
    for (const struct answer_json *m = p->metadata->first; m; m = m->next)
        secrets_add_suspect(l->secrets, m->key, m->text);
    pthread_mutex_unlock(&l->secrets_lock);
}

void handle_task(struct loadtester *l, struct server_call *c, const struct payload *p)
{
    const char *type = metadata(p, "type"), *what;
    bool background, known;
    struct strbuf b = STRBUF_INIT;
    struct arena *arena;
    struct job *t;
    int rc;

    if (!p->metadata || !p->metadata->first) {
        answer(c, 400, "metadata not found in payload");
        return;
    }
    know_secrets(l, p);
    type = type ? type : "cmd";
    known = is_task_type(type);
    background = strcmp(type, "cmd") == 0 || strcmp(type, "ngrinder") == 0;
    if (!known || (strcmp(type, "cmd") == 0 && !metadata(p, "cmd"))) {
        strbuf_addf(&b, known ? "cmd not found in metadata" : "unknown task type %s", type);
        answer(c, 400, strbuf_str(&b));
        strbuf_release(&b);
        return;
    }
    what = metadata(p, "cmd") ? metadata(p, "cmd") : type;
    arena = arena_new(1u << 20);
    if (!arena)
        answer(c, 500, "out of memory");
    t = arena ? read_job(l, c, p, type, arena) : NULL;
    if (t) {
        t->call = background ? NULL : c;
        rc = add_job(l, t); /* from here on `t` may have been freed */
        if (rc == 0)
            say(l, "info", p->canary, "task starting ", what, "");
        else if (rc > 0)
            say(l, "info", p->canary, "command skipped ", what, " is already running");
        if (rc != 0)
            job_free(t);
        if (rc < 0)
            answer(c, 503, "too many tasks");
        else if (background)
            answer(c, 202, "");
    }
    arena_free(arena);
}
