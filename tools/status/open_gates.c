#include "tools/status/open_gates.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/arena.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/status/actions.h"

#define ROUND_MS 60000
/*
 * How long to wait before asking again if a load tester cannot list its open gates. Flagger's
 * cannot, and logs each attempt.
 */
#define REFUSED_MS 600000
#define TIMEOUT_MS 10000
#define ANSWER_MAX (4u << 20)
#define ASKERS 8 /* requests at one time */

struct tester {
    char *path, *url; /* of its list: in the API server, and direct */
    int64_t due_ms;   /* by mono_ms */
    bool busy, heard;
    char **open; /* "NAME.NAMESPACE", sorted */
    size_t open_count;
};

struct asker {
    struct open_gates *gates;
    uint64_t task; /* 0 = it does not run */
};

struct open_gates {
    struct open_gates_options o;
    struct tester **testers; /* by path */
    size_t count;
    struct asker askers[ASKERS];
    size_t running;
    struct cond ended; /* one of the askers has */
    int64_t round_ends_ms;
    unsigned asks_left; /* in this round */
    bool stopping;
};

static int64_t now_ms(const struct open_gates *g)
{
    const struct clock *clock = kube_client_clock(g->o.kube);

    return clock->mono_ms(clock->self);
}

/* ---- what is known ---- */

static bool is_open(const struct tester *t, const char *canary)
{
    return t->open_count > 0 && bsearch(&canary, t->open, t->open_count, sizeof *t->open, compare_texts);
}

static void forget_open(struct tester *t)
{
    for (size_t i = 0; i < t->open_count; i++)
        free(t->open[i]);
    free(t->open);
}

static void tester_free(struct tester *t)
{
    forget_open(t);
    free(t->path);
    free(t->url);
    free(t);
}

static struct tester *tester_add(struct open_gates *g, size_t place, const char *path,
                                 const char *url)
{
    struct tester **more = realloc(g->testers, (g->count + 1) * sizeof(struct tester *));
    struct tester *t = more ? calloc(1, sizeof *t) : NULL;

    g->testers = more ? more : g->testers;
    if (!t)
        return NULL;
    t->path = strdup(path);
    t->url = url ? strdup(url) : NULL;
    if (!t->path || !t->url) {
        tester_free(t);
        return NULL;
    }
    memmove(&more[place + 1], &more[place], (g->count++ - place) * sizeof(struct tester *));
    return more[place] = t;
}

/*
 * Find the load tester that serves the gate `hook`, and add it to `g` if it is new. Returns NULL if
 * the webhook is not a gate of a load tester, `g` is NULL, or memory is out.
 */
static struct tester *tester_of(struct open_gates *g, struct arena *arena,
                                const struct hook_spec *hook)
{
    const char *path = g ? gate_path(arena, hook, "list") : NULL;
    size_t low = 0, high = path ? g->count : 0;

    if (!path)
        return NULL;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = strcmp(g->testers[middle]->path, path);

        if (order == 0)
            return g->testers[middle];
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return tester_add(
        g, low, path,
        arena_printf(arena, "%.*slist", (int)(strlen(hook->url) - strlen("check")), hook->url));
}

bool open_gates_has(struct open_gates *g, struct arena *arena, const struct hook_spec *hook,
                    const char *ns, const char *name)
{
    const struct tester *t = tester_of(g, arena, hook);
    const char *canary = t ? arena_printf(arena, "%s.%s", name, ns) : NULL;

    return canary && is_open(t, canary);
}

void open_gates_doubt(struct open_gates *g, struct arena *arena, const struct hook_spec *hook)
{
    struct tester *t = tester_of(g, arena, hook);

    if (!t)
        return;
    t->due_ms = -1; /* before those that were never asked */
    g->asks_left++;
}

size_t open_gates_unheard(const struct open_gates *g)
{
    size_t count = 0;

    for (size_t i = 0; g && i < g->count; i++)
        count += !g->testers[i]->heard;
    return count;
}

/* Report the gates that are open in `a` and not in `b`. */
static void tell_difference(struct open_gates *g, const struct tester *a, const struct tester *b)
{
    for (size_t i = 0; i < a->open_count; i++) {
        const char *canary = a->open[i], *dot = strrchr(canary, '.');

        if (dot && !is_open(b, canary))
            g->o.on_change(g->o.ctx, dot + 1, canary, (size_t)(dot - canary));
    }
}

/*
 * Replace the load tester's list of open gates with `names`, and report the changes. `names` is
 * NULL if there was no answer; then no gate is known to be open.
 */
