/* adapters/base/url.c — reads, joins and prints URLs by the rules of Go's net/url. */
#include "adapters/base/url.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/gotext.h"
#include "adapters/base/plain.h"

const char *url_after_scheme(const char *text)
{
    const char *mark = strstr(text, "://");

    return mark ? mark + strlen("://") : NULL;
}

/* Return the last @ in [from, to), or NULL. */
static const char *last_at_sign(const char *from, const char *to)
{
    while (to > from && to[-1] != '@')
        to--;
    return to > from ? to - 1 : nullptr;
}

/* Return the first character in [from, to) that is in `set`, or `to`. */
static const char *first_of(const char *from, const char *to, const char *set)
{
    while (from < to && !is_in_set(*from, set))
        from++;
    return from;
}

/* Is [from, to) a host with a number as its port, or with no port? */
static bool is_host_and_port(const char *from, const char *to)
{
    const char *port = first_of(from < to && *from == '[' ? first_of(from, to, "]") : from, to, ":");

    for (const char *c = port + (port < to); c < to; c++)
        if (!is_digit(*c))
            return false;
    return to - port != 1;
}

/* Find the @ that ends the credentials of an address whose scheme ends at `from`, or NULL. */
static const char *end_of_credentials(const char *from, const char *end)
{
    const char *rest = first_of(from, end, "/?#\\"), *own = last_at_sign(from, rest), *later;
    const bool has_colon = first_of(from, rest, ":") < rest;

    if (rest == from || rest == end || !is_host_and_port(own ? own + 1 : from, rest) ||
        is_in_set(*rest, "#\\") || (has_colon && *rest == '?'))
        return last_at_sign(from, end);
    /* This looks like an ordinary address. Its query may hold an @, and so may a path as /@scope. */
    later = has_colon ? last_at_sign(rest, first_of(rest, end, "?#")) : nullptr;
    return later && later[-1] != '/' ? later : own;
}

struct url_credentials url_find_credentials(const char *url, size_t len)
{
    const char *end = url + len, *colon = first_of(url, end, ":");
    const bool has_scheme = end - colon >= 3 && colon[1] == '/' && colon[2] == '/';
    struct url_credentials c = {.user = has_scheme ? colon + 3 : url};

    c.at = has_scheme ? nullptr : last_at_sign(colon, end);
    if (c.at == nullptr)
        c.at = end_of_credentials(c.user, end);
    if (c.at) {
        colon = first_of(c.user, c.at, ":");
        c.secret = colon < c.at ? colon + 1 : c.user;
    }
    return c;
}

const char *url_redact(struct arena *arena, const char *url)
{
    const struct url_credentials c = url_find_credentials(url, strlen(url));

    url = c.at ? arena_printf(arena, "%.*sxxxxx%s", (int)(c.secret - url), url, c.at) : url;
    return url ? url : "";
}

/* `invalid URL escape "%zz"` for the first bad escape of `s`, or NULL. */
static const char *find_bad_escape(struct arena *arena, const char *s, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        struct strbuf b = STRBUF_INIT;
        const char *text;

        if (s[i] != '%' || (i + 2 < len && hex_digit(s[i + 1]) >= 0 && hex_digit(s[i + 2]) >= 0))
            continue;
        strbuf_adds(&b, "invalid URL escape ");
        go_quote(&b, s + i, len - i < 3 ? len - i : 3);
        text = arena_strdup(arena, strbuf_str(&b));
        strbuf_release(&b);
        return text ? text : "out of memory";
    }
    return NULL;
}

void url_add_query_escaped(struct strbuf *b, const char *s, size_t len)
{
    size_t at = b->len;
    char *space;

    strbuf_add_percent(b, s, len, " ");
    while (at < b->len && (space = memchr(b->data + at, ' ', b->len - at)) != nullptr) {
        *space = '+';
        at = (size_t)(space - b->data) + 1;
    }
}

/* The path as it is sent: as written where that is valid, else decoded and escaped anew. */
static const char *escape_path(struct arena *arena, const char *s, size_t len)
{
    struct strbuf b = STRBUF_INIT;
    const char *out;
    bool valid = true;

    for (size_t i = 0; i < len && valid; i++)
        valid = is_letter_or_digit(s[i]) || is_in_set(s[i], "-_.~!$&'()*+,;=:@[]%/");
    if (valid)
        return arena_strndup(arena, s, len);
    for (size_t i = 0; i < len; i++) {
        char c = s[i];

        if (c == '%') {
            c = (char)(hex_digit(s[i + 1]) << 4 | hex_digit(s[i + 2]));
            i += 2;
        }
        strbuf_add_percent(&b, &c, 1, "$&+,/:;=@");
    }
    out = b.failed ? NULL : arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return out;
}

