/* tests/support/simkube_calls.h — a simulated API server and its last answer, for its suites. */
#ifndef COALMINE_TEST_SIMKUBE_CALLS_H
#define COALMINE_TEST_SIMKUBE_CALLS_H

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "testbed/simkube/api.h"

static struct simkube *k;
static int64_t now_ms;
static cJSON *answer;
static struct simkube_watch *watch;

static inline void setup(void)
{
    struct simkube_config config = {.seed = 7, .start_ms = 1767225600000};

    k = simkube_new(&config);
    ck_assert_ptr_nonnull(k);
    now_ms = config.start_ms;
    simkube_advance(k, now_ms += 1000);
}

static inline void teardown(void)
{
    json_free(answer);
    answer = NULL;
    watch = NULL;
    simkube_free(k);
}

static inline int ask_as(const char *user, const char *method, const char *target, const char *type,
                         const char *body)
{
    struct simkube_request req = {
        .user = user, .method = method, .target = target, .content_type = type, .body = body};
    struct simkube_reply reply;
    int status;

    req.body_len = body ? strlen(body) : 0;
    simkube_call(k, now_ms, &req, &reply);
    status = reply.status;
    watch = reply.watch;
    json_free(answer);
    answer = reply.body.len ? json_parse(strbuf_str(&reply.body), reply.body.len, NULL) : NULL;
    simkube_reply_release(&reply);
    return status;
}

static inline int ask(const char *method, const char *target, const char *body)
{
    return ask_as("admin", method, target, NULL, body);
}

static inline int patch(const char *target, const char *type, const char *body)
{
    return ask_as("admin", "PATCH", target, type, body);
}

static inline const char *text(const char *a, const char *b, const char *c)
{
    const cJSON *v = json_at(answer, a, b, c, (char *)NULL);

    return cJSON_IsString(v) ? v->valuestring : "(none)";
}

static inline int64_t number(const char *a, const char *b)
{
    return json_int(json_get(answer, a), b, -1);
}

static inline void later(int64_t ms)
{
    simkube_advance(k, now_ms += ms);
}

/* The next events of a watch as "TYPE name@version TYPE name …" without versions. */
static inline bool events(struct simkube_watch *w, char *out, size_t size)
{
    struct strbuf b = STRBUF_INIT;
    bool open = simkube_watch_read(k, now_ms, w, &b);
    char *line, *save = NULL, *data = strbuf_detach(&b);

    out[0] = '\0';
    for (line = data ? strtok_r(data, "\n", &save) : NULL; line;
         line = strtok_r(NULL, "\n", &save)) {
        cJSON *e = json_parse(line, strlen(line), NULL);
        size_t len = strlen(out);

        snprintf(out + len, size - len, "%s%s %s", len ? ", " : "", json_str_or(e, "type", "?"),
                 json_str_or(json_at(e, "object", "metadata", (char *)NULL), "name",
                             json_str_or(json_get(e, "object"), "reason", "-")));
        json_free(e);
    }
    free(data);
    return open;
}

#define NS "/api/v1/namespaces/default"
#define APPS "/apis/apps/v1/namespaces/default"
#define MERGE "application/merge-patch+json"
#define STRATEGIC "application/strategic-merge-patch+json"
#define JSON_PATCH "application/json-patch+json"

static const char config_a[] = "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{"
                               "\"name\":\"a\"},\"data\":{\"x\":\"1\"}}";

static inline char *deployment(const char *name, int replicas, const char *image)
{
    static char out[1024];

    snprintf(
        out, sizeof(out),
        "{\"apiVersion\":\"apps/"
        "v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"%s\"},\"spec\":{\"replicas\":%d,"
        "\"selector\":{\"matchLabels\":{\"app\":\"%s\"}},\"template\":{\"metadata\":{\"labels\":{"
        "\"app\":\"%s\"}},\"spec\":{"
        "\"containers\":[{\"name\":\"c\",\"image\":\"%s\"}]}}}}",
        name, replicas, name, name, image);
    return out;
}

static inline void make_configs(int n)
{
    for (int i = 0; i < n; i++) {
        char body[200];

        snprintf(body, sizeof(body),
                 "{\"metadata\":{\"name\":\"c%02d\",\"labels\":{\"even\":\"%s\"}}}", i,
                 i % 2 ? "no" : "yes");
        ck_assert_int_eq(ask("POST", NS "/configmaps", body), 201);
    }
}

static inline void expect_deployment(const char *name, int64_t ready, const char *reason)
{
    char target[200];
    const cJSON *c;
    const char *got = "(none)";

    snprintf(target, sizeof(target), APPS "/deployments/%s", name);
    ck_assert_int_eq(ask("GET", target, NULL), 200);
    ck_assert_int_eq(json_int(json_get(answer, "status"), "readyReplicas", 0), ready);
    cJSON_ArrayForEach(c, json_at(answer, "status", "conditions", (char *)NULL))
    {
        if (strcmp(json_str_or(c, "type", ""), "Progressing") == 0)
            got = json_str_or(c, "reason", "");
    }
    ck_assert_str_eq(got, reason);
    ck_assert_int_eq(json_int(json_get(answer, "status"), "observedGeneration", 0),
                     json_int(json_get(answer, "metadata"), "generation", -1));
}

#endif
