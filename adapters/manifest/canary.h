/*
 * adapters/manifest/canary.h — a Canary as a typed value.
 *
 * The node tree of its document keeps the position of every field; reading it adds what is wrong to
 * `diags` and goes on, so that one reading reports everything. Source: flagger.app/v1beta1;
 * defaults and clamps of docs/design/semantics.md §2.
 */
#ifndef COALMINE_MANIFEST_CANARY_H
#define COALMINE_MANIFEST_CANARY_H

#include "adapters/manifest/canary_fields.h"
#include "adapters/manifest/document.h"
#include "engine/spec.h"

struct template_query;

/* What the operator's process would contribute. */
struct canary_options {
    const char *mesh_provider;    /* -mesh-provider; NULL = canary_guess_provider() */
    const char *cluster_name;     /* -cluster-name; NULL = none */
    bool no_config_tracking;      /* -enable-config-tracking=false */
    struct deviations deviations; /* the profile */
    struct pod_total pods;        /* of the target, if its manifest is at hand */
    const struct template_query *templates; /* its MetricTemplates, as far as they are at hand */
    bool lenient; /* API objects: unknown fields are no error, bad durations default */
};

/* All that a Canary says, its old names and defaults included. */
struct canary {
    struct spec spec;           /* what the engine decides with */
    struct object_spec objects; /* what stands for it in the cluster */
    const struct template_query *templates; /* those that it was read with */
};

/*
 * Read a Canary: the one way to do it, and once is enough, as whoever needs one takes what was
 * read. Everything lives in `arena`, the node tree included. `doc` may be NULL for want of memory.
 * Returns 0, or -EINVAL when an error was added (ret_canary is then filled as far as possible),
 * -ENOMEM.
 */
int canary_read(struct arena *arena, struct diags *diags, const struct document *doc,
                const struct canary_options *options, struct canary *ret_canary);

/* What a watch wants to know of each Canary that it brings, and most of them rest: they are not
 * read for that. The texts are borrowed. */
struct canary_glance {
    const char *target_kind, *target_name;
    const char *service; /* the name of its Service */
    bool reverts; /* revertOnDeletion */
};
struct canary_glance canary_glance(const cJSON *object);

#endif
