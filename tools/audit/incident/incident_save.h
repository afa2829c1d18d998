/*
 * tools/audit/incident/incident_save.h — `audit --incident --save`: a replayed incident as two
 * scenarios.
 */
#ifndef COALMINE_AUDIT_INCIDENT_SAVE_H
#define COALMINE_AUDIT_INCIDENT_SAVE_H

#include "tools/audit/incident/incident.h"

/* Check that --save can work with the other arguments. Returns false after a usage error. */
bool incident_save_check(const struct args *args);
/*
 * Run and save two scenarios: the incident, and a healthy release, which is saved only if it
 * passes. Messages for the user are added to `talk`. Returns 0, also if there is no replay to save,
 * or an exit code if a scenario cannot be run or written.
 */
int incident_save(const struct audit *a, const struct whatif_setup *s, const struct incident *x,
                  struct strbuf *talk);

/* ---- the text (incident_scenario.c, incident_model.c) ---- */

struct saved_incident {
    const struct audit *audit;
    const struct whatif_setup *setup;
    const struct incident *x;
    const char *folder;                       /* of both files; it exists */
    const char *series;                       /* the file of the MetricSeries, or NULL */
    const char *why_good[POLICY_METRICS_MAX]; /* by metric: why it always passes; or NULL */
    bool skips_mild_start;                    /* the fault begins when it breaks a bound */
    bool limits_weight;                       /* a trial run was rolled back, with these steps: */
    int32_t first_weight, top_weight;
};

void incident_add_scenario(struct strbuf *out, const struct saved_incident *saved);
void incident_add_control(struct strbuf *out, const struct saved_incident *saved);
/*
 * Append the scenario's `model`, in which all versions behave as in the hour before the incident.
 */
void incident_add_healthy_model(struct strbuf *out, const struct saved_incident *saved);
/* Append the version v2, which behaves as in the incident. It must follow the healthy model. */
void incident_add_bad_version(struct strbuf *out, const struct saved_incident *saved);

#endif
