/*
 * adapters/loadtester/remote.c — tests that another server runs: a process of Concord, and a clone
 * of an nGrinder test. Both are started and then asked for their state until they end.
 */
#include <errno.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/gotext.h"
#include "adapters/base/words.h"
#include "adapters/loadtester/internal.h"
#include "adapters/base/url.h"
#include "engine/num.h"

#define CALL_MS 60000
#define NAP_MS 100
#define KEY_BYTES_MAX (64u * 1024u)

struct remote {
    struct arena *arena; /* this lives there */
    bool is_concord;
    const char *base;          /* ends with a slash */
    const char *authorization; /* header */
    const char *clone;
    const char *form, *form_type;
    int64_t poll_ms, give_up_ms;
};

void remote_free(struct remote *r)
{
    if (r)
        arena_free(r->arena);
}

/* ---- metadata ---- */

/* NULL with *reterr when the first of `names` that has no value is missing. */
static bool has_all(const struct payload *p, const char *const *names, struct arena *arena,
                    const char **reterr)
{
    for (; *names; names++) {
        const char *value = metadata(p, *names);

        if (value && *value)
            continue;
        *reterr = arena_printf(arena, "`%s` is required with type concord", *names);
        return false;
    }
    return true;
}

/* Seconds of the metadata. False when they are no number. */
static bool seconds_of(const struct payload *p, const char *name, int64_t otherwise,
                       int64_t *ret_ms)
{
    const char *text = metadata(p, name);
    int64_t seconds = otherwise;

    if (text && *text && !num_parse_int(text, strlen(text), &seconds))
        return false;
    *ret_ms = (seconds > 0 ? seconds : 1) * 1000;
    return true;
}

static struct remote *remote_new(void)
{
    struct arena *arena = arena_new(1u << 20);
    struct remote *r = arena ? arena_alloc(arena, sizeof *r) : NULL;

    if (!r) {
        arena_free(arena);
        return NULL;
    }
    r->arena = arena;
    return r;
}

/* The answer of what failed while `r` was read. */
static struct remote *refuse(struct remote *r, struct arena *arena, const char *why,
                             const char **reterr)
{
    *reterr = arena_strdup(arena, why ? why : "out of memory");
    remote_free(r);
    return NULL;
}

/* ---- Concord ---- */

#define BOUNDARY "coalmine-57a3c1f9e2b84d06"

static void add_field(struct strbuf *form, const char *name, const char *value)
{
    strbuf_addf(form, "--" BOUNDARY "\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n",
                name, value);
}

static const char *concord_form(struct remote *r, const struct payload *p)
{
    static const char *const fields[][2] = {{"org", "org"},
                                            {"project", "project"},
                                            {"repo", "repo"},
                                            {"entryPoint", "entrypoint"},
                                            {"arguments.endpoint", "endpoint"}};
    struct strbuf form = STRBUF_INIT;
    const char *out;

    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        add_field(&form, fields[i][0], metadata(p, fields[i][1]));
    for (const struct answer_json *m = p->metadata->first; m; m = m->next) {
        if (strncmp(m->key, "arguments.", 10) == 0 && m->text && !strpbrk(m->key, "\"\r\n"))
            add_field(&form, m->key, m->text);
    }
    strbuf_adds(&form, "--" BOUNDARY "--\r\n");
    out = arena_strdup(r->arena, strbuf_str(&form));
    strbuf_release(&form);
    return out;
}

/* The key as the file has it, without the line's end that editors add. */
static const char *read_key(struct arena *arena, const char *path)
{
    char *key = arena_alloc(arena, KEY_BYTES_MAX + 1);
    FILE *f = key ? fopen(path, "rb") : NULL;
    size_t len;

    if (!f)
        return NULL;
    len = fread(key, 1, KEY_BYTES_MAX, f);
    fclose(f);
    while (len > 0 && strchr(" \t\r\n", key[len - 1]))
        len--;
    key[len] = '\0';
    return key;
}

