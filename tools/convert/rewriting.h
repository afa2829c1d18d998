/* tools/convert/rewriting.h — what the parts of a conversion between providers share. */
#ifndef COALMINE_CONVERT_REWRITING_H
#define COALMINE_CONVERT_REWRITING_H

#include "tools/convert/convert.h"
#include "adapters/manifest/canary.h"
#include "adapters/router/features.h"
#include "adapters/yaml/yaml_edit.h"

/* The state of one Canary's conversion to another provider. */
struct rewriting {
    struct conversion *c;
    struct arena *arena;
    struct object self; /* the Canary, where it stands among the files */
    uint32_t line_base; /* lines before the document */
    const struct node *root, *spec, *service, *analysis;
    const char *from; /* the provider that it has */
    const struct provider_features *old, *new;
    const struct object *ingress; /* that the old provider routes by, or NULL */
    struct reported {
        const char *path;
        struct reported *next;
    } *reported; /* the fields for which a finding of `check` was reported */
    struct yaml_edits edits;
    struct canary before, after; /* `after` is read once all edits are made */
};

/* The kinds of what is reported. */
#define LOST "lost"       /* the new provider cannot do it */
#define MISSING "missing" /* somebody has to add it */
#define CHANGED "changed" /* it works, but differently */
#define NOTE "note"       /* it does not count as a loss */

void convert_say(struct conversion *c, const char *kind, const char *file, uint32_t line,
                 uint32_t col, const char *path, const char *what, const char *hint);
/*
 * Report an effect of the conversion at the node `n` of the Canary, or at its spec if `n` is NULL.
 * `kind` is one of the above.
 */
void convert_say_at(const struct rewriting *r, const char *kind, const struct node *n,
                    const char *path, const char *what, const char *hint);
/* The text of a scalar; "" for everything else. */
const char *convert_text(const struct node *n);
/*
 * Begin a walk over the objects of a kind that the Canary may refer to. `ns` "" is any namespace.
 */
struct object_walk convert_objects(const struct rewriting *r, const char *kind, const char *ns,
                                   const char *name);
/* The object that a reference of the Canary means, or NULL. */
const struct object *convert_find(const struct rewriting *r, const char *kind, const char *ns,
                                  const char *name);
/* Return the Canary's namespace, or else the conversion's default namespace, or else "". */
const char *convert_namespace(const struct rewriting *r);

/*
 * ways.c: give the Canary the hosts and paths of its Ingress, as far as one route can hold them. If
 * `ingress` is NULL, take them from the objects of the old gateway.
 */
void ways_take_from(struct rewriting *r, const struct object *ingress);
/* Does this Canary split the calls to its Service inside a mesh? */
bool ways_has_mesh(const struct canary *canary, const struct provider_features *f);
/* ways_compare.c: report each host and path that leads somewhere else after the conversion. */
void ways_compare(const struct rewriting *r);

/* ingress_settings.c: report the fields and annotations of an Ingress that are not carried over. */
void ingress_report_settings(const struct rewriting *r, const struct object *ingress);
/* rewrite.c: let spec.service.rewrite make the same paths, or report that it cannot. */
void rewrite_translate(struct rewriting *r);
/* matches.c: let spec.analysis.match select the same requests, or report that it cannot. */
void matches_translate(struct rewriting *r);
/* fields.c: report each field of the Canary that only one of the two providers reads. */
void fields_compare(const struct rewriting *r);

/* queries.c: report each metric whose query changes, or still reads the old provider's series. */
void queries_compare(const struct rewriting *r);

#endif
