/*
 * adapters/manifest/document.h — which object of flagger.app a document is.
 */
#ifndef COALMINE_MANIFEST_DOCUMENT_H
#define COALMINE_MANIFEST_DOCUMENT_H

#include "adapters/yaml/node.h"

/* Return the document's kind, or "" if it is absent or not a string. */
const char *document_kind(const struct document *doc);
/* Return the document's apiVersion, or "" if it is absent or not a string. */
const char *document_api_version(const struct document *doc);
/* Is it a flagger.app/v1beta1 object of this kind? */
bool document_is(const struct document *doc, const char *kind);
const char *document_name(const struct document *doc);
/* metadata.namespace, "default" when absent. */
const char *document_namespace(const struct document *doc);
/* Does the user mean this object by NAME, NAMESPACE/NAME or NAME.NAMESPACE? */
bool document_is_named(const struct document *doc, const char *typed);

/*
 * Convert an API object to a document, whose diagnostics have a path but no line. `object` is
 * needed only during the call. Returns NULL if the arena is full.
 */
const struct document *document_of_json(struct arena *arena, const char *file, const cJSON *object);
/*
 * Convert an API object to a document, with its tree in `arena` and its strings in `texts`. This
 * suits a caller that reads the document once and keeps only its strings, as canary_read does.
 */
const struct document *document_to_read(struct arena *arena, struct arena *texts,
                                        const cJSON *object);

#endif
