/*
 * tools/admission/webhook.h — the server of the admission webhook: POST /validate, GET /healthz.
 *
 * Each review has a thread of its own, so an abort never waits behind somebody else's proof.
 */
#ifndef COALMINE_ADMISSION_WEBHOOK_H
#define COALMINE_ADMISSION_WEBHOOK_H

#include <pthread.h>

#include "tools/admission/review.h"
#include "adapters/http/server.h"

struct webhook {
    const struct admission_options *options;
    struct server *server;
    pthread_mutex_t lock;
    pthread_cond_t idle;
    unsigned reviews; /* under way */
    bool stopping;
};

/*
 * Start the webhook's server in a thread. Returns 0, or -Exxx such as -EADDRINUSE. `options` is
 * borrowed. Call webhook_stop() even after a failure.
 */
int webhook_start(struct webhook *w, const struct admission_options *options,
                  struct server_options listen);
/* Wait for the running reviews, and then stop the server. */
void webhook_stop(struct webhook *w);

#endif
