/*
 * tools/paths/left_out.h — an object of flagger.app or of Argo Rollouts that cannot be read until
 * Helm or Kustomize has run, or that is in a hidden folder; or an unreadable file that a Canary may
 * need. The search for files lists these, and a check turns them into findings for every verb.
 */
#ifndef COALMINE_PATHS_LEFT_OUT_H
#define COALMINE_PATHS_LEFT_OUT_H

#include "adapters/yaml/node.h"
#include "tools/paths/input.h"

enum left_out_reason {
    LEFT_IN_CHART,
    LEFT_PATCH, /* or another change by a kustomization */
    LEFT_FLUX_PATCH,
    LEFT_ARGO_CD_PATCH,
    LEFT_UNLISTED,
    LEFT_IN_BASE,
    LEFT_ENCRYPTED,
    LEFT_HIDDEN,
    LEFT_UNREADABLE /* a file of any objects, which is not valid YAML */
};

struct left_out {
    enum left_out_reason reason;
    const char *kind; /* such as Canary or Rollout; a constant */
    const char *file;
    uint32_t line;
    const char *folder; /* the chart or overlay to render, or the hidden folder */
    const char *name;   /* of Flux's Kustomization or Argo CD's Application */
    const char *why;    /* NULL = the reason's usual words */
    const char *text;   /* of an unreadable file */
    struct input_id object_file; /* of an object that is unlisted or in a base */
    struct left_out *next;
};

/* The objects that a search for input files has skipped. {.arena = ...} is an empty list. */
struct left_outs {
    struct arena *arena;
    struct left_out *first, *last;
    size_t count;
};
/* Append an item, with copies of its file, folder and texts. The arena remembers a failure. */
void left_outs_add(struct left_outs *list, struct left_out item);

/*
 * Append a file with the reading errors `said`, if its text may have Kubernetes objects. The text
 * is copied. `line_base` lines of the file precede it.
 */
void left_outs_add_unreadable(struct left_outs *list, const char *file, const char *text,
                              size_t len, const struct diags *said, uint32_t line_base);
/* Check whether an unreadable file has `name` as a value, and so may define or use that object. */
bool left_out_has_name(const struct left_out *item, const char *name);

/*
 * Check whether the item is an object of Argo Rollouts. Those matter only to a run that was asked
 * to read them.
 */
bool left_out_is_argos(const struct left_out *item);
bool left_out_is_argo_kind(const char *kind);
/* Return the kind of an object of Flagger or Argo Rollouts as a constant, or NULL. */
const char *left_out_kind_of(const struct node *root);

/*
 * Return a message that says which object was skipped, and gives a shell command that feeds it to
 * the Coalmine command `verb`, such as "check".
 */
const char *left_out_text(struct arena *arena, const struct left_out *item, const char *verb);

/*
 * Find a kind of Flagger or Argo Rollouts in a text that need not be valid YAML. Prefers Canary.
 * Returns the kind and sets `*ret_line`, or returns NULL.
 */
const char *left_out_kind_in(const char *text, uint32_t *ret_line);
/*
 * Return the kind of Flagger or Argo Rollouts that a patch is for, or NULL. `target` and `text` may
 * be NULL.
 */
const char *left_out_kind_patched(const struct node *target, const char *text);

#endif