struct remote *remote_concord(const struct payload *p, struct arena *arena, const char **reterr)
{
    static const char *const names[] = {"server",     "org",        "project",  "repo",
                                        "entrypoint", "apiKeyPath", "endpoint", NULL};
    const char *why = NULL;
    struct remote *r;
    struct url u;

    if (!has_all(p, names, arena, reterr))
        return NULL;
    r = remote_new();
    if (!r)
        return refuse(r, arena, NULL, reterr);
    if (metadata(p, "arguments.endpoint"))
        return refuse(r, arena,
                      "You cannot override Endpoint through arguments. You must override Endpoint "
                      "directly",
                      reterr);
    if (url_parse(r->arena, metadata(p, "server"), &u, &why) != 0 || !*u.host)
        return refuse(r, arena, "failed to create base URL from metadata `concord_url`", reterr);
    r->is_concord = true;
    r->base = arena_printf(r->arena, "%s://%s/", u.scheme, u.host);
    r->authorization = read_key(r->arena, metadata(p, "apiKeyPath"));
    if (!r->authorization)
        return refuse(
            r, arena,
            arena_printf(arena, "`apiKeyPath` file doesn't exist %s", metadata(p, "apiKeyPath")),
            reterr);
    if (!seconds_of(p, "pollInterval", 5, &r->poll_ms))
        return refuse(r, arena, "unable to convert `pollInterval` to int", reterr);
    if (!seconds_of(p, "pollTimeout", INT32_MAX, &r->give_up_ms)) /* else only --timeout ends it */
        return refuse(r, arena, "unable to convert `pollTimeout` to int", reterr);
    r->form = concord_form(r, p);
    r->form_type = "multipart/form-data; boundary=" BOUNDARY;
    return r->form && r->base ? r : refuse(r, arena, NULL, reterr);
}

/* ---- nGrinder ---- */

/* "Basic ..." of a user and a password that is in base64 itself. NULL when it is not. */
static const char *basic(struct arena *arena, const char *user, const char *packed)
{
    size_t len = strlen(packed), user_len = strlen(user);
    /* the name, a colon, and room for the password */
    char *pair = arena_printf(arena, "%s:%*s", user, (int)(len & INT16_MAX), "");
    unsigned char *out = arena_alloc(arena, (user_len + len) * 2 + 16);
    int n;

    if (!pair || !out || len % 4 != 0 || len > INT16_MAX)
        return NULL;
    n = EVP_DecodeBlock((unsigned char *)pair + user_len + 1, (const unsigned char *)packed,
                        (int)len);
    if (n < 0)
        return NULL;
    n -= (len > 0 && packed[len - 1] == '=') + (len > 1 && packed[len - 2] == '=');
    EVP_EncodeBlock(out, (const unsigned char *)pair, (int)user_len + 1 + n);
    return arena_printf(arena, "Basic %s", (const char *)out);
}

struct remote *remote_ngrinder(const struct payload *p, struct arena *arena, const char **reterr)
{
    const char *server = metadata(p, "server"), *clone = metadata(p, "clone"),
               *user = metadata(p, "username"), *password = metadata(p, "passwd"),
               *interval = metadata(p, "pollInterval"), *why = NULL;
    struct remote *r = remote_new();
    int64_t number, ns = 0;
    struct url u;

