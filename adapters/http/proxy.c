/* Which proxy leads to a URL: HTTP_PROXY, HTTPS_PROXY and NO_PROXY as Go's httpproxy reads them. */
#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/url.h"
#include "adapters/http/http.h"

#define HOST_MAX 256u

/* Where a request goes, or what an entry of NO_PROXY names. */
struct place {
    char host[HOST_MAX]; /* lower case, without brackets */
    char port[8];        /* "" = any */
    bool is_address;
    unsigned char address[16]; /* IPv4 mapped into IPv6 */
};

static const unsigned char v4_mapped[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

static bool read_address(const char *text, unsigned char address[16])
{
    memcpy(address, v4_mapped, sizeof v4_mapped);
    return inet_pton(AF_INET, text, address + 12) == 1 || inet_pton(AF_INET6, text, address) == 1;
}

static bool copy_lower(char *out, size_t size, const char *from, size_t len)
{
    if (len >= size)
        return false;
    for (size_t i = 0; i < len; i++)
        out[i] = (char)(from[i] >= 'A' && from[i] <= 'Z' ? from[i] + 32 : from[i]);
    out[len] = '\0';
    return true;
}

/* "host", "host:port", "[::1]:port", "::1". False when it is none of these. */
static bool read_place(const char *text, size_t len, struct place *p)
{
    const char *end = text + len, *colon = end;
    size_t host_len;

    memset(p, 0, sizeof *p);
    while (colon > text && colon[-1] != ':')
        colon--;
    colon = colon > text ? colon - 1 : NULL;
    if (colon && text[0] == '[' && colon > text && colon[-1] != ']')
        colon = NULL; /* of the address */
    if (colon && text[0] != '[' && memchr(text, ':', (size_t)(colon - text)))
        colon = NULL;
    host_len = (size_t)((colon ? colon : end) - text);
    if (colon && !copy_lower(p->port, sizeof p->port, colon + 1, (size_t)(end - colon - 1)))
        return false;
    if (host_len >= 2 && text[0] == '[' && text[host_len - 1] == ']') {
        text++;
        host_len -= 2;
    }
    if (host_len == 0 || !copy_lower(p->host, sizeof p->host, text, host_len))
        return false;
    p->is_address = read_address(p->host, p->address);
    return true;
}

static bool read_url(const char *url, bool *ret_https, struct place *p)
{
    const char *host = url_after_scheme(url), *end, *at;

    *ret_https = strncasecmp(url, "https:", 6) == 0;
    if (!host)
        return false;
    end = host + strcspn(host, "/?#");
    for (at = end; at > host && at[-1] != '@'; at--)
        ;
    if (!read_place(at, (size_t)(end - at), p))
        return false;
    if (!p->port[0])
        memcpy(p->port, *ret_https ? "443" : "80", *ret_https ? 4 : 3);
    return true;
}

static bool is_loopback(const struct place *p)
{
    static const unsigned char one[16] = {[15] = 1};

    return p->is_address && (memcmp(p->address, one, 16) == 0 ||
                             (memcmp(p->address, v4_mapped, 12) == 0 && p->address[12] == 127));
}

/* "10.0.0.0/8". 1 = the address lies in it, 0 = it does not, -1 = the entry is no such range. */
static int in_range(const char *entry, size_t len, const struct place *p)
{
    const char *slash = memchr(entry, '/', len);
    char text[INET6_ADDRSTRLEN];
    unsigned char range[16];
    unsigned bits = 0, bits_max;

    if (!slash || !copy_lower(text, sizeof text, entry, (size_t)(slash - entry)) ||
        !read_address(text, range) || slash + 1 == entry + len)
        return -1;
    bits_max = strchr(text, ':') ? 128 : 32;
    for (const char *c = slash + 1; c < entry + len; c++) {
        if (*c < '0' || *c > '9' || bits > bits_max)
            return -1;
        bits = bits * 10 + (unsigned)(*c - '0');
    }
    if (bits > bits_max)
        return -1;
    if (!p->is_address || (bits_max == 32) != (memcmp(p->address, v4_mapped, 12) == 0))
        return 0;
    bits += 128 - bits_max;
    for (unsigned i = 0; i < bits; i++) {
        if ((range[i / 8] ^ p->address[i / 8]) & 0x80 >> i % 8)
            return 0;
    }
    return 1;
}

/* Does an entry of NO_PROXY mean this place? "foo.com" means bar.foo.com as well, ".foo.com" and
 * "*.foo.com" mean only that. */
static bool entry_means(const char *entry, size_t len, const struct place *p)
{
    int range = in_range(entry, len, p);
    char tail[HOST_MAX + 1] = ".";
    struct place e;

    if (range >= 0)
        return range == 1;
    if (!read_place(entry, len, &e) || (e.port[0] && strcmp(e.port, p->port) != 0))
        return false;
    if (e.is_address)
        return p->is_address && memcmp(e.address, p->address, 16) == 0;
    if (strncmp(e.host, "*.", 2) == 0)
        return ends_with(p->host, e.host + 1);
    if (e.host[0] == '.')
        return ends_with(p->host, e.host);
    memcpy(tail + 1, e.host, strlen(e.host) + 1);
    return strcmp(p->host, e.host) == 0 || ends_with(p->host, tail);
}

static bool goes_direct(const char *no_proxy, const struct place *p)
{
    bool means = false;

    while (no_proxy && *no_proxy) {
        size_t len = strcspn(no_proxy, ","), begin = 0, end = len;

        while (begin < end && strchr(" \t\r\n", no_proxy[begin]))
            begin++;
        while (end > begin && strchr(" \t\r\n", no_proxy[end - 1]))
            end--;
        if (end - begin == 1 && no_proxy[begin] == '*')
            return true;
        means |= end > begin && entry_means(no_proxy + begin, end - begin, p);
        no_proxy += len + (no_proxy[len] == ',');
    }
    return means;
}

const char *http_proxy_for(const struct http_options *o, const char *url)
{
    const char *proxy;
    struct place p;
    bool https;

    if ((!o->http_proxy || !*o->http_proxy) && (!o->https_proxy || !*o->https_proxy))
        return "";
    if (!read_url(url, &https, &p))
        return "";
    proxy = https ? o->https_proxy : o->http_proxy;
    if (!proxy || !*proxy || strcmp(p.host, "localhost") == 0 || is_loopback(&p) ||
        goes_direct(o->no_proxy, &p))
        return "";
    return proxy;
}

long http_proxy_port(const char *proxy)
{
    if (strncasecmp(proxy, "socks5:", 7) == 0 || strncasecmp(proxy, "socks5h:", 8) == 0)
        return 1080;
    return strncasecmp(proxy, "https:", 6) == 0 ? 443 : 80;
}
