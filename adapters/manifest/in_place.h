/* adapters/manifest/in_place.h — the annotation coalmine.dev/in-place, and what it rules out. */
#ifndef COALMINE_MANIFEST_IN_PLACE_H
#define COALMINE_MANIFEST_IN_PLACE_H

#include "adapters/base/json.h"
#include "adapters/manifest/deploy_tools.h"
#include "engine/spec.h"

#define IN_PLACE_ANNOTATION "coalmine.dev/in-place"
#define IN_PLACE_HINT "remove " IN_PLACE_ANNOTATION " to release with a -primary copy"
/* Kubernetes cuts "NAME-HASH-" to 58 characters, and a hash has up to 10. */
#define IN_PLACE_NAME_MAX 46

/* On the Deployment and its ReplicaSets: the pod-template-hash that may serve, or "off". */
#define STABLE_ANNOTATION "coalmine.dev/stable"
/* On a ReplicaSet that was started for a trial: "canary" or "leaving". */
#define SIDE_LABEL "coalmine.dev/side"
/* On a ReplicaSet from a backup: the hash that was stable. A policy puts it in place of the mark. */
#define RESTORED_LABEL "coalmine.dev/restored"
/* On a Deployment that was paused when its Canary went. A policy resumes it at the next push. */
#define HELD_LABEL "coalmine.dev/held"
/* Its value if the version has changed an image. Then a new stamp is no push. Otherwise "true". */
#define HELD_IMAGE "image"
/* On a ReplicaSet whose version must not roll out when the Canary goes: "rejected" or "gated". */
#define KEPT_OFF_LABEL "coalmine.dev/kept-off"
/* The admission policies let writes of this field manager pass. */
#define IN_PLACE_MANAGER "coalmine-in-place"

/*
 * Return the stable version's pod template hash from the Deployment's annotation
 * coalmine.dev/stable, or NULL if that is absent or "off".
 */
const char *marked_hash(const cJSON *deployment);
bool deployment_is_paused(const cJSON *deployment);
/*
 * Check whether a deleted Canary has left this Deployment paused, and return NULL if not. Otherwise
 * return its label coalmine.dev/held: "image" if the paused version changes an image, or "true".
 */
const char *deployment_left_paused(const cJSON *deployment);
/*
 * Copy a workload's pod spec without what charts and reloaders change just to restart pods:
 * annotations, labels, and Reloader's environment variables. The caller frees the copy.
 */
cJSON *pod_spec_without_stamps(const cJSON *workload);

/* Is this Canary's annotation coalmine.dev/in-place set to "true"? */
bool canary_asks_in_place(const cJSON *canary);
/*
 * Switch the spec to in-place mode. This implies replica-based steps, immediate rollback and
 * revertOnDeletion, and turns off the tracking of ConfigMaps, Secrets and the autoscaler.
 */
void spec_make_in_place(struct spec *s);

/*
 * Does the name of a ConfigMap or Secret end in a hash of its content? Deploy tools delete such an
 * object at the next deploy, while the old pods still need it.
 */
bool config_name_is_generated(const char *name);
/* Does this annotation of a config keep a deploy tool from deleting it? */
bool config_annotation_keeps(const char *key, const char *value);
#define KEEP_CONFIG_HINT                                                                           \
    "annotate it with " HELM_POLICY ": " HELM_KEEPS ", " ARGO_OPTIONS ": " ARGO_KEEPS              \
    " or " FLUX_PRUNE ": " FLUX_KEEPS

#endif
