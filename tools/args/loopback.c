#include "tools/args/loopback.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "engine/num.h"

/* Returns 0 if the text is not a port. */
static uint16_t parse_port(const char *text, size_t len)
{
    int64_t port;

    return num_parse_int(text, len, &port) && port > 0 && port <= UINT16_MAX ? (uint16_t)port : 0;
}

static bool is_loopback_host(const char *host, size_t len)
{
    return (len == strlen("localhost") && strncasecmp(host, "localhost", len) == 0) ||
           part_is(host, len, "[::1]") || part_is(host, len, "0.0.0.0") ||
           (starts_with(host, "127.") && strspn(host, "0123456789.") == len);
}

/* Return the port of a URL on loopback, or 0 for any other. */
static uint16_t loopback_port_of(const char *text, struct arena *arena)
{
    const char *whole = url_after_scheme(text) ? text : arena_printf(arena, "http://%s", text);
    const char *why, *colon;
    struct url url;

    if (whole == NULL || url_parse(arena, whole, &url, &why) != 0)
        return 0;
    colon = strrchr(url.host, ':');
    if (colon == NULL || strchr(colon, ']'))
        colon = url.host + strlen(url.host);
    if (!is_loopback_host(url.host, (size_t)(colon - url.host)))
        return 0;
    if (*colon != '\0')
        return parse_port(colon + 1, strlen(colon + 1));
    return strcmp(url.scheme, "https") == 0 ? 443 : 80;
}

/* Each denial names one port, so people add the option once for each. */
static const char *join_given_ports(const struct args *args, struct arena *arena)
{
    const char *all = "", *list;

    for (size_t i = 0; (list = args_nth(args, "allow-loopback", i)) != NULL; i++)
        all = or_abort(arena_printf(arena, "%s%s%s", all, *all && *list ? "," : "", list));
    return all;
}

const uint16_t *loopback_ports_read(const struct args *args, const char *const *urls,
                                    size_t url_count, struct arena *arena)
{
    const char *given = join_given_ports(args, arena);
    uint16_t *ports = or_abort(arena_alloc(arena, (strlen(given) + url_count + 1) * sizeof *ports));
    size_t count = 0;

    for (const char *at = given; *at != '\0'; at += *at == ',') {
        const size_t len = strcspn(at, ",");

        ports[count] = parse_port(at, len);
        if (ports[count++] == 0) {
            usage_error(args, "--allow-loopback=%s: must be a list of ports, such as 9090,8005",
                        given);
            return NULL;
        }
        at += len;
    }
    for (size_t i = 0; i < url_count; i++) {
        ports[count] = urls[i] ? loopback_port_of(urls[i], arena) : 0;
        count += ports[count] != 0;
    }
    ports[count] = 0;
    return ports;
}