static const char *check_port(struct arena *arena, const char *port)
{
    struct strbuf b = STRBUF_INIT;
    const char *out;

    if (*port == '\0' || (*port == ':' && port[1 + strspn(port + 1, "0123456789")] == '\0'))
        return NULL;
    strbuf_adds(&b, "invalid port ");
    go_quote(&b, port, strlen(port));
    strbuf_adds(&b, " after host");
    out = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return out ? out : "out of memory";
}

/* NULL when the host is good, else what is wrong. */
static const char *check_host(struct arena *arena, const char *host)
{
    const char *bad = find_bad_escape(arena, host, strlen(host)), *colon, *close;

    if (host[0] == '[') {
        char address[64];
        struct in6_addr parsed;
        size_t len;

        close = strrchr(host, ']');
        if (!close)
            return "missing ']' in host";
        bad = check_port(arena, close + 1);
        if (bad)
            return bad;
        len = (size_t)(close - host) - 1;
        if (len >= sizeof address)
            return "invalid IP-literal";
        memcpy(address, host + 1, len);
        address[len] = '\0';
        address[strcspn(address, "%")] = '\0';
        return inet_pton(AF_INET6, address, &parsed) == 1 ? NULL : "invalid IP-literal";
    }
    if (strchr(host, '['))
        return "invalid IP-literal";
    colon = strchr(host, ':');
    if (colon) {
        const char *wrong = check_port(arena, colon);

        if (wrong)
            return wrong;
    }
    if (bad)
        return bad;
    for (const char *c = host; *c; c++) {
        if ((unsigned char)*c < 0x80 && !is_letter_or_digit(*c) &&
            !is_in_set(*c, "-_.~!$&'()*+,;=:[]<>\"%"))
            return arena_printf(arena, "invalid character \"%c\" in host name", *c);
    }
    return NULL;
}

/* `//user@host` at *rest; moves it on to the path. NULL when good. */
static const char *read_authority(struct arena *arena, const char **rest, struct url *u)
{
    const char *from = *rest + 2, *slash = strchr(from, '/'), *at = NULL;
    size_t len = slash ? (size_t)(slash - from) : strlen(from);

    for (size_t i = 0; i < len; i++) {
        if (from[i] == '@')
            at = from + i;
    }
    if (at) {
        const char *bad;

        u->user = arena_strndup(arena, from, (size_t)(at - from));
        u->host = arena_strndup(arena, at + 1, len - (size_t)(at - from) - 1);
        for (const char *c = from; c < at; c++) {
            if (!is_letter_or_digit(*c) && !is_in_set(*c, "-._:~!$&'()*+,;=%@"))
                return "net/url: invalid userinfo";
        }
        bad = find_bad_escape(arena, from, (size_t)(at - from));
        if (bad)
            return bad;
    } else {
        u->host = arena_strndup(arena, from, len);
    }
    *rest = from + len;
    return u->host ? check_host(arena, u->host) : "out of memory";
}

/* The scheme, if there is one; moves *rest behind its colon. NULL when good. */
static const char *read_scheme(struct arena *arena, const char **rest, struct url *u)
{
    const char *s = *rest;
    size_t i = 0;

    while (is_letter(s[i]) || (i > 0 && (is_letter_or_digit(s[i]) || is_in_set(s[i], "+-."))))
        i++;
    if (s[i] != ':')
        return NULL;
    if (i == 0)
        return "missing protocol scheme";
    u->scheme = arena_strndup(arena, s, i);
    if (!u->scheme)
        return "out of memory";
    for (char *c = (char *)(size_t)u->scheme; *c; c++)
        *c = (char)(*c >= 'A' && *c <= 'Z' ? *c + 32 : *c);
    *rest = s + i + 1;
    return NULL;
}

static bool has_control_character(const char *text)
{
    const size_t len = strlen(text);

    for (size_t i = plain_bytes(text, len); i < len; i++) { /* a query may have kilobytes */
        if ((unsigned char)text[i] < 0x20)
            return true;
    }
    return memchr(text, 0x7f, len) != NULL;
}