    if (!r)
        return refuse(r, arena, NULL, reterr);
    if (!server || !clone || !user || !password)
        return refuse(r, arena, "server, clone, username and passwd are required metadata", reterr);
    if (url_parse(r->arena, server, &u, &why) != 0)
        return refuse(r, arena,
                      arena_printf(arena, "invalid url: %s: %s", url_redact(arena, server), why),
                      reterr);
    if (!num_parse_int(clone, strlen(clone), &number))
        return refuse(r, arena, arena_printf(arena, "metadata clone must be integer: %s", clone),
                      reterr);
    r->authorization = basic(r->arena, user, password);
    if (!r->authorization)
        return refuse(r, arena, "metadata password is invalid: it is not base64", reterr);
    if (!interval || go_parse_duration(r->arena, interval, &ns, &why) != 0 || ns <= 0)
        ns = 1000 * NS_PER_MS;
    r->poll_ms = ns / NS_PER_MS > 0 ? ns / NS_PER_MS : 1;
    /* relative, as a link on that page: behind the last slash */
    r->base =
        arena_printf(r->arena, "%s://%s%.*s", u.scheme, u.host,
                     strrchr(u.path, '/') ? (int)(strrchr(u.path, '/') - u.path) + 1 : 0, u.path);
    if (r->base && !strrchr(u.path, '/'))
        r->base = arena_printf(r->arena, "%s/", r->base);
    r->clone = arena_strdup(r->arena, clone);
    r->form = "{}"; /* nothing of the test is changed */
    r->form_type = "application/json";
    return r->base && r->clone ? r : refuse(r, arena, NULL, reterr);
}

/* ---- the run ---- */

struct run {
    struct loadtester *owner;
    const struct remote *remote;
    struct http_client *http;
    struct arena *arena;  /* for the whole run */
    struct arena *answer; /* for the last answer */
    int64_t until_ms;
    struct strbuf *why;
};

static int64_t now_ms(const struct run *t)
{
    const struct clock *clock = t->owner->options.clock;

    return clock->mono_ms(clock->self);
}

static bool is_over(const struct run *t)
{
    return t->owner->stopping || now_ms(t) >= t->until_ms;
}

/* False when the time is up before. */
static bool nap(const struct run *t, int64_t ms)
{
    const struct clock *clock = t->owner->options.clock;
    int64_t until = now_ms(t) + ms;

    while (!is_over(t) && now_ms(t) < until)
        clock->sleep_ms(clock->self, until - now_ms(t) < NAP_MS ? until - now_ms(t) : NAP_MS);
    return !is_over(t);
}

/* The answer's JSON, whatever the status. NULL with `why` set. */
static const struct answer_json *ask(const struct run *t, const char *method, const char *path,
                                     bool with_form)
{
    const struct remote *r = t->remote;
    struct http_header headers[] = {{"Authorization", r->authorization},
                                    {"Content-Type", r->form_type}};
    struct http_request req = {.method = method,
                               .headers = headers,
                               .header_count = with_form ? 2 : 1,
                               .body = with_form ? r->form : NULL,
                               .body_len = with_form ? strlen(r->form) : 0,
                               .timeout_ms = CALL_MS};
    const struct answer_json *v = NULL;
    struct http_response response;
    const char *why = "out of memory";

    strbuf_clear(t->why);
    arena_clear(t->answer);
    if (path)
        req.url = arena_printf(t->answer, "%s%s", r->base, path);
    if (req.url && t->http->perform(t->http->self, &req, &response) == 0)
        v = answer_json_parse(t->answer, response.body, response.body_len, &why);
    else if (req.url)
        why = arena_strdup(t->answer, response.error);
    if (req.url)
        http_response_release(&response);
    if (!v)
        strbuf_adds(t->why, why ? why : "out of memory");
    return v;
}

static const char *text_of(const struct answer_json *v, const char *name)
{
    const struct answer_json *member = answer_json_get(v, name);

    return member && member->text ? member->text : "";
}

