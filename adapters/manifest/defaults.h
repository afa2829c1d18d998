/*
 * adapters/manifest/defaults.h — what a Canary means where it says nothing, or says it by an old
 * name.
 *
 * A Canary is read with it (canary.h). Whoever has read one asks here only for the place of a field
 * in its document.
 */
#ifndef COALMINE_MANIFEST_DEFAULTS_H
#define COALMINE_MANIFEST_DEFAULTS_H

#include "adapters/base/json.h"
#include "adapters/manifest/targets.h"
#include "adapters/yaml/node.h"
#include "engine/spec.h"

#define CANARY_ANALYSIS "analysis"
#define CANARY_ANALYSIS_ALIAS "canaryAnalysis" /* counts where there is no analysis */

/* The analysis of a spec, or NULL; *ret_name, if asked for, is the name it stands under. */
const struct node *canary_analysis(const struct node *spec, const char **ret_name);
const cJSON *canary_analysis_json(const cJSON *spec);
/*
 * Where the field of a path such as ".spec.analysis.match[0].headers.cookie" is written in a
 * Canary; for a field that is not, the place of what it would stand in. The analysis may stand
 * there under its old name, and the path may cut long names after 60 bytes.
 */
const struct node *canary_place(const struct node *root, const char *path);
/* Let the analysis that counts stand under its one name, and no other beside it. In place. */
void canary_normalise(cJSON *spec);

#define CANARY_PROVIDER "istio" /* where neither the Canary nor the process names one */
/*
 * Guess the provider of a Canary that names none, from a field of its `spec` that CANARY_PROVIDER
 * ignores, such as ingressRef. Without such a field, returns CANARY_PROVIDER.
 */
const char *canary_guess_provider(const struct node *spec);
/* Where an object is whose metadata.namespace is this; NULL and "" are no namespace. */
const char *canary_namespace(const char *ns);

/* Between two ticks: a minute where the interval cannot be read, and never less than ten
 * seconds. */
ms_t canary_interval(bool is_duration, ms_t ms);
/* Failed checks before a rollback: at least 1. */
int32_t canary_threshold(int64_t threshold);
/* The type of a webhook whose type is absent or "". */
const char *canary_hook_type(const char *type);
/* The apex Service is named after the target where spec.service.name is absent or "". So are the
 * Ingress and the route in query templates. */
const char *canary_named_or_target(const char *name, const char *target);
/* The autoscalers that are copied for the primary. */
enum scaler_kind { SCALER_NONE, SCALER_HPA, SCALER_KEDA };
enum scaler_kind canary_scaler_kind(const char *kind);
#define CANARY_READY_THRESHOLD 100 /* percent of the pods */
#define CANARY_PROGRESS_DEADLINE_S 600

#endif
