/*
 * tools/paths/find.h — from the words of a command line, or the paths in a scenario, to the files
 * that are meant.
 */
#ifndef COALMINE_PATHS_FIND_H
#define COALMINE_PATHS_FIND_H

#include "adapters/base/strbuf.h"
#include "tools/args/args.h"
#include "tools/paths/left_out.h"

/*
 * A search for input files. It lists them in the order of the arguments, and by name within a
 * folder.
 */
struct inputs {
    const struct args *args;    /* whose verb speaks, and whose --exclude counts; or NULL */
    struct strbuf *talk;        /* without `args`, it gets what would go to stderr; or NULL */
    const char *const *exclude; /* globs of the configuration, ends with NULL; or NULL */
    const struct path_alias *alias; /* for those globs; or NULL */
    bool may_be_empty;          /* a folder without manifests is no mistake */
    /* Is told each patch that is left out, or stands in a kustomization; or NULL. */
    void (*on_patch)(void *ctx, const char *text);
    void *ctx;
    const char *const *words; /* borrowed during inputs_find() */
    size_t word_count;
    size_t *word_ends; /* the end of each word in `items`, until the patches are removed */
    char **items;
    size_t count, cap;
    size_t charts, patches;    /* left out */
    struct left_outs left_out; /* what those and hidden folders hold */
    struct kustomizations *kustomizations;
    struct overlays *overlays; /* NULL = there is no kustomization */
    bool failed; /* something could not be read: exit 3 */
};

/*
 * Add the files that `words` name to `in`: files, folders, quoted globs, or "-" for standard input.
 * Kustomize patches and Helm templates are left out, because they are not complete objects. The
 * caller must report in->left_out, as findings or with inputs_tell_left_out().
 */
void inputs_find(struct inputs *in, const char *const *words, size_t count);
void inputs_tell_left_out(const struct inputs *in);
bool inputs_excludes(const struct inputs *in, const char *path);
void inputs_release(struct inputs *in);
/* Report why a file cannot be read, and set in->failed. */
void inputs_cannot(struct inputs *in, const char *path, const char *why);

#endif
