/*
 * adapters/yaml/repeats.h — keys that a map has twice. Helm and kubectl take the last one, and
 * public charts rely on that. So the parser does the same in a Kubernetes object that is not one of
 * ours.
 */
#ifndef COALMINE_YAML_REPEATS_H
#define COALMINE_YAML_REPEATS_H

#include "adapters/yaml/node.h"

/* Read a file as node_parse() does, and add the repeated keys that it accepts to `repeats`. */
int node_parse_with_repeats(struct arena *arena, struct diags *diags, struct diags *repeats,
                            const char *file, const char *source, size_t source_len,
                            node_on_document *on_document, void *ctx);

#endif
