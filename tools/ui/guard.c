#include "tools/ui/guard.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/url.h"

/* Return the length of `host` without its port, or 0 if it is not of the form NAME[:PORT]. */
static size_t name_length(const char *host)
{
    size_t len = *host == '[' ? strcspn(host, "]") + 1 : strcspn(host, ":");
    const char *port = host + len;

    if (len > strlen(host))
        return 0;
    if (*port == ':')
        port += 1 + strspn(port + 1, "0123456789");
    return *port ? 0 : len;
}

bool guard_knows_host(const struct guard *g, const char *host)
{
    static const char *const loopback[] = {"localhost", "127.0.0.1", "[::1]", NULL};
    size_t len = host ? name_length(host) : 0;

    for (int list = 0; len > 0 && list < 2; list++) {
        const char *const *names = list ? g->hosts : loopback;

        for (; names && *names; names++)
            if (strlen(*names) == len && strncasecmp(*names, host, len) == 0)
                return true;
    }
    return false;
}

/*
 * Compare `given` with the key in constant time, so that timing does not reveal where they differ.
 */
static bool is_key(const char *key, const char *given)
{
    size_t len = strlen(key);
    unsigned char differs = 0;

    if (!given || strlen(given) != len)
        return false;
    for (size_t i = 0; i < len; i++)
        differs |= (unsigned char)(key[i] ^ given[i]);
    return differs == 0;
}

/*
 * Check that the request does not come from another site. A browser sends the origin of a POST;
 * other programs send none, and pass.
 */
static bool is_own_origin(const struct server_call *call)
{
    const char *origin = call_header(call, "Origin"), *site = call_header(call, "Sec-Fetch-Site");
    const char *host = call_header(call, "Host"),
               *sender = origin ? url_after_scheme(origin) : NULL;

    if (site && strcmp(site, "same-origin") != 0)
        return false;
    return !origin || (sender && host && strcasecmp(sender, host) == 0);
}

static bool is_json(const char *type)
{
    size_t len = type ? strcspn(type, "; ") : 0;

    return len == strlen("application/json") && strncasecmp(type, "application/json", len) == 0;
}

int guard_check(const struct guard *g, const struct server_call *call, const char **reterr_why)
{
    const char *method = call_method(call);
    bool posts = strcmp(method, "POST") == 0;

    if (call_header_count(call, "Host") > 1) {
        *reterr_why = "the Host header appears twice";
        return 400;
    }
    if (!guard_knows_host(g, call_header(call, "Host"))) {
        *reterr_why = "this host name is not served here; --host adds one, and --ui-host "
                      "or the chart's value ui.hosts for the operator's dashboard";
        return 403;
    }
    if (!posts && strcmp(method, "GET") != 0) {
        *reterr_why = "only GET and POST are served";
        return 405;
    }
    if (!posts && strcmp(call_path(call), "/") == 0)
        return 0;
    if (!is_key(g->key, call_header(call, "Coalmine-Key"))) {
        *reterr_why = "the header Coalmine-Key is missing or from an earlier start: open the "
                      "address that was printed";
        return 403;
    }
    if (posts && !is_own_origin(call)) {
        *reterr_why = "requests from other sites are not allowed";
        return 403;
    }
    if (posts && !is_json(call_header(call, "Content-Type"))) {
        *reterr_why = "Content-Type must be application/json";
        return 415;
    }
    return 0;
}
