/* tools/audit/history/past_parts.h — what the files that implement past.h share. */
#ifndef COALMINE_AUDIT_PAST_PARTS_H
#define COALMINE_AUDIT_PAST_PARTS_H

#include "adapters/store/history.h"
#include "tools/audit/history/past.h"

#define LENGTH_KEY "seconds of the incident" /* the note that keeps TO */
/* An incident is fetched with the oldest deploy that may explain it, and the hour before that. */
#define LEAD_MS (INCIDENT_AGE_MS + INCIDENT_BEFORE_MS)
/* The period in its name begins so long before FROM. Up to 0.11, so did its history. */
#define NAMED_LEAD_MS (2 * INCIDENT_BEFORE_MS)

/* ---- the options (past.c) ---- */

/* Print `what` as the command's error, and return `code`. */
int past_fail(const struct past *p, int code, const char *what);
/* Return the length of the requested period in days, rounded up. */
uint32_t past_days(const struct past *p);
/* Check whether --metrics-label accepts every cluster of a store, as in cluster=*. */
bool past_takes_all_clusters(const struct past *p);
/* Return the NAME=VALUE that narrows the histories, or NULL. */
const char *past_metrics_label(const struct past *p);
/* Return the time at which the history of an incident should end. */
ms_t past_incident_until_ms(const struct incident_time *t);

/* ---- names in the history file (past_label.c) ---- */

/*
 * Return the name under which a server's URL is stored. A path may name a tenant, but also hold a
 * token, so only a hash of it is kept.
 */
const char *past_name_server(struct arena *arena, const char *url);
/* Return the label of the Canary's history, without a period. */
struct history_label past_label(struct whatif_setup *s, const struct primary_series *series);
/* Return the length of the period that the history's name states. */
ms_t past_named_length_ms(const struct past *p);
/* Return the label under which the history of the requested period is stored. */
struct history_label past_label_to_keep(const struct past *p, struct whatif_setup *s,
                                        const struct primary_series *series);
/* Turn the label of a service's history into the label of one version's history. */
struct history_label past_label_of_version(struct arena *arena, struct history_label label,
                                           const char *own_key, const char *replica_set);
/* Read the survey that is stored beside a history, or return NULL. The caller frees it. */
cJSON *past_stored_survey(struct sqlite3 *db, struct whatif_setup *s,
                          const struct history_label *label, const struct primary_series *series);
/* Check whether any slot of the history has a mean latency. */
bool past_has_a_mean(const struct history *h);
/* List the metrics that the history can answer, as a JSON array in the setup's arena. */
const char *past_metric_names(struct whatif_setup *s, const struct primary_series *series,
                              const struct history *h);

/*
 * Store the histories of `list` beside the service's, and add the list to `survey`
 * (past_deploys.c). Returns 0, -ENOMEM or -EIO.
 */
int past_put_deploys(struct sqlite3 *db, struct arena *arena, const struct history_label *service,
                     const char *own_key, const struct deploy_list *list, cJSON *survey);

/* ---- what a loaded history has counted (past_first_errors.c, past_probes.c) ---- */

/* Set how many first errors the setup's model loses, so that each is lost once. */
void past_use_first_errors(struct whatif_setup *s, const struct history_counting *counted,
                           bool is_incident);
/* Add a note if the history lacks first errors that it needs, or the store refused a query. */
void past_note_first_errors(struct whatif_setup *s, const struct primary_series *series,
                            const struct history_counting *counted, bool is_incident);
/* Add a note if the Canary's counter has no filter for probes, and a tenth of it may be probes. */
void past_note_probes(struct whatif_setup *s, const struct primary_series *series);

/* ---- the typical service (past_typical.c) ---- */

/* Generate p->typical. Returns 0, or an exit code after printing the error. */
int past_make_typical(struct past *p, struct arena *arena);
/*
 * Give the setup a generated history of a typical service, adjusted to the traffic and latency that
 * the Canary's MetricSeries has measured. Returns false if memory runs out.
 */
bool past_use_typical(const struct past *p, struct whatif_setup *s);

#endif
