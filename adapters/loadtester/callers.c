/* Decides whom the load tester acts for: by a token, by a signature, or by where a call is from. */
#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/credential.h"
#include "adapters/base/denial.h"
#include "adapters/base/pattern.h"
#include "adapters/base/words.h"
#include "adapters/hook/signature.h"
#include "adapters/loadtester/internal.h"
#include "adapters/yaml/node.h"

#define KEY_FILE_BYTES_MAX 65536
#define CLAIM "kubernetes.io/serviceaccount/"

/* ---- the token ---- */

static bool has_token(const struct loadtester *l)
{
    return l->options.token && *l->options.token;
}

static bool is_token(const struct loadtester *l, const char *text, size_t len)
{
    size_t token_len = strlen(l->options.token);

    return len == token_len && CRYPTO_memcmp(text, l->options.token, len) == 0;
}

/* The password of `Basic ...`, whatever the name. */
static bool basic_holds_token(const struct loadtester *l, const char *packed)
{
    size_t len = strlen(packed);
    unsigned char *pair = len % 4 == 0 && len < 8192 ? malloc(len + 1) : NULL;
    const unsigned char *colon;
    bool holds = false;
    int n = pair ? EVP_DecodeBlock(pair, (const unsigned char *)packed, (int)len) : -1;

    if (n > 0) {
        n -= (packed[len - 1] == '=') + (packed[len - 2] == '=');
        colon = memchr(pair, ':', (size_t)n);
        holds = colon && is_token(l, (const char *)colon + 1, (size_t)(pair + n - colon - 1));
    }
    free(pair);
    return holds;
}

/* A hook cannot set headers, but its URL can hold http://any:TOKEN@host/, which becomes one. */
bool shows_token(const struct loadtester *l, const struct server_call *c)
{
    const char *header = call_header(c, "Authorization");

    if (!has_token(l))
        return true;
    if (header && strncmp(header, "Bearer ", 7) == 0)
        return is_token(l, header + 7, strlen(header + 7));
    return header && strncmp(header, "Basic ", 6) == 0 && basic_holds_token(l, header + 6);
}

/* ---- the key ---- */

static bool uses_key(const struct loadtester *l)
{
    return l->options.key_file && !has_token(l);
}

/* Parse the claims of a JSON Web Token, without verifying it. Returns NULL if it has none. */
static const struct answer_json *read_claims(struct arena *arena, const char *token)
{
    const char *dot = strchr(token, '.'), *why, *text;
    const char *packed = dot ? arena_strndup(arena, dot + 1, strcspn(dot + 1, ".")) : NULL;

    packed = text_replaced(arena, text_replaced(arena, packed, "-", "+"), "_", "/");
    text = packed ? secret_decode(arena, packed) : NULL;
    return text ? answer_json_parse(arena, text, strlen(text), &why) : NULL;
}

/* The token names its own Secret, so Kustomize may rename that and move it to any namespace. */
int loadtester_read_key(struct arena *arena, const char *path, struct loadtester_key *ret_key)
{
    const struct answer_json *claims;
    const char *text, *ns, *name, *secret;
    size_t len;
    const int rc = file_read(arena, path, KEY_FILE_BYTES_MAX, &text, &len);

    if (rc != 0)
        return rc;
    /* The operator reads the same key from the Secret, so both must drop its line break. */
    text = credential_text(arena, arena_strndup(arena, text, len));
    claims = text ? read_claims(arena, text) : NULL;
    ns = answer_json_text(answer_json_get(claims, CLAIM "namespace"));
    name = answer_json_text(answer_json_get(claims, CLAIM "secret.name"));
    if (ns == NULL || name == NULL)
        return -EINVAL;
    secret = arena_printf(arena, "%s/%s", ns, name);
    if (secret == NULL)
        return -ENOMEM;
    *ret_key = (struct loadtester_key){.text = text, .ns = ns, .secret = secret};
    return 0;
}

/* ---- the caller ---- */

/*
 * Does the call come from `kubectl exec` or `kubectl port-forward`, which RBAC has allowed? Some
 * sidecars forward other pods' calls from loopback too, but with the Service's name or a header of
 * their own.
 */
static bool is_from_own_pod(const struct server_call *c)
{
    static const char *const hosts[] = {"localhost", "127.0.0.1", NULL};
    const char *host = or_default(call_header(c, "Host"), "");

    return call_is_from_localhost(c) && !call_header(c, "X-Forwarded-For") &&
           !call_header(c, "X-Forwarded-Proto") &&
           (part_is_one_of(host, strcspn(host, ":"), hosts) || starts_with(host, "[::1]"));
}

struct caller caller_of(const struct loadtester *l, const struct server_call *c,
                        struct arena *arena)
{
    const struct clock *clock = l->options.clock;
    struct signed_request request = {.method = call_method(c), .path = call_path(c)};
    /* The dashboard calls through the API server's proxy, and has its signature in the query. */
    const char *signature =
        or_default(call_header(c, SIGNATURE_HEADER), call_query(c, SIGNATURE_PARAMETER));
    struct caller who = {.has_signed = signature != NULL};

    if (!uses_key(l)) {
        who.may_run = has_token(l) || !l->options.only_local || call_is_from_localhost(c);
        who.may_turn_gates = who.may_run;
        return who;
    }
    who.time_s = clock->wall_ms(clock->self) / 1000;
    request.body = call_body(c, &request.body_len);
    /* The file is read for each call, because the cluster may replace the token. */
    if (loadtester_read_key(arena, l->options.key_file, &who.key) == 0 && signature)
        who.may_run = signature_is_valid(arena, who.key.text, who.time_s, &request, signature);
    who.may_turn_gates = who.may_run || is_from_own_pod(c);
    return who;
}

/*
 * Without an expression, a load tester with a key runs commands only for its own namespace. It
 * keeps gates for all, because the operator signs for a Canary's own gate only.
 */
bool is_served(const struct loadtester *l, const struct caller *who, const char *ns, bool is_task)
{
    if (l->namespaces)
        return pattern_is_in(l->namespaces, ns);
    return !is_task || !uses_key(l) || is_same_text(ns, who->key.ns);
}

static const char *missing_proof(const struct loadtester *l, const struct caller *who)
{
    if (!uses_key(l))
        return "Unauthorized: " DENIED_NOT_LOCAL;
    if (who->key.secret == NULL)
        return "Unauthorized: " DENIED_KEY_FILE;
    if (who->has_signed)
        return "Unauthorized: the signature is wrong or has expired; if a proxy changes the path, "
               "or the load tester runs in another cluster, give it a token";
    return "Unauthorized: the load tester needs a signature; upgrade the operator to Coalmine 0.20 "
           "or later, or give the load tester a token. To open a gate by hand, use kubectl exec "
           "and http://localhost:8080";
}

void ask_for_proof(const struct loadtester *l, struct server_call *c, const struct caller *who)
{
    char time[24];

    call_add_header(c, "WWW-Authenticate", CHALLENGE_SIGNATURE);
    if (who->key.secret) {
        snprintf(time, sizeof time, "%lld", (long long)who->time_s);
        call_add_header(c, SIGNATURE_SECRET_HEADER, who->key.secret);
        call_add_header(c, SIGNATURE_TIME_HEADER, time);
    }
    answer(c, 401, missing_proof(l, who));
}
