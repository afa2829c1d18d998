#include "tools/admission/webhook.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/thread.h"

#define REVIEWS_MAX 32      /* at one time; further ones are admitted with a warning */
#define BODY_MAX (8u << 20) /* an API server takes objects of 3 MiB, and a review holds two */

struct pending {
    struct webhook *webhook;
    struct server_call *call;
    ms_t deadline_ms;
};

static void answer_text(struct server_call *call, int status, const char *text)
{
    call_answer(call, status, "text/plain", text, strlen(text));
}

static void answer_review(const struct webhook *w, struct server_call *call, ms_t deadline_ms)
{
    struct strbuf out = STRBUF_INIT;
    size_t len;
    const char *body = call_body(call, &len);

    if (!admission_review(w->options, body, len, deadline_ms, &out))
        answer_text(call, 400, "expected an AdmissionReview with request.uid\n");
    else
        call_answer(call, out.failed ? 500 : 200, "application/json", strbuf_str(&out), out.len);
    strbuf_release(&out);
}

static void *run_review(void *arg)
{
    struct pending *p = arg;
    struct webhook *w = p->webhook;

    answer_review(w, p->call, p->deadline_ms);
    free(p);
    pthread_mutex_lock(&w->lock);
    w->reviews--;
    pthread_cond_signal(&w->idle);
    pthread_mutex_unlock(&w->lock);
    return NULL;
}

static bool start_review(struct webhook *w, struct server_call *call)
{
    const struct clock *clock = w->options->clock;
    struct pending *p = malloc(sizeof *p);
    pthread_t thread;
    bool started;

    if (!p)
        return false;
    *p = (struct pending){w, call, clock->mono_ms(clock->self) + w->options->patience_ms};
    pthread_mutex_lock(&w->lock);
    started = !w->stopping && w->reviews < REVIEWS_MAX && thread_start(&thread, run_review, p) == 0;
    w->reviews += started;
    pthread_mutex_unlock(&w->lock);
    if (started)
        pthread_detach(thread);
    else
        free(p);
    return started;
}

static void handle(void *ctx, struct server_call *call)
{
    if (strcmp(call_path(call), "/healthz") == 0)
        answer_text(call, 200, "OK\n");
    else if (strcmp(call_path(call), "/validate") != 0 || strcmp(call_method(call), "POST") != 0)
        answer_text(call, 404, "there is POST /validate, and GET /healthz\n");
    else if (!start_review(ctx, call))
        answer_review(ctx, call, INT64_MIN);
}

int webhook_start(struct webhook *w, const struct admission_options *options,
                  struct server_options listen)
{
    *w = (struct webhook){.options = options};
    pthread_mutex_init(&w->lock, NULL);
    pthread_cond_init(&w->idle, NULL);
    listen.handler = handle;
    listen.ctx = w;
    listen.body_max = BODY_MAX;
    listen.connections_max = SERVER_FEW_CONNECTIONS;
    return server_start_thread(&listen, &w->server);
}

void webhook_stop(struct webhook *w)
{
    pthread_mutex_lock(&w->lock);
    w->stopping = true;
    while (w->reviews > 0)
        pthread_cond_wait(&w->idle, &w->lock);
    pthread_mutex_unlock(&w->lock);
    server_stop(w->server);
    pthread_cond_destroy(&w->idle);
    pthread_mutex_destroy(&w->lock);
}
