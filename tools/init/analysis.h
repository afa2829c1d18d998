/* tools/init/analysis.h — steps, judges and bounds that fit the traffic, and their price. */
#ifndef COALMINE_INIT_ANALYSIS_H
#define COALMINE_INIT_ANALYSIS_H

#include "adapters/base/strbuf.h"
#include "engine/units.h"

struct app;
struct requests;
struct search;

/* Requests a second to the whole service. */
struct traffic {
    bool is_known;
    bool has_days; /* at least one day of data; otherwise the figures are of the last hour */
    double usual, quiet;
};

struct analysis {
    size_t first_step; /* of app.steps; those before it would get too few requests */
    int gather;        /* the requests for one verdict; 0 = checks do not wait */
    int success_min;
    int refused_max; /* percent of 4xx; 0 = they are not judged */
    ms_t max_wait_ms;
};

/* `trial` has matchers for the pods that serve today; `window` holds enough scrapes for a rate. */
struct traffic traffic_ask(struct search *s, const struct requests *trial, const char *window);
/* Set app->analysis once the metrics are known. */
void analysis_choose(struct app *app);
/* Lines of the summary: the traffic, what the checks stop, and how long a release takes. */
void analysis_add_summary(const struct app *app, struct strbuf *out);

#endif
