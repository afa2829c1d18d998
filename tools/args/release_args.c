#include "tools/args/release_args.h"

#include <string.h>

#include "adapters/manifest/spelling.h"
#include "engine/num.h"

#define LATENCY_MAX_MS 1e9
#define COLD_MAX_MS 86400000
#define SLOWDOWN_MAX 1e6

/* Parse a latency such as "80" or "80ms" into milliseconds. Returns 0 if it is invalid. */
static double milliseconds_in(const char *s, size_t len)
{
    int64_t ns;
    double ms;

    if (!num_parse(s, len, &ms))
        ms = duration_parse(s, len, &ns, NULL, NULL) == DURATION_OK ? (double)ns / NS_PER_MS : 0;
    return ms > 0 && ms <= LATENCY_MAX_MS ? ms : 0;
}

static bool read_form(const char *text, struct latency_option *l)
{
    const char *comma = strchr(text, ',');

    if (!comma)
        return spelling_length(text, &l->each_ms) && l->each_ms > 0;
    l->median_ms = milliseconds_in(text, (size_t)(comma - text));
    l->p99_ms = milliseconds_in(comma + 1, strlen(comma + 1));
    return l->median_ms > 0 && l->p99_ms >= l->median_ms;
}

bool latency_option_read(const struct args *a, struct latency_option *ret_latency)
{
    struct latency_option l = {0};
    const char *text;

    for (size_t i = 0; (text = args_nth(a, "latency", i)) != NULL; i++)
        if (!read_form(text, &l)) {
            usage_error(a,
                        "--latency takes a duration above 0, such as 900ms, or a median and a P99 "
                        "at least as high, such as 80ms,240ms; not '%s'",
                        text);
            return false;
        }
    *ret_latency = l;
    return true;
}

bool share_read(const char *s, size_t len, double *ret_share)
{
    char shifted[64];
    double share;

    /* Dividing by 100 would not always give the same bits as the decimal. */
    if (len > 0 && s[len - 1] == '%') {
        len -= len > 1 && s[len - 2] == ' ' ? 2 : 1; /* people type "5 %" too */
        len = (size_t)snprintf(shifted, sizeof shifted, "%.*se-2", (int)len, s);
        if (len >= sizeof shifted)
            return false;
        s = shifted;
    }
    if (!num_parse(s, len, &share) || !(share >= 0 && share <= 1))
        return false;
    *ret_share = share;
    return true;
}

void errors_option_tell_one(const struct args *a)
{
    if (strcmp(args_get(a, "errors", ""), "1") == 0)
        fprintf(stderr, "coalmine %s: --errors 1 means that all requests fail; one in 100 is 1%%\n",
                a->verb->name);
}

void share_option_tell_one(const struct args *a, const char *name)
{
    const char *text = args_get(a, name, "");

    if (text[0] == '1' && (text[1] == '\0' || text[1] == '@'))
        fprintf(stderr, "coalmine %s: warning: --%s 1 means 100%%; one in 100 is 1%%\n",
                a->verb->name, name);
}

static bool read_cold_pods(const char *text, struct cold_pods *cold)
{
    const char *slowdown = strchr(text, ','), *errors = slowdown ? strchr(slowdown + 1, ',') : NULL;
    char time[32];

    if (!slowdown || (size_t)(slowdown - text) >= sizeof time)
        return false;
    (void)snprintf(time, sizeof time, "%.*s", (int)(slowdown - text), text);
    slowdown++;
    return spelling_length(time, &cold->for_ms) && cold->for_ms > 0 &&
           cold->for_ms <= COLD_MAX_MS &&
           num_parse(slowdown, errors ? (size_t)(errors - slowdown) : strlen(slowdown),
                     &cold->slowdown) &&
           cold->slowdown >= 1 && cold->slowdown <= SLOWDOWN_MAX &&
           (!errors || share_read(errors + 1, strlen(errors + 1), &cold->errors));
}

bool cold_pods_option_read(const struct args *a, struct cold_pods *ret_cold)
{
    const char *text = args_get(a, "cold-pods", NULL);
    struct cold_pods cold = {0};

    if (text && !read_cold_pods(text, &cold)) {
        usage_error(a,
                    "--cold-pods takes a time of at most 24h, a slowdown from 1 up, and perhaps a "
                    "share of errors, such as 1m,10 or 1m,10,2%%; not '%s'",
                    text);
        return false;
    }
    *ret_cold = cold;
    return true;
}
