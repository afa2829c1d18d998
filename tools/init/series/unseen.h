/*
 * tools/init/series/unseen.h — failures that a metric cannot see, but that its series hint at.
 * `init` and `metric` warn of them.
 */
#ifndef COALMINE_INIT_UNSEEN_H
#define COALMINE_INIT_UNSEEN_H

#include "adapters/metrics/promql/exporters.h"
#include "tools/client/metric_ask.h"
#include "tools/init/series/prometheus.h"

/* What the request counter of a proxy has counted. */
struct unseen {
    const struct exporter *proxy;
    double unanswered; /* the percentage of requests with proxy->no_answer as their status */
    bool has_grpc;     /* Traefik has counted gRPC calls */
};

/*
 * Build the query whose answer unseen_in() reads, for a selector of the counter `series`. Returns
 * NULL if that counter has no status for requests without an answer.
 */
const char *unseen_query(struct arena *arena, const char *series, const char *selector,
                         const char *window);
/* Read the answer to unseen_query(), which may be NULL. */
struct unseen unseen_in(const char *series, const cJSON *answer);
/* Describe the requests without an answer, which count as `what`. NULL if there are none. */
const char *unseen_hangs_text(struct arena *arena, const struct unseen *u, const char *what);

enum { UNSEEN_WARNINGS_MAX = 2 };
/*
 * Ask the source of the metric `q` what that metric cannot see, and store the warnings in
 * `ret_texts`. Returns their number. A source that fails gives no warning.
 */
size_t unseen_warnings(struct asking *a, const struct asked *q,
                       const char *ret_texts[UNSEEN_WARNINGS_MAX]);

#endif
