#include "adapters/metrics/providers/google.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/metrics/providers/oauth.h"
#include "adapters/yaml/node.h"

#define SCOPE "https://www.googleapis.com/auth/monitoring.read"
#define TOKEN_URI "https://oauth2.googleapis.com/token"
#define LIFE_S 3600

/* ---- a signed claim ---- */

/* Base64 for URLs, without padding. */
static const char *pack(const unsigned char *bytes, size_t len, struct arena *arena)
{
    char *text = arena_alloc(arena, (len + 2) / 3 * 4 + 1);

    if (!text || len > INT32_MAX / 2)
        return "";
    EVP_EncodeBlock((unsigned char *)text, bytes, (int)len);
    for (char *c = text; *c; c++)
        *c = (char)(*c == '+' ? '-' : *c == '/' ? '_' : *c);
    text[strcspn(text, "=")] = '\0';
    return text;
}

static const char *pack_json(cJSON *object, struct arena *arena)
{
    char *text = json_print(object);
    const char *packed = text ? pack((const unsigned char *)text, strlen(text), arena) : "";

    free(text);
    json_free(object);
    return packed;
}

/* RS256; NULL when `key` is no private key. */
static const char *sign(const char *text, const char *key, struct arena *arena)
{
    BIO *bio = BIO_new_mem_buf(key, -1);
    EVP_PKEY *pkey = bio ? PEM_read_bio_PrivateKey(bio, NULL, NULL, NULL) : NULL;
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    const unsigned char *bytes = (const unsigned char *)text;
    unsigned char *code = NULL;
    const char *packed = NULL;
    size_t len = 0;

    if (pkey && ctx && EVP_PKEY_get_base_id(pkey) == EVP_PKEY_RSA &&
        EVP_DigestSignInit(ctx, NULL, EVP_sha256(), NULL, pkey) == 1 &&
        EVP_DigestSign(ctx, NULL, &len, bytes, strlen(text)) == 1 &&
        (code = arena_alloc(arena, len)) != NULL &&
        EVP_DigestSign(ctx, code, &len, bytes, strlen(text)) == 1)
        packed = pack(code, len, arena);
    EVP_MD_CTX_free(ctx);
    EVP_PKEY_free(pkey);
    BIO_free(bio);
    ERR_clear_error();
    return packed;
}

const char *google_assertion(const char *mail, const char *key_id, const char *private_key,
                             const char *audience, int64_t now_ms, struct arena *arena,
                             const char **reterr)
{
    int64_t now_s = now_ms / 1000;
    cJSON *head = build_object("alg", build_str("RS256"), "typ", build_str("JWT"), "kid",
                               build_str(key_id), NULL);
    cJSON *claim = build_object("iss", build_str(mail), "scope", build_str(SCOPE), "aud",
                                build_str(audience), "iat", cJSON_CreateNumber((double)now_s),
                                "exp", cJSON_CreateNumber((double)(now_s + LIFE_S)), NULL);
    const char *first = pack_json(head, arena), *second = pack_json(claim, arena);
    const char *text = provider_text(arena, "%s.%s", first, second);
    const char *signature = sign(text, private_key, arena);

    if (!signature)
        *reterr = "the private_key of the service account is not an RSA key in PEM";
    return signature ? provider_text(arena, "%s.%s", text, signature) : NULL;
}

/* ---- tokens ---- */

static const char *use_key(struct oauth *o, const char *text, const cJSON *key)
{
    const char *uri = json_text(key, "token_uri"), *why = NULL, *assertion;
    struct url_query q = {0};

    if (strcmp(json_text(key, "type"), "service_account") != 0)
        return "the key is not that of a service account";
    if (oauth_recall(o, text))
        return NULL;
    uri = *uri ? uri : TOKEN_URI;
    assertion = google_assertion(json_text(key, "client_email"), json_text(key, "private_key_id"),
                                 json_text(key, "private_key"), uri, o->now_ms, o->arena, &why);
    if (!assertion)
        return why;
    url_query_add(o->arena, &q, "grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer");
    url_query_add(o->arena, &q, "assertion", assertion);
    return oauth_post(o, uri, &q, assertion);
}

static const char *ask_machine(struct oauth *o)
{
    const char *host = provider_variable(o->p, "GCE_METADATA_HOST"), *url;
    struct http_request req;

    if (!host)
        return "no credentials: the Secret has no serviceAccountKey, and the environment neither "
               "GOOGLE_APPLICATION_CREDENTIALS nor GCE_METADATA_HOST";
    url = provider_text(
        o->arena, "http://%s/computeMetadata/v1/instance/service-accounts/default/token", host);
    if (oauth_recall(o, url))
        return NULL;
    provider_get_own_identity(url, &req);
    provider_add_header(&req, o->arena, "Metadata-Flavor", "Google");
    return oauth_ask(o, &req);
}

const char *google_find_access(const struct metric_provider *p, const struct http_client *http,
                               const char *key, int64_t now_ms, struct arena *arena,
                               struct google_access *ret_access)
{
    const char *file = provider_variable(p, "GOOGLE_APPLICATION_CREDENTIALS"),
               *project = provider_variable(p, "GOOGLE_CLOUD_PROJECT"), *why;
    struct oauth o = {p, http, now_ms, arena, NULL, NULL};
    size_t len = 0;

    *ret_access = (struct google_access){.project = project ? project : ""};
    if (!key && file && file_read(arena, file, 64 * 1024, &key, &len) != 0)
        return provider_text(arena, "%s cannot be read", file);
    if (key) {
        cJSON *json = json_parse(key, strlen(key), NULL);

        ret_access->project = arena_strdup(arena, json_text(json, "project_id"));
        why = use_key(&o, key, json);
        json_free(json);
    } else {
        why = ask_machine(&o);
    }
    ret_access->token = o.token;
    ret_access->name = o.name;
    return why;
}
