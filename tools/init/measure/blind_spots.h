/* tools/init/measure/blind_spots.h — what keeps the chosen counter from showing a bad version. */
#ifndef COALMINE_INIT_BLIND_SPOTS_H
#define COALMINE_INIT_BLIND_SPOTS_H

#include <stdbool.h>

#include "adapters/base/strbuf.h"
#include "tools/init/series/unseen.h"

struct app;
struct requests;
struct init_search;

struct blind_spots {
    bool misses_grpc;     /* it has only the HTTP status of gRPC calls */
    int resets;           /* of one series in the last hour, if they are too many; else 0 */
    bool is_scraped_twice;
    int unmeshed_percent; /* of Istio's requests, if they are many and may mislead; else 0 */
    bool has_no_failures; /* in the whole history */
    struct unseen unseen; /* in the last hour */
};

bool blind_to_grpc_status(const struct app *app, const struct requests *r);
/*
 * Ask Prometheus for flaws that make the request counter misleading, such as frequent resets or
 * double scrapes. `trial` names the counter, with matchers for the pods that serve today.
 */
struct blind_spots blind_spots_ask(struct init_search *s, const struct requests *trial);
/* Does Istio split the traffic, although no caller has a proxy that follows its route? */
bool blind_spots_lack_meshed_callers(const struct app *app);
/* Does the counter show more requests than there were? */
bool blind_spots_miscount(const struct blind_spots *spots);
/*
 * Return why the request counter cannot be trusted to show errors, or NULL. The text ends a line of
 * the summary.
 */
const char *blind_spots_against_promise(const struct app *app);
/*
 * Append the summary's lines on a counter that never saw a failure, or that counts probes. The
 * first line begins with `head`.
 */
void blind_spots_add_conditions(const struct app *app, const char *head, struct strbuf *out);

#endif
