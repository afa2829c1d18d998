/*
 * adapters/workload/difference.h — how production differs from what a promotion would write now.
 *
 * A difference in the version starts a release. A difference in the settings starts none, and waits
 * for the next promotion.
 */
#ifndef COALMINE_WORKLOAD_DIFFERENCE_H
#define COALMINE_WORKLOAD_DIFFERENCE_H

#include "adapters/workload/workload.h"

struct version_difference {
    bool is_noted;     /* the primary says what it was made of; otherwise the status has to */
    bool is_untracked; /* it reads the originals, and they may have changed under it */
    bool revision;     /* it was made of another pod template */
    bool configs;      /* its pods were started for other values of the configs */
    bool copies;       /* its copies of them have other values, as they may after an undo */
};

/* `revision` and `configs` are the target's. With `configs` NULL, they are not compared. */
struct version_difference difference_in_version(const struct workload_request *q,
                                                revision_t revision, const cJSON *configs);
bool difference_is_none(struct version_difference d);

/*
 * A primary that was made without config tracking does not say which values its pods have read.
 * Note those that the status has for it, so that a revert to them is seen to be complete.
 */
int difference_note_originals(const struct workload_request *q, struct object_plan *ret_plan);

/*
 * Has somebody changed the primary's images since the promotion? Flagger's and older primaries do
 * not say. `ret_images` gets the present ones in any case, and may be NULL.
 */
bool difference_in_images(const struct workload_request *q, struct strbuf *ret_images);
/* {NAME: is it missing?} for the primary's Secrets that were rotated or lost since; the caller's.
 */
cJSON *difference_in_secrets(const struct workload_request *q);
/* Remove the image triggers that an older operator, Flagger or an undo has given the primary. */
int difference_drop_triggers(const struct workload_request *q, struct object_plan *ret_plan);

struct settings_difference {
    bool has_triggers;   /* difference_drop_triggers is due */
    bool of_scaler;      /* one of the edits is in the autoscaler's spec */
    const char *keda_pause; /* an annotation that pauses only the target's ScaledObject, or NULL */
    int64_t ignored;     /* the target's replicas, if coalmine.dev/replicas overrules them */
    int declared_change; /* coalmine.dev/replicas was raised (1) or lowered (-1), and waits; or 0 */
    bool lacks_note;     /* difference_note_originals is due */
    cJSON *edits;        /* texts such as "metrics of HorizontalPodAutoscaler web"; the caller's */
    cJSON *kept_labels;  /* sentences about labels that no promotion brings; the caller's */
    size_t lower_bounds; /* so many of them are lowered bounds of the autoscaler */
    int64_t least, most; /* the bounds of the primary, if one of them is a bound; else 0 */
    int64_t replicas;    /* the target's number, if that is one of them; else 0 */
};

/* During a release the target's replicas are the operator's, so they count only `at_rest`. */
struct settings_difference difference_in_settings(const struct workload_request *q, bool at_rest);

/* ---- private to adapters/workload ---- */

struct workload;

/* Note on `copy` which `settings` its spec has got. */
void settings_note(const cJSON *settings, cJSON *copy);
/* Add the `settings` of the object `source` that its `copy` has not got yet. */
void settings_compare(const cJSON *settings, const cJSON *copy, const char *source,
                      struct settings_difference *d);
/* For a Canary with coalmine.dev/replicas. `target` is NULL while its number is the operator's. */
void replicas_compare_declared(const struct workload *p, const cJSON *target, const cJSON *primary,
                               struct settings_difference *d);
bool scaler_lacks_labels(const cJSON *source, const cJSON *copy);
void difference_add(struct settings_difference *d, const char *field, const char *source);
/* Note on the `primary` what it gets from the `target` beside its version and replicas. */
void settings_note_primary(const struct workload *p, const cJSON *target, cJSON *primary);

#endif
