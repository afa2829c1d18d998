/*
 * adapters/manifest/salvage.h — Canaries that cannot be run as they are written. The operator still
 * has to end their releases, and the page has to show them.
 */
#ifndef COALMINE_MANIFEST_SALVAGE_H
#define COALMINE_MANIFEST_SALVAGE_H

#include "adapters/manifest/canary.h"

#define INVALID_SPEC "invalid canary spec: "

/* Describe the first mistake that canary_read() found. The text starts with INVALID_SPEC. */
const char *canary_first_mistake(struct arena *arena, const struct diags *diags);
/*
 * Look for settings that contradict each other in a Canary that was read without a mistake. Returns
 * a message that starts with INVALID_SPEC, or NULL.
 */
const char *canary_contradiction(struct arena *arena, const struct canary *canary);

/*
 * Read `object` into `canary` without its invalid parts, after canary_read() has failed with
 * `diags`. `scratch` is needed only during the call. *ret_lacks_checks says whether the analysis
 * was dropped too. Returns 0, -EINVAL if the rest is still invalid, or -ENOMEM.
 */
int canary_salvage(struct arena *scratch, struct arena *arena, struct diags *diags,
                   const cJSON *object, const struct canary_options *options, struct canary *canary,
                   bool *ret_lacks_checks);

/* Measure a value as the size limits do: its texts and names, plus 32 bytes for each value. */
size_t manifest_size(const cJSON *v);
/* The same for YAML, with its aliases expanded. Stops counting above `enough`. */
size_t manifest_node_size(const struct node *n, size_t enough);
/*
 * Shrink an oversized Canary, in place, to what is needed to end its release. Smaller Canaries stay
 * unchanged. The limit exists because all namespaces share the operator's memory.
 */
void canary_cut_down(cJSON *object);
/* Do the Canary's spec, labels and owner references exceed the operator's size limit? */
bool canary_document_is_too_large(const struct node *root);
/* Return an INVALID_SPEC message if canary_cut_down() has shrunk this Canary; otherwise NULL. */
const char *canary_too_large(const cJSON *object);

#endif