static bool run_concord(struct run *t)
{
    static const char *const failures[] = {"FAILED", "CANCELLED", "TIMED_OUT", NULL};
    const struct answer_json *v = ask(t, "POST", "api/v1/process", true);
    const char *id = arena_strdup(t->arena, text_of(v, "instanceId")), *path;

    if (!v)
        return false;
    if (!id || !*id) {
        strbuf_adds(t->why, "concord started no process");
        return false;
    }
    path = arena_printf(t->arena, "api/v1/process/%s", id);
    for (const int64_t began_ms = now_ms(t);;) {
        const int64_t left_ms = t->remote->give_up_ms - (now_ms(t) - began_ms);

        if (left_ms <= 0) {
            strbuf_addf(t->why, "concord process timed out, after %lld seconds",
                        (long long)(t->remote->give_up_ms / 1000));
            return false;
        }
        if (!nap(t, left_ms < t->remote->poll_ms ? left_ms : t->remote->poll_ms)) {
            strbuf_adds(t->why, "context timedout");
            return false;
        }
        v = path ? ask(t, "GET", path, false) : NULL;
        if (!v) {
            struct strbuf cause = *t->why;

            *t->why = (struct strbuf)STRBUF_INIT;
            strbuf_addf(t->why, "failed checking status: %s", strbuf_str(&cause));
            strbuf_release(&cause);
            return false;
        }
        if (strcmp(text_of(v, "status"), "FINISHED") == 0)
            return true;
        if (is_one_of(text_of(v, "status"), failures)) {
            strbuf_addf(t->why, "concord instanceID: %s %s", id,
                        strcmp(text_of(v, "status"), "FAILED") == 0 ? "failed"
                                                                    : text_of(v, "status"));
            return false;
        }
    }
}

/* {"status": {"name": …}}; before nGrinder 3.5 a list of {"status_id": …}. */
static const char *ngrinder_state(const struct answer_json *v)
{
    const struct answer_json *status = answer_json_get(v, "status");

    return status && status->kind == JSON_ARRAY ? text_of(answer_json_at(status, 0), "status_id")
                                                : text_of(status, "name");
}

static bool run_ngrinder(struct run *t)
{
    static const char *const successes[] = {"FINISHED", "FINISHED_WITH_WARNING", NULL};
    static const char *const failures[] = {"STOP_BY_ERROR", "STOP_ON_ERROR", "CANCELED", "UNKNOWN",
                                           NULL};
    const char *clone = t->remote->clone, *id, *path, *status;
    const struct answer_json *v =
        ask(t, "POST", arena_printf(t->arena, "perftest/api/%s/clone_and_start", clone), true);
    const struct answer_json *success = answer_json_get(v, "success");

    if (!v)
        return false;
    id = arena_strdup(t->arena, text_of(v, "id"));
    if ((success && success->kind == JSON_BOOL && !success->truth) || !id || !*id) {
        strbuf_addf(t->why, "nGrinder did not start the clone %s", clone);
        return false;
    }
    path = arena_printf(t->arena, "perftest/api/%s/status", id);
    while (nap(t, t->remote->poll_ms)) {
        v = ask(t, "GET", path, false); /* a question that fails is asked again */
        status = ngrinder_state(v);
        if (is_one_of(status, successes))
            return true;
        if (is_one_of(status, failures)) {
            strbuf_addf(t->why, "nGrinder test %s of clone %s ended: %s", id, clone, status);
            return false;
        }
    }
    ask(t, "PUT", arena_printf(t->arena, "perftest/api/?action=stop&ids=%s", id), false);
    strbuf_clear(t->why);
    strbuf_addf(t->why, "nGrinder test %s of clone %s was stopped: its time is up", id, clone);
    return false;
}

bool remote_run(struct loadtester *l, const struct remote *r, struct strbuf *why)
{
    struct run t = {.owner = l,
                    .remote = r,
                    .http = http_client_curl_new_with(l->options.http),
                    .arena = arena_new(1u << 20),
                    .answer = arena_new(16u << 20),
                    .why = why};
    bool ok = false;

    t.until_ms = now_ms(&t) + l->options.timeout_ms;
    if (t.http && t.arena && t.answer)
        ok = r->is_concord ? run_concord(&t) : run_ngrinder(&t);
    else
        strbuf_adds(why, "out of memory");
    if (!ok && why->len == 0)
        strbuf_adds(why, "out of memory");
    http_client_curl_free(t.http);
    arena_free(t.arena);
    arena_free(t.answer);
    return ok;
}
