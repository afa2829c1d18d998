/*
 * tools/scenario/service/own_query.h — a metric's own query, ready to be evaluated. Scenarios evaluate it
 * at each check. Sweeps ask it once, so that they play the query as it is written.
 */
#ifndef COALMINE_SCENARIO_OWN_QUERY_H
#define COALMINE_SCENARIO_OWN_QUERY_H

#include "tools/scenario/reading.h"
#include "tools/scenario/service/selection.h"

struct own_query {
    const struct spec *spec;
    const struct known_series *known; /* or NULL */
    const struct node *workload;      /* the target, or NULL */
    bool has_made_up_namespace;
    struct metric_meaning meaning;

    /* Set by own_query_select(), the first three even if the query cannot be evaluated. */
    bool sees_errors;                     /* it is meant to, whether it does or not */
    bool may_see_errors, may_see_latency; /* nothing rules that out */
    struct selections selections;
    bool grows_with_traffic; /* a quotient of two counts does not */
    bool sees_other_status;  /* it picks requests by their status, and treats 500 as it does 200 */
};

/*
 * Find what the query selects and what it is meant to detect, and store both in `q`. `canary` is
 * the object of q->spec. Returns NULL, or why the query cannot be evaluated.
 */
const char *own_query_select(struct own_query *q, struct arena *arena, const struct metric_spec *m,
                             const struct node *canary);
/*
 * Evaluate the query for heavy traffic that is split evenly between the versions, while the new
 * version fails the share `errors` of its requests.
 */
struct answer own_query_answer(const struct own_query *q, struct arena *arena, double errors);
/* Find how the value of a latency query responds to a slower version. */
enum latency_response own_query_latency(const struct own_query *q, struct arena *arena,
                                        const struct metric_spec *m);
/*
 * Check whether the query may pass a healthy version and stop a bad one, provided that its
 * simulated values are right. Use this when a real cluster may answer the query differently.
 */
bool own_query_may_work(const struct own_query *q, struct arena *arena,
                        const struct metric_spec *m);

#endif
