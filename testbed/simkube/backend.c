#include "testbed/simkube/backend.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "testbed/simkube/internal.h"

#define TIMEOUT_MS 10000

struct forwarded {
    struct http_client *web;
    struct server_call *call;
    struct strbuf url;
};

static void refuse(struct server_call *call, int status, const char *why)
{
    struct strbuf b = STRBUF_INIT;

    strbuf_addf(&b,
                "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":%d,"
                "\"message\":",
                status);
    strbuf_add_json(&b, why, strlen(why));
    strbuf_adds(&b, "}");
    call_answer(call, status, "application/json", strbuf_str(&b), b.len);
    strbuf_release(&b);
}

static void forward(void *arg)
{
    struct forwarded *f = arg;
    const char *type = call_header(f->call, "Content-Type");
    struct http_header header = {"Content-Type", type ? type : "text/plain"};
    struct http_request req = {.method = call_method(f->call),
                               .url = strbuf_str(&f->url),
                               .headers = &header,
                               .header_count = 1,
                               .timeout_ms = TIMEOUT_MS,
                               .no_proxy = true};
    struct http_response resp = {0};

    req.body = call_body(f->call, &req.body_len);
    if (f->web->perform(f->web->self, &req, &resp) == 0)
        call_answer(f->call, resp.status, http_response_header(&resp, "Content-Type"), resp.body,
                    resp.body_len);
    else
        refuse(f->call, 503, resp.error);
    http_response_release(&resp);
    strbuf_release(&f->url);
    free(f);
}

/* The name of `http:flagger-loadtester:80` is between the colons, if there are any. */
static const char *service_name(char *text)
{
    char *colon = strchr(text, ':'), *last = strrchr(text, ':');

    if (!colon)
        return text;
    *last = '\0';
    return colon == last ? text : colon + 1;
}

/* "/api/v1/namespaces/NS/services/NAME/proxy/PATH" */
static bool read_path(const char *path, char ns[64], char service[300], const char **ret_rest)
{
    int end = 0;

    if (sscanf(path, "/api/v1/namespaces/%63[^/]/services/%299[^/]/proxy%n", ns, service, &end) !=
            2 ||
        end == 0 || (path[end] && path[end] != '/'))
        return false;
    *ret_rest = path + end;
    return true;
}

bool backend_handle(struct loop *l, struct http_client *web, struct simkube *k,
                    const struct simkube_request *caller, struct server_call *call)
{
    bool reads = strcmp(call_method(call), "GET") == 0;
    char ns[64], service[300], given[300];
    const char *rest, *address;
    struct forwarded *f;

    if (!read_path(call_path(call), ns, service, &rest))
        return false;
    snprintf(given, sizeof given, "%s", service);
    address = json_str(json_at(simkube_get(k, "", "services", ns, service_name(service)),
                               "metadata", "annotations", NULL),
                       "test/backend");
    if (!sk_may(k, caller, reads ? "get" : "create", "", "services", "proxy", ns, given)) {
        refuse(call, 403, "services/proxy is forbidden");
        return true;
    }
    f = address ? calloc(1, sizeof *f) : NULL;
    if (!f) {
        refuse(call, 503, "no endpoints available for this service");
        return true;
    }
    f->web = web;
    f->call = call;
    strbuf_adds(&f->url, address);
    strbuf_adds(&f->url, rest);
    call_add_query(call, &f->url);
    if (task_spawn(loop_tasks(l), forward, f) == 0) {
        refuse(call, 500, "out of memory");
        strbuf_release(&f->url);
        free(f);
    }
    return true;
}
