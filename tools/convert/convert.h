/*
 * tools/convert/convert.h — a Canary rewritten for another provider: the steps of its releases
 * stay, and whatever the new provider cannot do is named.
 */
#ifndef COALMINE_CONVERT_CONVERT_H
#define COALMINE_CONVERT_CONVERT_H

#include "adapters/base/strbuf.h"
#include "adapters/manifest/objects.h"

struct conversion {
    const char *provider;  /* of the result */
    struct check *schemas; /* keeps the compiled schemas from one Canary to the next; or NULL */
    const char *before;    /* the provider of Canaries that name none, or NULL */
    const char *gateway;   /* "NAME" or "NAMESPACE/NAME"; NULL = the first Gateway of the files */
    const char *ns;        /* of Canaries that name none, or NULL */
    const struct objects *all; /* with their index; an Ingress says what its Canary serves */
    struct strbuf *talk;       /* lines about what is lost, or has to be added by hand */
    size_t losses;             /* how many of these lines there are */
};

/*
 * Convert one Canary to c->provider, and append it to `out`. `text` is its document alone, which
 * begins at `line` of like.file. Returns 0, -EINVAL if it cannot be read, or -ENOMEM.
 */
int convert_canary(struct conversion *c, struct object like, uint32_t line, const char *text,
                   size_t len, struct strbuf *out);
/*
 * Append a whole file to `out` with its Canaries rewritten, also those in Lists. Returns the number
 * of Canaries, or -Exxx.
 */
int convert_file(struct conversion *c, struct object like, const struct documents *docs,
                 struct strbuf *out);
bool convert_is_canary(const struct node *root);

#endif
