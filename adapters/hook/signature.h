/*
 * adapters/hook/signature.h — how a caller proves to a load tester who has sent a request.
 *
 * The cluster fills a Secret of the load tester with a random token, which is the key. The load
 * tester refuses an unsigned request with 401, and names that Secret and its own time. The caller
 * reads the Secret, and repeats the request with an HMAC. So the key never travels, whatever URL a
 * Canary names, the clocks need not agree, and the load tester can trust the namespace in the body.
 */
#ifndef COALMINE_HOOK_SIGNATURE_H
#define COALMINE_HOOK_SIGNATURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/arena.h"

#define SIGNATURE_HEADER "Coalmine-Signature"     /* of a request */
#define SIGNATURE_PARAMETER "signature"           /* the same in the query */
#define SIGNATURE_SECRET_HEADER "Coalmine-Secret" /* of a 401: NAMESPACE/NAME */
#define SIGNATURE_TIME_HEADER "Coalmine-Time"     /* of a 401: seconds since 1970 */
#define SIGNATURE_LIFE_S 300

/* The values of WWW-Authenticate with which a load tester denies a request. It has run nothing. */
#define CHALLENGE_SIGNATURE "Signature realm=\"coalmine loadtester\""
#define CHALLENGE_TOKEN "Basic realm=\"coalmine loadtester\""

struct kube_client;

/* What a signature covers, besides the time. */
struct signed_request {
    const char *method;
    const char *path; /* percent-decoded, without the query */
    const char *body;
    size_t body_len;
};

/* What a load tester asks a caller to sign with. Both come from the network, and may be NULL. */
struct challenge {
    const char *secret; /* NAMESPACE/NAME */
    const char *time;
};

/*
 * Read the key that `challenge` names, and sign the request with it. Waits for the API server.
 * Returns NULL with the reason and the remedy in *reterr. Both texts are in the arena.
 */
const char *signature_for(struct arena *arena, struct kube_client *kube, struct challenge challenge,
                          const struct signed_request *request, const char **reterr);
/* Compute the signature "TIME.HEX", in the arena. Returns NULL if memory is out. */
const char *signature_compute(struct arena *arena, const char *key, int64_t time_s,
                              const struct signed_request *request);
/* Is `given` the request's signature, for a time within SIGNATURE_LIFE_S of `now_s`? */
bool signature_is_valid(struct arena *arena, const char *key, int64_t now_s,
                        const struct signed_request *request, const char *given);

#endif
