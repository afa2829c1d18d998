/*
 * tools/argo/analysis.h — one analysis of a Rollout: the metrics of its templates, with the
 * arguments filled in, as Argo would put them into an AnalysisRun.
 */
#ifndef COALMINE_ARGO_ANALYSIS_H
#define COALMINE_ARGO_ANALYSIS_H

#include "tools/argo/condition.h"
#include "tools/argo/objects.h"
#include "engine/units.h"

/* In filled texts, these stand for values that only the cluster knows. */
#define ARGO_NEW_HASH "argonewhash"
#define ARGO_STABLE_HASH "argostablehash"
#define ARGO_NAMESPACE "argonamespace"
#define ARGO_UNKNOWN "argounknown"

struct argo_arg {
    const char *name;
    const char *value;            /* NULL = it has none */
    struct argo_at declared;      /* by a template; node NULL = only the Rollout names it */
    struct argo_at other_default; /* that a later template gives it; node NULL = none does */
    struct argo_arg *next;
};

struct argo_metric {
    struct argo_at at;
    const char *name;
    const char *provider;        /* "prometheus", or "" */
    const struct node *settings; /* of that provider */
    const char *query;
    struct argo_conditions conditions;
    bool numbers_known; /* the members below, which otherwise have their defaults */
    ms_t interval_ms, delay_ms;
    int64_t count; /* 0 = absent */
    int64_t failure_limit, success_limit, inconclusive_limit;
    bool dry_run;
    struct argo_metric *next;
};

struct argo_missing {
    struct argo_at reference;
    bool other_scope; /* there is one of this name, and of the other kind of template */
    struct argo_missing *next;
};

enum argo_when { WHEN_UNUSED, WHEN_BACKGROUND, WHEN_STEP, WHEN_BEFORE_SWITCH, WHEN_AFTER_SWITCH };

struct argo_analysis {
    struct argo_at at; /* in the Rollout; WHEN_UNUSED: the template itself */
    enum argo_when when;
    size_t step; /* at which it starts */
    struct argo_arg *args;
    struct argo_metric *metrics;
    struct argo_missing *missing; /* templates that are not among the objects */
    bool complete;                /* all templates were read */
    struct argo_analysis *next;
};

/*
 * Read the analysis at `at`, with its templates, arguments and metrics. Returns NULL when the arena
 * is full.
 */
struct argo_analysis *argo_analysis_read(struct arena *arena, const struct argo_objects *all,
                                         struct argo_at at, enum argo_when when);

const struct argo_arg *argo_arg_find(const struct argo_analysis *a, const char *name);
/*
 * The next {{ … }} of a text, without its braces and blanks, or NULL. *ret_start is where it
 * begins, and *text moves behind it.
 */
const char *argo_next_tag(struct arena *arena, const char **text, const char **ret_start);
/*
 * Return the scalar's text with each {{ args.NAME }} replaced by its value in `a`. A tag without a
 * known value becomes the placeholder ARGO_UNKNOWN.
 */
const char *argo_fill(struct arena *arena, const struct argo_analysis *a,
                      const struct node *scalar);

/* How often a metric is measured if all goes well; 0 = without end. */
int64_t argo_measurements(const struct argo_metric *m);
/*
 * Return the time from the start of the analysis to the metric's last measurement, or MS_NEVER if
 * the measurements do not end.
 */
ms_t argo_metric_ms(const struct argo_metric *m);

#endif
