#include "adapters/metrics/providers/oauth.h"

#include <openssl/evp.h>
#include <string.h>

#include "adapters/base/json_build.h"

#define LIFE_S_MAX 86400

bool oauth_recall(struct oauth *o, const char *source)
{
    unsigned char hash[32] = {0}, packed[64] = "";
    struct cloud_token t;

    (void)EVP_Digest(source, strlen(source), hash, NULL, EVP_sha256(), NULL);
    EVP_EncodeBlock(packed, hash, sizeof hash);
    o->name = provider_text(o->arena, "oauth %s", (const char *)packed);
    if (arena_failed(o->arena) || !tokens_find(o->p->spec.tokens, o->name, o->now_ms, o->arena, &t))
        return false;
    o->token = t.token;
    return true;
}

const char *oauth_ask(struct oauth *o, struct http_request *req)
{
    struct cloud_token t = {0};
    struct http_response r;
    const char *why;
    int64_t life_s;
    cJSON *json;

    req->follow_redirects = false;
    why = provider_perform(o->http, req, o->arena, &r);
    json = why ? NULL : json_parse(r.body, r.body_len, NULL);
    t.token = o->token = arena_strdup(o->arena, json_text(json, "access_token"));
    if (!why && (r.status != 200 || !t.token || !*t.token))
        why = provider_text(o->arena, "no token was given: status %d: %s", r.status,
                            r.status == 200 ? "an answer without one" : http_response_quote(&r));
    life_s = json_int(json, "expires_in", 0);
    if (life_s > 0)
        t.until_ms = o->now_ms + (life_s < LIFE_S_MAX ? life_s : LIFE_S_MAX) * 1000;
    if (!why && !arena_failed(o->arena))
        tokens_put(o->p->spec.tokens, o->name, &t);
    json_free(json);
    http_response_release(&r);
    return why;
}

const char *oauth_post(struct oauth *o, const char *url, struct url_query *form, const char *secret)
{
    struct metric_provider sender = {.key = secret};
    struct http_request req;

    provider_get(o->p, url, &req);
    req.method = "POST";
    req.body = url_query_encode(o->arena, form);
    req.body_len = strlen(req.body);
    provider_add_header(&req, o->arena, "Content-Type", "application/x-www-form-urlencoded");
    return provider_hide(&sender, oauth_ask(o, &req), o->arena);
}
