/* adapters/notify/notify.c — what each chat service is sent, and how. */
#include "adapters/notify/notify.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/notify/cards.h"
#include "adapters/notify/fit.h"
#include "adapters/notify/markdown.h"

#define TIMEOUT_MS 5000
#define BODY_MAX 4096

/* ---- services ---- */

static const struct service {
    const char *type, *title; /* as error texts name it */
    bool wants_names;         /* user name and channel must be given */
    bool takes_token;
    bool reads_markdown;
    card_writer *body;
} services[] = {
    {"slack", "Slack hook", true, true, false, card_slack},
    {"msteams", "MS Teams webhook", false, false, true, card_msteams},
    {"discord", "Discord hook", true, false, true, card_discord},
    {"rocket", "Rocket hook", true, false, true, card_rocket},
    {"gchat", "Google Chat webhook", false, false, false, card_gchat},
};
#define SERVICE_COUNT (sizeof services / sizeof *services)

static const struct service *find(const char *type)
{
    for (size_t i = 0; type && i < SERVICE_COUNT; i++) {
        if (strcmp(services[i].type, type) == 0)
            return &services[i];
    }
    return NULL;
}

static bool is_empty(const char *s)
{
    return !s || !*s;
}

const char *notify_redact(struct arena *arena, const char *address)
{
    struct url u;
    const char *why = NULL;

    if (url_parse(arena, address, &u, &why) != 0 || !*u.scheme || !*u.host)
        return "(hidden)";
    return or_no_memory(arena_printf(arena, "%s://%s/...", u.scheme, u.host));
}

/* An absolute URL, or an absolute path: what Go's ParseRequestURI takes. */
static bool is_request_uri(struct arena *arena, const char *address, struct url *u)
{
    const char *why = NULL;

    return url_parse(arena, address, u, &why) == 0 &&
           (*u->scheme || *address == '/' || strcmp(address, "*") == 0);
}

const char *notify_check(const struct notify_target *t, struct arena *arena)
{
    const struct service *s = find(t->type);
    int word;
    struct url u;

    if (is_empty(t->address))
        return NULL;
    if (!s)
        return or_no_memory(
            arena_printf(arena, "provider %s not supported", t->type ? t->type : ""));
    if (!is_request_uri(arena, t->address, &u))
        return or_no_memory(
            arena_printf(arena, "invalid %s URL %s", s->title,
                         t->reveal ? t->address : notify_redact(arena, t->address)));
    word = (int)strcspn(s->title, " ");
    if (s->wants_names && is_empty(t->username))
        return or_no_memory(arena_printf(arena, "empty %.*s username", word, s->title));
    if (s->wants_names && is_empty(t->channel))
        return or_no_memory(arena_printf(arena, "empty %.*s channel", word, s->title));
    return NULL;
}

/* Discord takes Slack's format one step below its own address. */
static const char *discord_address(struct arena *arena, const char *address)
{
    size_t len = strlen(address);
    const char *why = NULL;
    struct url u;

    if (len >= 6 && strcmp(address + len - 6, "/slack") == 0)
        return address;
    if (url_parse(arena, address, &u, &why) != 0)
        return address;
    u.path = url_join_path(arena, u.path, "slack");
    return url_string(arena, &u, false);
}

static const char *check_proxy(const struct notify_target *t, struct arena *arena)
{
    const char *why = NULL;
    struct url u;

    if (is_empty(t->proxy) || url_parse(arena, t->proxy, &u, &why) == 0)
        return NULL;
    return or_no_memory(
        arena_printf(arena, "postMessage failed: unable to parse proxy URL '%s', error: %s",
                     t->reveal ? t->proxy : "(hidden)", t->reveal ? why : "not a URL"));
}

int notify_request(const struct notify_target *t, const struct notify_message *m,
                   struct arena *arena, struct http_request *ret_request, const char **reterr)
{
    const struct service *s = find(t->type);
    struct http_header *headers = arena_alloc(arena, 2 * sizeof *headers);
    struct strbuf b = STRBUF_INIT;
    struct notify_message plain, fit;

    if (is_empty(t->address))
        return -ENOENT;
    *reterr = notify_check(t, arena);
    if (!*reterr)
        *reterr = check_proxy(t, arena);
    if (*reterr)
        return -EINVAL;
    if (!headers)
        return -ENOMEM;
    if (!t->as_it_is && s->reads_markdown) {
        if (notify_without_markdown(m, arena, &plain) != 0)
            return -ENOMEM;
        m = &plain;
    }
    if (!t->as_it_is) {
        if (notify_fit(m, arena, &fit) != 0)
            return -ENOMEM;
        m = &fit;
    }
    s->body(t, m, &b);
    *ret_request = (struct http_request){
        .method = "POST",
        .url = strcmp(s->type, "discord") == 0 ? discord_address(arena, t->address) : t->address,
        .headers = headers,
        .header_count = 1,
        .body = b.failed ? NULL : arena_strndup(arena, strbuf_str(&b), b.len),
        .body_len = b.len,
        .timeout_ms = TIMEOUT_MS,
        .body_max = BODY_MAX,
        .follow_redirects = true,
        .proxy_url = is_empty(t->proxy) ? NULL : t->proxy,
    };
    headers[0] = (struct http_header){"Content-Type", "application/json"};
    if (s->takes_token && !is_empty(t->token)) {
        headers[1] =
            (struct http_header){"Authorization", arena_printf(arena, "Bearer %s", t->token)};
        ret_request->header_count = headers[1].value ? 2 : 1;
    }
    strbuf_release(&b);
    return ret_request->body ? 0 : -ENOMEM;
}

/* ---- severities ---- */
