/*
 * tools/whatif/files.h — what the files add to a what-if model: the meaning of each
 * metric's query, the load test and the session cookie.
 */
#ifndef COALMINE_COMPARE_WHATIF_FILES_H
#define COALMINE_COMPARE_WHATIF_FILES_H

#include "tools/files/manifests.h"
#include "tools/scenario/healthy.h"
#include "tools/loadtest/load_test.h"
#include "tools/scenario/service/own_query.h"
#include "tools/whatif/whatif.h"

/*
 * The files to read, and where their findings go. All findings live in the arena, which remembers a
 * failed allocation.
 */
struct whatif_files {
    struct arena *arena;
    const struct manifests *manifests;
    struct whatif_metrics *metrics; /* those that are there already are the user's word */
    struct whatif_model *model;
    struct whatif_note **notes;
    const char *whose; /* " of NAME" for another member of the group, or NULL */
    bool assumes_load; /* of a load test without a rate, as a single release does */
    struct healthy_service *healthy; /* with what the options say of it */
};

static inline struct callee whatif_callee(const struct whatif_source *s)
{
    const bool has_ns = node_at(s->doc->root, "metadata", "namespace", NULL) != NULL;

    return (struct callee){&s->canary, has_ns ? s->canary.spec.ns : NULL};
}

/* Read the metrics of the Canary, and of the other members of its group, into f->metrics. */
void whatif_files_metrics(const struct whatif_files *f, const struct whatif_source *source);
/*
 * Run `check` on the Canary, and add the mistakes that keep its metrics and load tests from working
 * to f->metrics and f->notes (flaws.c).
 */
void whatif_files_flaws(const struct whatif_files *f, const struct whatif_source *source);
/*
 * Evaluate a metric's query for a healthy and a failing version. If the simulation would give other
 * values, record a mistake or leave the metric out. `why_not_evaluated` is NULL, or why the query
 * cannot be evaluated. Call this after whatif_files_flaws(). Defined in answers.c.
 */
void whatif_files_answers(const struct whatif_files *f, const struct metric_spec *m,
                          const struct own_query *q, const char *why_not_evaluated);
/*
 * Complete f->healthy, the description of the healthy service, from the MetricSeries, the load
 * tests and defaults. If its latency is only assumed, lower it to stay below the metrics' bounds.
 * Call this after whatif_files_metrics().
 */
void whatif_files_healthy(const struct whatif_files *f, const struct whatif_source *source);
/* Set the model's latency and scrape interval from `h`. Set m->slowdown and m->cold beforehand. */
void whatif_model_healthy(struct whatif_model *m, const struct healthy_service *h);
/*
 * Add the Canary's load tests to the model. Returns false if the rate of one is neither known nor
 * assumed.
 */
bool whatif_files_load(const struct whatif_files *f, const struct whatif_source *s);
void whatif_files_cookie(const struct whatif_files *f, const struct canary *canary);
/*
 * Add notes on how replica-based steps are simulated. The model stays unchanged, because each
 * step's share of the traffic follows from the spec.
 */
void whatif_files_pods(const struct whatif_files *f, const struct spec *spec);
/* In in-place mode, add a note that the pods' start time is not modelled. */
void whatif_files_in_place(const struct whatif_files *f, const struct spec *spec);

#endif