static const char *parse(struct arena *arena, const char *text, struct url *u)
{
    const char *rest = text, *bad, *question;
    char *before;

    if (has_control_character(text))
        return "net/url: invalid control character in URL";
    bad = read_scheme(arena, &rest, u);
    if (bad)
        return bad;
    question = strchr(rest, '?');
    if (question)
        u->query = arena_strdup(arena, question + 1);
    before = arena_strndup(arena, rest, question ? (size_t)(question - rest) : strlen(rest));
    if (!before)
        return "out of memory";
    rest = before;
    if (*rest != '/') {
        size_t segment = strcspn(rest, "/");

        if (*u->scheme) {
            u->opaque = rest;
            return NULL;
        }
        if (memchr(rest, ':', segment))
            return "first path segment in URL cannot contain colon";
    }
    if ((*u->scheme || strncmp(rest, "///", 3) != 0) && strncmp(rest, "//", 2) == 0) {
        bad = read_authority(arena, &rest, u);
        if (bad)
            return bad;
    }
    bad = find_bad_escape(arena, rest, strlen(rest));
    if (bad)
        return bad;
    u->path = escape_path(arena, rest, strlen(rest));
    return u->path ? NULL : "out of memory";
}

/* Parse a URL with its fragment. Returns NULL, or the fault and in *ret_quoted what Go quotes. */
static const char *parse_whole(struct arena *arena, const char *text, struct url *ret_url,
                               const char **ret_quoted)
{
    const char *hash = strchr(text, '#'), *bad;

    *ret_url = (struct url){.scheme = "", .host = "", .path = ""};
    *ret_quoted = arena_strndup(arena, text, hash ? (size_t)(hash - text) : strlen(text));
    if (*ret_quoted == nullptr)
        return "out of memory";
    bad = parse(arena, *ret_quoted, ret_url);
    if (bad || !hash)
        return bad;
    *ret_quoted = text;
    ret_url->fragment = arena_strdup(arena, hash + 1);
    return find_bad_escape(arena, hash + 1, strlen(hash + 1));
}

int url_parse(struct arena *arena, const char *text, struct url *ret_url, const char **reterr)
{
    const char *quoted, *bad = parse_whole(arena, text, ret_url, &quoted);
    struct strbuf b = STRBUF_INIT;

    if (!bad)
        return 0;
    if (quoted && url_find_credentials(text, strlen(text)).at) {
        /* Both the URL and its fault may quote the password, so describe the URL without it. */
        bad = parse_whole(arena, url_redact(arena, text), &(struct url){}, &quoted);
        bad = bad ? bad : "invalid password or port; percent-encode special characters";
    }
    if (!quoted) {
        *reterr = "out of memory";
        return -ENOMEM;
    }
    ret_url->fault = bad;
    strbuf_adds(&b, "parse ");
    go_quote(&b, quoted, strlen(quoted));
    strbuf_addf(&b, ": %s", bad);
    *reterr = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    if (!*reterr)
        *reterr = "out of memory";
    return -EINVAL;
}

const char *url_string(struct arena *arena, const struct url *u, bool redact)
{
    struct strbuf b = STRBUF_INIT;
    const char *out;

    strbuf_adds(&b, u->scheme);
    if (*u->scheme)
        strbuf_addc(&b, ':');
    if (u->opaque) {
        strbuf_adds(&b, u->opaque);
    } else {
        if (*u->host || u->user)
            strbuf_adds(&b, "//");
        if (u->user) {
            const char *colon = redact ? strchr(u->user, ':') : NULL;

            strbuf_add(&b, u->user, colon ? (size_t)(colon - u->user) : strlen(u->user));
            strbuf_adds(&b, colon ? ":xxxxx@" : "@");
        }
        strbuf_adds(&b, u->host);
        if (*u->path && *u->path != '/' && *u->host)
            strbuf_addc(&b, '/');
        strbuf_adds(&b, u->path);
    }
    if (u->query) {
        strbuf_addc(&b, '?');
        strbuf_adds(&b, u->query);
    }
    if (u->fragment && *u->fragment) {
        strbuf_addc(&b, '#');
        strbuf_adds(&b, u->fragment);
    }
    out = b.failed ? NULL : arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    if (out && redact && !*u->host) /* without its slashes, a password looks like a path */
        return url_redact(arena, out);
    return out ? out : "";
}

const char *url_join_path(struct arena *arena, const char *base, const char *more)
{
    struct strbuf b = STRBUF_INIT;
    char *all = arena_printf(arena, "%s/%s", base, more);
    bool rooted = all && (*base ? *base == '/' : *more == '/');
    const char *out;

    for (char *s = all; s && *s;) {
        size_t n = strcspn(s, "/");

        if (n == 2 && s[0] == '.' && s[1] == '.') {
            while (b.len > 0 && b.data[--b.len] != '/')
                ;
            if (b.data)
                b.data[b.len] = '\0';
        } else if (n > 0 && !(n == 1 && s[0] == '.')) {
            if (b.len > 0 || rooted)
                strbuf_addc(&b, '/');
            strbuf_add(&b, s, n);
        }
        s += n + (s[n] == '/');
    }
    if (b.len == 0)
        strbuf_addc(&b, rooted ? '/' : '.');
    out = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return out ? out : "";
}

