/*
 * tests/fuzz/prometheus_of_bytes.h — a Prometheus that answers with the lines of a fuzzer's input,
 * one after the other and then again. A line that begins with "!" is an error.
 */
#ifndef COALMINE_FUZZ_PROMETHEUS_OF_BYTES_H
#define COALMINE_FUZZ_PROMETHEUS_OF_BYTES_H

#include <string.h>

#include "adapters/metrics/providers/provider.h"
#include "tests/support/script.h"

#define PROMETHEUS_NOW_MS INT64_C(1767225600000) /* 2026-01-01 */

struct prometheus_of_bytes {
    const char *bytes;
    size_t len, at;
    const struct metric_provider *provider;
    struct http_client http;
    const struct clock *clock; /* moves only while somebody sleeps */
};

static inline int prometheus_answer_line(void *self, const struct http_request *request,
                                         struct http_response *ret_response)
{
    struct prometheus_of_bytes *p = self;
    const char *line = p->bytes + p->at, *end = memchr(line, '\n', p->len - p->at);
    const size_t len = end ? (size_t)(end - line) : p->len - p->at;
    const bool fails = len > 0 && *line == '!';

    (void)request;
    p->at = p->at + len + 1 < p->len ? p->at + len + 1 : 0;
    return http_response_fill(ret_response, fails ? 422 : 200, NULL, 0, line + fails, len - fails);
}

/* False when memory is out. */
static inline bool prometheus_of_bytes_init(struct prometheus_of_bytes *p, struct arena *arena,
                                            const uint8_t *data, size_t size)
{
    static struct script script;
    const struct metric_provider_spec spec = {.type = "prometheus", .address = "http://prometheus"};
    const char *why;

    script_init(&script, NULL, 0);
    script.wall_ms = PROMETHEUS_NOW_MS;
    *p = (struct prometheus_of_bytes){.bytes = size > 0 ? (const char *)data : "",
                                      .len = size,
                                      .http = {.self = p, .perform = prometheus_answer_line},
                                      .clock = &script.clock};
    p->provider = arena ? metric_provider_new(arena, &spec, &why) : NULL;
    return p->provider != NULL;
}

#endif