static void learn(struct open_gates *g, struct tester *t, const cJSON *names)
{
    struct tester before = *t;

    t->open = calloc(json_count(names) + 1, sizeof *t->open);
    t->open_count = 0;
    for (const cJSON *name = names ? names->child : NULL; t->open && name; name = name->next)
        if (cJSON_IsString(name) && (t->open[t->open_count] = strdup(name->valuestring)) != NULL)
            t->open_count++;
    if (t->open_count > 1)
        qsort(t->open, t->open_count, sizeof *t->open, compare_texts);
    tell_difference(g, &before, t);
    tell_difference(g, t, &before);
    forget_open(&before);
}

/* ---- asking ---- */

/*
 * Ask a load tester at its own URL for its open gates. Returns the HTTP status, or -Exxx. With
 * status 200, *ret_answer gets the parsed body, which the caller frees.
 */
static int ask_directly(struct http_client *web, const char *url, cJSON **ret_answer)
{
    static const struct http_header type = {"Content-Type", "application/json"};
    const struct http_request request = {.method = "POST",
                                         .url = url,
                                         .headers = &type,
                                         .header_count = 1,
                                         .body = "{}",
                                         .body_len = 2,
                                         .timeout_ms = TIMEOUT_MS,
                                         .body_max = ANSWER_MAX};
    struct http_response response = {0};
    int rc = web->perform(web->self, &request, &response);

    rc = rc == 0 ? response.status : rc;
    if (rc == 200)
        *ret_answer = json_parse(response.body, response.body_len, NULL);
    http_response_release(&response);
    return rc;
}

static int ask_by_proxy(struct kube_client *kube, const char *path, cJSON **ret_answer)
{
    struct kube_error error = {0};
    cJSON *nothing = cJSON_CreateObject();
    int rc = kube_post_path(kube, path, nothing, ret_answer, &error);

    json_free(nothing);
    return rc == 0 ? 200 : error.code;
}

static void ask_one(struct open_gates *g, struct tester *t)
{
    cJSON *answer = NULL;
    int status;

    t->due_ms = now_ms(g) + ROUND_MS;
    t->busy = true;
    status = g->o.web ? ask_directly(g->o.web, t->url, &answer)
                      : ask_by_proxy(g->o.kube, t->path, &answer);
    t->busy = false;
    t->heard = true;
    if (status > 0 && status < 500 && !cJSON_IsArray(json_get(answer, "open")))
        t->due_ms = now_ms(g) + REFUSED_MS;
    learn(g, t, json_get(answer, "open"));
    json_free(answer);
}

/* Return the load tester whose request is most overdue, or NULL if none may be asked now. */
static struct tester *next_due(const struct open_gates *g)
{
    int64_t now = now_ms(g);
    struct tester *next = NULL;

    for (size_t i = 0; !g->stopping && g->asks_left > 0 && i < g->count; i++) {
        struct tester *t = g->testers[i];

        if (!t->busy && t->due_ms <= now && (!next || t->due_ms < next->due_ms))
            next = t;
    }
    return next;
}

static void run_asker(void *arg)
{
    struct asker *a = arg;
    struct open_gates *g = a->gates;
    struct tester *t;

    while ((t = next_due(g)) != NULL) {
        g->asks_left--;
        ask_one(g, t);
    }
    a->task = 0;
    g->running--;
    cond_notify(g->o.tasks, &g->ended);
}

void open_gates_ask(struct open_gates *g, int64_t wait_ms)
{
    int64_t start_ms = g ? now_ms(g) : 0;

    if (!g)
        return;
    if (start_ms >= g->round_ends_ms) {
        g->round_ends_ms = start_ms + ROUND_MS;
        g->asks_left = OPEN_GATES_ASKS_MAX;
    }
    for (size_t i = next_due(g) ? 0 : ASKERS; i < ASKERS; i++) {
        struct asker *a = &g->askers[i];

        if (a->task != 0)
            continue;
        *a = (struct asker){g, task_spawn(g->o.tasks, run_asker, a)};
        g->running += a->task != 0;
    }
    while (wait_ms > 0 && g->running > 0 &&
           cond_wait(g->o.tasks, &g->ended, start_ms + wait_ms - now_ms(g)) == 0)
        ;
}

/* ---- life ---- */

struct open_gates *open_gates_new(const struct open_gates_options *options)
{
    struct open_gates *g = calloc(1, sizeof *g);

    if (g)
        g->o = *options;
    return g;
}

void open_gates_stop(struct open_gates *g)
{
    if (!g)
        return;
    g->stopping = true;
    for (size_t i = 0; i < ASKERS; i++)
        task_cancel(g->o.tasks, g->askers[i].task);
}

void open_gates_free(struct open_gates *g)
{
    if (!g)
        return;
    for (size_t i = 0; i < g->count; i++)
        tester_free(g->testers[i]);
    free(g->testers);
    free(g);
}
