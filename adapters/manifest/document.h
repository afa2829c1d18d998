/*
 * adapters/manifest/document.h — which object of flagger.app a document is.
 */
#ifndef COALMINE_MANIFEST_DOCUMENT_H
#define COALMINE_MANIFEST_DOCUMENT_H

#include "adapters/yaml/node.h"

/* apiVersion and kind of a document; "" where they are absent or no strings. */
const char *document_kind(const struct document *doc);
const char *document_api_version(const struct document *doc);
/* Is it a flagger.app/v1beta1 object of this kind? */
bool document_is(const struct document *doc, const char *kind);
const char *document_name(const struct document *doc);
/* metadata.namespace, "default" when absent. */
const char *document_namespace(const struct document *doc);
/* Does the user mean this object by NAME, NAMESPACE/NAME or NAME.NAMESPACE? */
bool document_is_named(const struct document *doc, const char *typed);

/* An API object, which is borrowed for the call, as a document: findings in it have a path and no
 * line. NULL when the arena is full. */
const struct document *document_of_json(struct arena *arena, const char *file, const cJSON *object);
/* The same for somebody who reads it once, as canary_read does, and keeps no more than its texts:
 * these are in an arena of their own. */
const struct document *document_to_read(struct arena *arena, struct arena *texts,
                                        const cJSON *object);

#endif
