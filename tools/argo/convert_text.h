/* tools/argo/convert_text.h — a changed object, written as much like its document as possible.
 */
#ifndef COALMINE_ARGO_CONVERT_TEXT_H
#define COALMINE_ARGO_CONVERT_TEXT_H

#include "adapters/base/strbuf.h"
#include "adapters/yaml/node.h"

/* How far a file has been read, so that its next document is found from there. {0} = nowhere. */
struct argo_bookmark {
    const char *source, *line, *document; /* the file, and where a line and its document begin */
    uint32_t number;                      /* of that line */
};

/* The text of a document, with the comments above it and without any `---`. */
const char *argo_document_text(struct arena *arena, const struct document *doc,
                               struct argo_bookmark *mark);
/*
 * Append `wanted` as YAML. If possible, do so by editing the original YAML `text`, which keeps the
 * comments and the order of keys. `text` may be NULL.
 */
void argo_write_like(const char *text, const cJSON *wanted, struct strbuf *out);

#endif
