/* adapters/manifest/fragment.h — recognise a part of a Canary, as pasted from a manual. */
#ifndef COALMINE_MANIFEST_FRAGMENT_H
#define COALMINE_MANIFEST_FRAGMENT_H

#include "adapters/yaml/node.h"

#define FRAGMENT_FAULT "a document is only a part of a Canary"

/*
 * Return a hint that says where the document `root` belongs in a Canary, or NULL if it is no part
 * of one. The hint is a constant.
 */
const char *fragment_hint(const struct node *root);

#endif
