/* The answers of a busy metric store, and the waits between attempts. */
#include "adapters/metrics/providers/retry.h"

#include <string.h>

#include "engine/num.h"

#define RETRIES 3
#define RETRY_MS 1000
#define RETRY_AFTER_MAX_S 60

/*
 * Is the response a 429, a 502, or a 503 that is not a timeout? Prometheus answers 503 both while
 * it starts and when a query has taken too long.
 */
bool retry_is_asked_for(const struct http_response *response)
{
    return response->status == 429 || response->status == 502 ||
           (response->status == 503 && !strstr(response->body, "timeout") &&
            !strstr(response->body, "timed out"));
}

static int64_t retry_after_ms(const struct http_response *response)
{
    const char *text = http_response_header(response, "Retry-After");
    double seconds;

    if (!text || !num_parse(text, strlen(text), &seconds) || !(seconds > 0))
        return 0;
    return (int64_t)(1000 * (seconds < RETRY_AFTER_MAX_S ? seconds : RETRY_AFTER_MAX_S));
}

bool retry_wait(const struct clock *clock, const struct http_response *response, int retries)
{
    const int64_t own_ms = (int64_t)RETRY_MS << retries, asked_ms = retry_after_ms(response);

    if (retries >= RETRIES)
        return false;
    clock->sleep_ms(clock->self, own_ms > asked_ms ? own_ms : asked_ms);
    return true;
}
