/*
 * tools/convert/convert.h — a Canary rewritten for another provider: the steps of its releases stay,
 * and whatever the new provider cannot do is named.
 */
#ifndef COALMINE_CONVERT_CONVERT_H
#define COALMINE_CONVERT_CONVERT_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/name_index.h"
#include "adapters/yaml/node.h"

/* The objects beside the Canary: its Ingress says which hosts and paths it serves. */
struct convert_files {
    const struct document *items;
    size_t count;
    struct name_index by_name; /* kind and name */
};
/* Call it before a Canary is converted, and release `by_name` later. False when memory is out. */
bool convert_files_index(struct convert_files *files);

struct conversion {
    const char *provider; /* of the result */
    struct check *schemas; /* keeps the compiled schemas from one Canary to the next; or NULL */
    const char *before;   /* the provider of Canaries that name none, or NULL */
    const char *gateway;  /* "NAME" or "NAMESPACE/NAME"; NULL = the first Gateway of the files */
    const struct convert_files *files;
    struct strbuf *talk; /* lines about what is lost, or has to be added by hand */
    size_t losses;       /* how many of these lines there are */
};

/*
 * Rewrite one document of a file, a Canary, to `out`. `text` is the document alone, which begins at
 * line `line` of `file`. 0, -EINVAL when it cannot be read, or -ENOMEM.
 */
int convert_canary(struct conversion *c, const char *file, uint32_t line, const char *text,
                   size_t len, struct strbuf *out);

#endif