/* ---- queries ---- */

/* A part of a URL, decoded, with `plus` for each +. NULL on a bad escape. */
static char *unescape(struct arena *arena, const char *s, size_t len, char plus)
{
    char *out = arena_alloc(arena, len + 1);
    size_t n = 0;

    if (!out || find_bad_escape(arena, s, len))
        return NULL;
    for (size_t i = 0; i < len; i++) {
        char c = s[i] == '+' ? plus : s[i];

        if (c == '%') {
            c = (char)(hex_digit(s[i + 1]) << 4 | hex_digit(s[i + 2]));
            i += 2;
        }
        out[n++] = c;
    }
    out[n] = '\0';
    return out;
}

static char *query_unescape(struct arena *arena, const char *s, size_t len)
{
    return unescape(arena, s, len, ' ');
}

const char *url_decoded_path(struct arena *arena, const struct url *u)
{
    return *u->path ? unescape(arena, u->path, strlen(u->path), '+') : "/";
}

void url_query_add(struct arena *arena, struct url_query *q, const char *key, const char *value)
{
    if (q->count == q->cap) {
        size_t cap = q->cap ? q->cap * 2 : 8;
        struct url_pair *more = arena_alloc(arena, cap * sizeof *more);

        if (!more)
            return;
        if (q->count)
            memcpy(more, q->items, q->count * sizeof *more);
        q->items = more;
        q->cap = cap;
    }
    q->items[q->count++] = (struct url_pair){key, value};
}

void url_query_set(struct arena *arena, struct url_query *q, const char *key, const char *value)
{
    size_t kept = 0;

    for (size_t i = 0; i < q->count; i++) {
        if (strcmp(q->items[i].key, key) != 0)
            q->items[kept++] = q->items[i];
    }
    q->count = kept;
    url_query_add(arena, q, key, value);
}

void url_query_parse(struct arena *arena, const char *query, struct url_query *ret_query)
{
    *ret_query = (struct url_query){0};
    while (query && *query) {
        size_t n = strcspn(query, "&");
        const char *equals = memchr(query, '=', n);
        size_t key_len = equals ? (size_t)(equals - query) : n;

        if (n > 0 && !memchr(query, ';', n)) {
            char *key = query_unescape(arena, query, key_len);
            char *value = equals ? query_unescape(arena, equals + 1, n - key_len - 1)
                                 : arena_strdup(arena, "");

            if (key && value)
                url_query_add(arena, ret_query, key, value);
        }
        query += n + (query[n] == '&');
    }
}

const char *url_query_encode(struct arena *arena, struct url_query *q)
{
    struct strbuf b = STRBUF_INIT;
    const char *out;

    for (size_t i = 1; i < q->count; i++) { /* insertion: few, and stable */
        struct url_pair p = q->items[i];
        size_t j = i;

        for (; j > 0 && strcmp(q->items[j - 1].key, p.key) > 0; j--)
            q->items[j] = q->items[j - 1];
        q->items[j] = p;
    }
    for (size_t i = 0; i < q->count; i++) {
        if (i > 0)
            strbuf_addc(&b, '&');
        url_add_query_escaped(&b, q->items[i].key, strlen(q->items[i].key));
        strbuf_addc(&b, '=');
        url_add_query_escaped(&b, q->items[i].value, strlen(q->items[i].value));
    }
    out = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return out ? out : "";
}

const char *url_unusable(struct arena *arena, const char *method, const char *text)
{
    struct strbuf b = STRBUF_INIT;
    const char *why = NULL, *shown;
    struct url u;

    if (url_parse(arena, text, &u, &why) != 0)
        return why;
    if ((strcmp(u.scheme, "http") == 0 || strcmp(u.scheme, "https") == 0) && *u.host)
        return NULL;
    shown = url_string(arena, &u, true);
    strbuf_adds(&b, strcmp(method, "POST") == 0 ? "Post " : "Get ");
    go_quote(&b, shown, strlen(shown));
    if (strcmp(u.scheme, "http") != 0 && strcmp(u.scheme, "https") != 0) {
        strbuf_adds(&b, ": unsupported protocol scheme ");
        go_quote(&b, u.scheme, strlen(u.scheme));
    } else {
        strbuf_adds(&b, ": http: no Host in request URL");
    }
    why = arena_strdup(arena, strbuf_str(&b));
    strbuf_release(&b);
    return why ? why : "out of memory";
}
