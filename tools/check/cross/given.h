/*
 * tools/check/cross/given.h — the user's files, as the operator's search for losses reads them.
 *
 * A reader shows the objects that belong to one Canary, and remembers which it has shown, so that a
 * loss finds its file and line. It knows no kind of object and no rule.
 */
#ifndef COALMINE_CHECK_CROSS_GIVEN_H
#define COALMINE_CHECK_CROSS_GIVEN_H

#include "adapters/router/takeover_files.h"
#include "tools/check/cross/cross.h"

/* Do not copy this struct, because its interfaces point to it. */
struct given_reader {
    struct pass *p;
    const struct canary_record *cd;
    const char *ns;     /* of the Canary, and of the objects that name none */
    struct array shown; /* of struct given */
    struct object_reader world;
    struct takeover_files files;
};

/* A Canary without a namespace gets that of its Service, its target, or an object that names it. */
void given_reader_init(struct given_reader *r, struct pass *p, const struct canary_record *cd);
void given_reader_release(struct given_reader *r);
/* This is the `list` of struct router_options. */
cJSON *given_reader_list(void *reader, const struct resource *kind, const char *ns);
/* Do the same, but return NULL in place of an empty list. */
cJSON *given_reader_list_any(void *reader, const struct resource *kind, const char *ns);
/* Convert an object that has a summary to JSON, or return NULL for NULL. The caller frees it. */
cJSON *given_show_summary(struct given_reader *r, const struct summary *o);
/* Find the object of a loss among those that were shown, or return NULL. */
const struct given *given_find_shown(const struct given_reader *r, const struct takeover_loss *loss);
/* Find a field such as ".spec.targetRefs[0].name", or return NULL. */
const struct node *given_field(const struct node *root, const char *field);

#endif
