/*
 * tests/support/stand_in.h — a server on loopback that says what a test wants and remembers what it
 * was asked, and a clock that moves only while somebody waits. One of each for a suite.
 */
#ifndef COALMINE_TESTS_SUPPORT_STAND_IN_H
#define COALMINE_TESTS_SUPPORT_STAND_IN_H

#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"
#include "adapters/base/clock.h"
#include "adapters/metrics/providers/provider.h"

extern struct http_client *http;
extern struct arena *arena;
extern const char *address; /* of the server: "http://127.0.0.1:41234" */
extern int64_t now_ms;
extern const struct clock still;

/* What the server says next, one after the other; the last one stays. */
struct reply {
    int status;
    const char *body, *retry_after;
};
extern struct reply replies[8];
extern size_t reply_count, heard_count;

/* A request as one text: "POST /path?a=1&b=2", then the headers asked for, then the body. */
struct heard {
    char line[512], headers[1024], body[2048];
};
extern struct heard heard[8];

/* A checked fixture. */
void stand_in_setup(void);
void stand_in_teardown(void);

void will_say(int status, const char *body);
void heard_is(size_t index, const char *line, const char *headers, const char *body);
/* "97.5", or the text of what went wrong. */
const char *ask(const struct metric_provider_spec *spec, const char *query);

#endif
