/*
 * tools/audit/base/spool.h — the objects and the results of an audit, in a temporary database.
 *
 * Only the Canaries that are being judged are in memory, however many there are. SQLite makes its
 * file when the data outgrows a small cache. Secrets never go there. Any thread may call.
 */
#ifndef COALMINE_AUDIT_SPOOL_H
#define COALMINE_AUDIT_SPOOL_H

#include "adapters/base/resource.h"
#include "tools/files/manifests.h"
#include "tools/init/series/obstacle.h"

struct spool;

/*
 * Create a spool, the temporary database of an audit's objects and results. With `name` or `ns`, it
 * keeps only the Canaries that match. Returns NULL if memory runs out.
 */
struct spool *spool_new(const char *name, const char *ns);
void spool_free(struct spool *s);
/* The first thing that went wrong, or NULL. After it, nothing else can be trusted. */
const char *spool_error(struct spool *s);

/* ---- objects ---- */

/*
 * Return the resource kind number `index` among those that `coalmine init` reads to write a Canary,
 * or NULL past the last one.
 */
const struct resource *spool_application_kind(size_t index);
/*
 * Return a sink that stores in `s` the objects that an audit needs, such as Canaries,
 * MetricTemplates, Deployments and routes. It ignores other objects.
 */
struct manifests_sink spool_sink(struct spool *s);
bool spool_has(struct spool *s, const char *kind, const char *ns, const char *name);

struct reference {
    const char *api_version, *kind, *ns, *name;
};
typedef void spool_on_reference(void *ctx, const struct reference *to);
/*
 * Call `visit` for each object that `doc` refers to: a Canary's target, autoscaler and
 * MetricTemplates, or the Secret of a MetricTemplate for Prometheus.
 */
void spool_each_reference(const struct document *doc, spool_on_reference *visit, void *ctx);

/* ---- Canaries ---- */

/* Number the Canaries that have no number yet, from 1 and in input order. Returns the total. */
size_t spool_number_canaries(struct spool *s);

struct spooled_canary {
    const struct document *doc;
    bool has_namesake;      /* another Canary has its namespace and name */
    struct why_not why_not; /* as spool_give_up was told */
    bool is_first;          /* it does not exist yet: `init` would write it */
    bool was_rollout;       /* it was converted from an Argo Rollout, or stands beside one */
};
/*
 * Load Canary `number`, the objects that it refers to and, if `with_series`, its MetricSeries.
 * Returns whether the Canary was loaded. The caller releases `ret_files` in any case.
 */
bool spool_load(struct spool *s, size_t number, bool with_series, struct manifests *ret_files,
                struct spooled_canary *ret_canary);
void spool_give_up(struct spool *s, size_t number, struct why_not why_not);

/* ---- Deployments without a Canary ---- */

/*
 * Add a Deployment for each Argo Rollout that has no Canary, and point its autoscaler and Services
 * at it. Call this once, after all objects were added.
 */
void spool_replace_rollouts(struct spool *s);
/* The first namespace after `ns` that has a Deployment, in the arena; NULL = none. */
const char *spool_next_namespace(struct spool *s, struct arena *arena, const char *ns);
/*
 * Call `visit` for each object in `ns`, and for all Gateways and Namespaces. `visit` must not use
 * the spool.
 */
typedef void spool_on_object(void *ctx, const char *file, struct file_home home, const char *json);
void spool_each_object(struct spool *s, const char *ns, spool_on_object *visit, void *ctx);
/*
 * Check whether a Deployment is the target or primary of any Canary that was read, even of one that
 * the name or namespace filter left out.
 */
bool spool_is_released(struct spool *s, const char *ns, const char *deployment);
/* Add and number a Canary that `init` would write. */
void spool_add_first(struct spool *s, const struct document *canary, const char *place,
                     struct why_not why_not);

/* ---- results ---- */

/* The audit's verdict on a Canary. Higher values come first in the table. */
enum verdict {
    VERDICT_NOT_MODELLED,
    VERDICT_TOO_SHORT,
    VERDICT_FINE,
    VERDICT_UNCERTAIN, /* it depends on first errors that an older history does not record */
    VERDICT_STALE,
    VERDICT_OVER
};

enum result_text {
    RESULT_NAME,  /* NAMESPACE/NAME */
    RESULT_LABEL, /* the same, with its file if it has a namesake */
    /* the columns of its line; without figures, RESULT_STOPS says why */
    RESULT_DATA,
    RESULT_STOPS,
    RESULT_MISSES, /* only in the database */
    RESULT_CATCHES,
    RESULT_DETECTS,
    RESULT_BROKEN,
    RESULT_CHANGE, /* the recommendation, below the table; empty if none is needed */
    /* the columns of what a first Canary would gain; else empty */
    RESULT_FAILED,
    RESULT_UNDONE,
    RESULT_CAUGHT,
    RESULT_TAKES,
    RESULT_FALSE_ALARMS,
    RESULT_PODS,       /* the line below that table on the time that its pods add; or empty */
    RESULT_LACK,       /* of a Deployment without figures: its obstacle's code; else empty */
    RESULT_REMARKS,    /* the sentences that always follow the table, one on each line */
    RESULT_DETAILS,    /* all sentences */
    RESULT_FIGURES,    /* for the report: the table of advice_add_comparison() */
    RESULT_CONTEXT,    /* for the report: the sentences that do not repeat that table */
    RESULT_DEPLOYS,    /* the lines of its list of past deploys; or empty */
    RESULT_NO_DEPLOYS, /* the sentence that replaces that list; or empty */
    RESULT_JSON,       /* the members of its object, without braces */
    RESULT_TEXTS
};

struct audit_result {
    size_t number;
    enum verdict verdict;
    double excess, false_rollbacks;
    const char *texts[RESULT_TEXTS];
};
void spool_add_result(struct spool *s, const struct audit_result *r);
/* Call `visit` for each result, the worst first with rank 1. The texts last until it returns. */
typedef void spool_on_result(void *ctx, size_t rank, const struct audit_result *r);
void spool_each_result(struct spool *s, spool_on_result *visit, void *ctx);

#endif
