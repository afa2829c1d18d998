/*
 * adapters/manifest/sops.h — objects that SOPS has encrypted. Their values read ENC[…], and the
 * deploy tool decrypts them and removes the key `sops` before a cluster sees them.
 */
#ifndef COALMINE_MANIFEST_SOPS_H
#define COALMINE_MANIFEST_SOPS_H

#include "adapters/yaml/node.h"

#define SOPS_KEY "sops"
#define SOPS_VALUE "ENC[" /* begins an encrypted value */

static inline bool sops_has_encrypted(const struct node *root)
{
    return node_member_count(node_get(root, SOPS_KEY)) > 0;
}
/* Check whether this line of an object has an encrypted value, or the key `sops`. */
bool sops_hides_line(const struct node *root, uint32_t line);
/*
 * Check whether a Canary or MetricSeries cannot be used, because more of it is encrypted than
 * addresses, headers and the texts for other programs.
 */
bool sops_hides_object(const struct node *root);
/* Check whether an object's kind, name or namespace is encrypted, so that no reference finds it. */
bool sops_hides_name(const struct node *root);
/* Check whether an object's kind is encrypted, and its keys are those of a Canary. */
bool sops_hides_kind_of_canary(const struct node *root);

#endif
