/*
 * adapters/base/json_node.h — the nodes and texts of JSON trees.
 *
 * Nodes are malloc's, as cJSON's own, so either may free the other's. Member names that Kubernetes
 * uses everywhere are constants, not copies (cJSON_StringIsConst). A text stands behind its node in
 * the same block, so nobody frees it apart (cJSON_IsReference).
 */
#ifndef COALMINE_BASE_JSON_NODE_H
#define COALMINE_BASE_JSON_NODE_H

#include "adapters/base/json.h"

/* All NULL when memory is out. */
cJSON *json_node_new(int type);
cJSON *json_node_text(const char *s, size_t len); /* a string; the text is copied */
/* A string or raw number; the caller writes up to `len` bytes and a NUL to its valuestring. */
cJSON *json_node_with_room(int type, size_t len);
/* Give a string another text. False when it is longer than the old one and memory is out. */
bool json_node_set_text(cJSON *v, const char *text);
/* Set the name of a member that has none yet. False when memory is out. */
bool json_node_name(cJSON *v, const char *name, size_t len);
/* The same for one that may have a name. */
bool json_node_rename(cJSON *v, const char *name, size_t len);
/* Append to an array or object whose last child is known; NULL = it has none yet. */
void json_node_append(cJSON *parent, cJSON *last, cJSON *child);
/* Put `child` where `old` is, which is freed. */
void json_node_replace(cJSON *parent, cJSON *old, cJSON *child);

#endif
