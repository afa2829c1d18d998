/*
 * adapters/manifest/targets.h — the kinds of workload that a Canary can have as its target, one row
 * each in targets.c. Code asks the row what a kind has, and does not compare kinds.
 */
#ifndef COALMINE_MANIFEST_TARGETS_H
#define COALMINE_MANIFEST_TARGETS_H

#include "adapters/base/resource.h"
#include "engine/spec.h"

enum { TARGET_KIND_COUNT = TARGET_KNATIVE + 1 };

struct target_traits {
    const struct resource *resource;
    const char *noun;  /* in Flagger's messages: "deployment" */
    bool has_pods;     /* of its own; a Service only selects somebody else's */
    bool has_template; /* spec.template and spec.selector: the primary is a copy with own pods */
    bool has_replicas; /* spec.replicas; without it, a node selector takes the pods away */
    bool has_progress; /* the condition Progressing tells whether a rollout has ended */
    bool has_update_strategy; /* spec.updateStrategy, which must be RollingUpdate */
    bool has_revisions;       /* it keeps its old versions itself, and the primary is one of them */
    bool is_service; /* it is reached by its own name, and gets no Services that select pods */
    /* With has_template: */
    const char *const *copied; /* members of the spec that the primary takes over; ends with NULL */
    /* Members of the status that count pods. */
    const char *updated, *desired, *current, *available;
    bool runs_per_node; /* one pod on each node, whose name has no hash of the template */
    bool has_typos; /* Flagger words some messages about it oddly, and its profile copies that */
};

const struct target_traits *target_traits(enum target_kind kind);
/* Set the spec's target kind, and the traits that the engine and the simulator need. */
void target_describe(enum target_kind kind, struct spec *spec);

/* Identify the kind of a targetRef. An unknown kind counts as a Deployment, as in Flagger. */
enum target_kind canary_target_kind(const char *kind, const char *api_version);
/* What spec.targetRef.kind may say, in alphabetical order and with a NULL at the end. */
void target_kind_names(const char *ret_names[TARGET_KIND_COUNT + 1]);

#endif
