/* tools/playground/shop.h — the playground's application (shop.yaml), seen through the API. */
#ifndef COALMINE_PLAYGROUND_SHOP_H
#define COALMINE_PLAYGROUND_SHOP_H

#include <stdio.h>

#include "adapters/http/http.h"

#define SHOP_USUAL_LATENCY_MS 100

struct shop {
    struct http_client *http;
    unsigned port;         /* of the simulated cluster, on loopback */
    int64_t began_ms;      /* Events are printed with the seconds since then */
    int64_t event_version; /* the resourceVersion of the last Event that was printed */
    char at_rest_with[64]; /* the revision of the last outcome; "" while a release runs */
};

struct shop_version {
    const char *image;
    int64_t errors_percent, latency_ms;
};

enum shop_outcome { SHOP_NO_NEWS, SHOP_INITIALIZED, SHOP_PROMOTED, SHOP_ROLLED_BACK };

/*
 * Deploy `version` by patching the playground's Deployment. Returns false if no playground answers
 * or the patch fails. A real cluster is never changed.
 */
bool shop_push(const struct shop *s, const struct shop_version *version);
/*
 * Raise the Canary's threshold, so that a bad version keeps its traffic for 100 seconds. Returns
 * false if the request fails.
 */
bool shop_slow_rollbacks(const struct shop *s);
/* Print the Canary's Events that are new. With `out` NULL, skip them. */
void shop_print_events(struct shop *s, FILE *out);
/*
 * Read how the Canary's setup or release has ended. Each outcome is returned once; at other times
 * the result is SHOP_NO_NEWS.
 */
enum shop_outcome shop_next_outcome(struct shop *s);

#endif
