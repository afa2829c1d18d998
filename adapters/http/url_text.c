/* Addresses in texts: scheme and host. */
#include "adapters/http/url_text.h"

#include <stdbool.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/url.h"

void url_text_add(struct strbuf *out, const char *url, size_t len)
{
    const struct url_credentials c = url_find_credentials(url, len);
    const char *end = url + len, *at = c.at ? c.at + 1 : c.user, *rest;
    bool odd;

    if (c.user == url) { /* it has no scheme */
        strbuf_adds(out, "(hidden)");
        return;
    }
    strbuf_add(out, url, (size_t)(c.user - url));
    for (rest = c.user; rest < end && strchr("/?#\\", *rest) == NULL; rest++)
        ;
    /* `name:pass/word@host`: what looks like a host is a part of the password */
    odd = at > rest;
    if (!odd)
        strbuf_add(out, at, (size_t)(rest - at));
    if (odd || end - rest > 1)
        strbuf_adds(out, odd ? "..." : "/...");
    else
        strbuf_add(out, rest, (size_t)(end - rest));
}

/* The scheme that ends in this "://"; back to `least`. */
static const char *scheme_begin(const char *least, const char *colon)
{
    while (colon > least &&
           (is_between(colon[-1], 'a', 'z') || is_between(colon[-1], 'A', 'Z') ||
            is_between(colon[-1], '0', '9') || colon[-1] == '+' || colon[-1] == '-'))
        colon--;
    return colon;
}

/* In quotes an address ends with them, elsewhere at a blank. */
static const char *url_end(const char *begin, bool quoted)
{
    const char *end = begin;

    while (*end && (quoted ? *end != '"' : strchr(" \t\r\n\"<>`", *end) == NULL))
        end += end[0] == '\\' && end[1] ? 2 : 1;
    while (!quoted && end > begin && strchr(":,.;)]}'", end[-1]))
        end--;
    return end;
}

static bool begins_with_known(const char *url, const char *const *known)
{
    for (; known && *known; known++) {
        size_t len = strlen(*known);

        if (strncmp(url, *known, len) == 0 && (url[len] == '/' || url[len] == '"'))
            return true;
    }
    return false;
}

void url_text_shorten(struct strbuf *text, const char *const *known)
{
    const char *from = strbuf_str(text), *colon = strstr(from, "://");
    struct strbuf clean = STRBUF_INIT;

    if (colon == NULL)
        return;
    for (; colon; colon = strstr(from, "://")) {
        const char *begin = scheme_begin(from, colon),
                   *end = url_end(colon + 3, begin > strbuf_str(text) && begin[-1] == '"');

        strbuf_add(&clean, from, (size_t)(begin - from));
        if (begins_with_known(begin, known))
            strbuf_add(&clean, begin, (size_t)(end - begin));
        else
            url_text_add(&clean, begin, (size_t)(end - begin));
        from = end;
    }
    strbuf_adds(&clean, from);
    strbuf_clear(text);
    if (!clean.failed)
        strbuf_add(text, clean.data, clean.len);
    strbuf_release(&clean);
}
