#include "tools/loadtest/called_hosts.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/manifest/ports.h"
#include "adapters/manifest/targets.h"

static bool name_character(char ch)
{
    return (ch >= 'a' && ch <= 'z') || (ch >= '0' && ch <= '9') || ch == '-';
}

static bool is_world(const struct host *h)
{
    static const char *const ends[] = {"com", "org", "net", "io", NULL};

    for (size_t i = 0; ends[i]; i++)
        if (strlen(ends[i]) == h->ns_len && memcmp(h->ns, ends[i], h->ns_len) == 0)
            return true;
    return false;
}

/*
 * Return the start of the next address, or NULL. An address follows ://, or is a word with a port,
 * as gRPC tools write it: podinfo-canary.test:9898.
 */
static const char *next_address(const char *at)
{
    for (const char *colon = strchr(at, ':'); colon; colon = strchr(colon + 1, ':')) {
        const char *word = colon;

        if (colon[1] == '/' && colon[2] == '/')
            return colon + 3;
        if (colon[1] < '0' || colon[1] > '9')
            continue;
        while (word > at && (name_character(word[-1]) || word[-1] == '.'))
            word--;
        if (word > at && word < colon && strchr(" =\t\n\"'", word[-1]))
            return word;
    }
    return NULL;
}

const char *host_next(const char *at, struct host *ret)
{
    while ((at = next_address(at)) != NULL) {
        const char *end;

        ret->name = at;
        while (name_character(*at))
            at++;
        ret->name_len = (size_t)(at - ret->name);
        ret->ns = *at == '.' ? ++at : at;
        while (name_character(*at))
            at++;
        ret->ns_len = (size_t)(at - ret->ns);
        end = strncmp(at, ".svc", 4) == 0 ? at + 4 : at;
        if (ret->name_len > 0 && !is_world(ret) &&
            (end == at ? *end == 0 || strchr(":/?\"' \t\n);|&", *end) : !name_character(*end)))
            return at; /* further labels make it a host of the world outside */
    }
    return NULL;
}

bool host_is_in(const struct host *h, const char *ns)
{
    return h->ns_len == strlen(ns) && memcmp(h->ns, ns, h->ns_len) == 0;
}

bool host_is_own(struct callee to, const struct host *h, const char *suffix)
{
    const char *apex = to.canary->objects.apex;
    const size_t len = strlen(apex), tail = strlen(suffix);

    return h->name_len == len + tail && memcmp(h->name, apex, len) == 0 &&
           memcmp(h->name + len, suffix, tail) == 0 &&
           (!to.ns || h->ns_len == 0 || host_is_in(h, to.ns));
}

int64_t host_port(const char *text, const struct host *h, const char *at)
{
    const size_t before = (size_t)(h->name - text);
    int64_t port = 0;

    while (name_character(*at) || *at == '.')
        at++;
    if (*at == ':') {
        for (at++; *at >= '0' && *at <= '9' && port < 100000; at++)
            port = port * 10 + (*at - '0');
        return port;
    }
    if (part_ends_with(text, before, "http://"))
        return 80;
    return part_ends_with(text, before, "https://") ? 443 : 0;
}

static const char *suffix_of(const struct host *h)
{
    if (part_ends_with(h->name, h->name_len, "-canary"))
        return "-canary";
    return part_ends_with(h->name, h->name_len, "-primary") ? "-primary" : "";
}

struct wrong_call wrong_call_in(struct callee to, const char *text, const char *tester_url)
{
    const struct object_spec *o = &to.canary->objects;
    struct wrong_call w = {.kind = CALL_IS_RIGHT};
    const bool tester_is_elsewhere = to.ns && host_next(tester_url, &w.tester) &&
                                     w.tester.ns_len > 0 && !host_is_in(&w.tester, to.ns);
    const int64_t port = canary_port_to_call(&o->service);
    /* The Services have the port of the Canary, and with portDiscovery those of the pods. */
    const bool has_one_port = port != 0 && !o->service.port_discovery;
    const char *at = text;

    if (*o->apex == 0 || target_traits(to.canary->spec.target_kind)->is_service)
        return w;
    while (w.kind == CALL_IS_RIGHT && (at = host_next(at, &w.host)) != NULL) {
        w.suffix = suffix_of(&w.host);
        w.port = host_port(text, &w.host, at);
        if (!host_is_own(to, &w.host, w.suffix))
            w.kind = *w.suffix ? CALL_OTHER_CANARY : CALL_IS_RIGHT;
        else if (to.canary->spec.in_place && strcmp(w.suffix, "-primary") == 0)
            w.kind = CALL_NO_PRIMARY;
        else if (w.host.ns_len == 0 && tester_is_elsewhere)
            w.kind = CALL_NO_NAMESPACE;
        else if (*w.suffix && has_one_port && w.port != 0 && w.port != port)
            w.kind = CALL_OTHER_PORT;
    }
    return w;
}

bool host_is_called(struct callee to, const char *text, const char *suffix)
{
    struct host h;

    while ((text = host_next(text, &h)) != NULL)
        if (host_is_own(to, &h, suffix))
            return true;
    return false;
}

bool host_may_be_canary(struct callee to, const char *text)
{
    const char *apex = to.canary->objects.apex;

    for (const char *at = text; (at = strstr(at, "-canary")) != NULL;) {
        const char *word = at;
        size_t len;

        while (word > text && name_character(word[-1]))
            word--;
        while (name_character(*at))
            at++;
        len = (size_t)(at - word);
        if (word > text && word[-1] == '.') /* a later part of a host's name */
            continue;
        if (host_is_own(to, &(struct host){word, "", len, 0}, "-canary") ||
            !(part_is(word, len, to.ns ? to.ns : "") || part_is(word, len, apex) ||
              part_ends_with(word, len, "-primary")))
            return true;
    }
    return false;
}

bool host_may_be_named(const char *text, const char *name)
{
    for (const char *at = text; (at = strstr(at, name)) != NULL; at++) {
        const size_t before = (size_t)(at - text);
        const bool begins_word = before == 0 || (!name_character(at[-1]) && at[-1] != '/') ||
                                 part_ends_with(text, before, "//");

        if (begins_word && !name_character(at[strlen(name)]))
            return true;
    }
    return false;
}
