#include "adapters/hook/signature.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/denial.h"
#include "adapters/base/json_build.h"
#include "adapters/base/secrets.h"
#include "adapters/base/words.h"
#include "adapters/kube/client.h"

/* Any server can name a Secret. Only one with this label is ever used as a key. */
#define KEY_LABEL "coalmine.dev/load-tester-key"
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-."
#define NAME_BYTES_MAX 253

const char *signature_compute(struct arena *arena, const char *key, int64_t time_s,
                              const struct signed_request *request)
{
    /* A path may contain line breaks, so its length says where the body begins. */
    const char *head = arena_printf(arena, "%s\n%lld\n%zu\n%s\n", request->method,
                                    (long long)time_s, strlen(request->path), request->path);
    const size_t head_len = head ? strlen(head) : 0, len = head_len + request->body_len;
    unsigned char *text = head ? arena_alloc(arena, len + 1) : NULL, digest[SHA256_DIGEST_LENGTH];
    char hex[2 * sizeof digest + 1];

    if (text == NULL)
        return NULL;
    memcpy(text, head, head_len + 1);
    memcpy(text + head_len, request->body, request->body_len);
    if (HMAC(EVP_sha256(), key, (int)strlen(key), text, len, digest, NULL) == NULL ||
        OPENSSL_buf2hexstr_ex(hex, sizeof hex, NULL, digest, sizeof digest, '\0') != 1)
        return NULL;
    return arena_printf(arena, "%lld.%s", (long long)time_s, hex);
}

bool signature_is_valid(struct arena *arena, const char *key, int64_t now_s,
                        const struct signed_request *request, const char *given)
{
    const int64_t time_s = strtoll(given, NULL, 10);
    const char *expected;

    /* The time may be ahead, because another replica may have told it. */
    if (time_s < now_s - SIGNATURE_LIFE_S || time_s > now_s + SIGNATURE_LIFE_S)
        return false;
    expected = signature_compute(arena, key, time_s, request);
    return expected != NULL && strlen(given) == strlen(expected) &&
           CRYPTO_memcmp(given, expected, strlen(expected)) == 0;
}

/* Do `len` bytes of `text` make a name that is safe in a path of the API server? */
static bool is_name(const char *text, size_t len)
{
    return len > 0 && len <= NAME_BYTES_MAX && *text != '.' && strspn(text, NAME_CHARACTERS) == len;
}

/* Read the key from the Secret "NAMESPACE/NAME". Returns NULL with *reterr. */
static const char *read_key(struct arena *arena, struct kube_client *kube, const char *secret,
                            const char **reterr)
{
    const char *slash = strchr(secret, '/'), *ns, *key = NULL;
    struct kube_error error = {0};
    cJSON *object = NULL;

    *reterr = DENIED_KEY_UNNAMED;
    if (!slash || !is_name(secret, (size_t)(slash - secret)) ||
        !is_name(slash + 1, strlen(slash + 1)))
        return NULL;
    ns = arena_strndup(arena, secret, (size_t)(slash - secret));
    if (ns && kube && kube_get(kube, &RESOURCE_SECRET, ns, slash + 1, &object, &error) == 0 &&
        json_str(json_at(object, "metadata", "labels", NULL), KEY_LABEL))
        key = secret_decode(arena, json_text(json_get(object, "data"), "token"));
    json_free(object);
    if (key && *key)
        return key;
    /* A missing Secret and another kind of Secret get one text, so that it reveals no names. */
    if (error.reason == KUBE_OK || error.reason == KUBE_NOT_FOUND)
        *reterr = arena_printf(arena, DENIED_KEY_MISSING, secret);
    else if (error.reason == KUBE_FORBIDDEN)
        *reterr = arena_printf(arena, DENIED_KEY_FORBIDDEN, secret);
    else
        *reterr = arena_printf(arena, DENIED_KEY_UNREAD, secret, error.message);
    *reterr = or_no_memory(*reterr);
    return NULL;
}

const char *signature_for(struct arena *arena, struct kube_client *kube, struct challenge challenge,
                          const struct signed_request *request, const char **reterr)
{
    const char *key = read_key(arena, kube, or_default(challenge.secret, ""), reterr);

    if (key == NULL)
        return NULL;
    *reterr = "out of memory";
    return signature_compute(arena, key, strtoll(or_default(challenge.time, "0"), NULL, 10),
                             request);
}
