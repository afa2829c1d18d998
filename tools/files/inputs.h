/*
 * tools/files/inputs.h — how a verb reads the files that it has found, and hands them to a check.
 */
#ifndef COALMINE_FILES_INPUTS_H
#define COALMINE_FILES_INPUTS_H

#include "tools/args/args.h"
#include "tools/check/check.h"
#include "tools/paths/find.h"
#include "tools/paths/input.h"

/* Has the user named this file, rather than its folder? */
bool input_is_named(const struct args *args, const char *path);
/*
 * inputs_tell() tells `c` which Helm templates and Kustomize patches the file search has left out.
 * inputs_tell_file() tells `c` about the next file, `path`: whether the user named it, and its
 * kustomization or folder, which is also returned.
 */
void inputs_tell(const struct inputs *in, struct check *c);
struct file_home inputs_tell_file(struct inputs *in, struct check *c, const char *path);
/*
 * Report an error if `path` is an empty pipe, because the command before it has probably failed.
 * Call this after the check has read the file.
 */
void inputs_refuse_empty_pipe(struct inputs *in, struct check *c, const char *path);

/* Read a whole file into `arena`. On failure, print the reason on stderr and return false. */
bool inputs_read(const struct args *args, struct arena *arena, const char *path,
                 const char **ret_text, size_t *ret_len);
/*
 * Parse a file, or those files of a folder or a glob that mention a Canary. Errors go to stderr.
 * Returns false if the documents cannot be used.
 */
bool inputs_parse(const struct args *args, struct arena *arena, const char *path,
                  struct documents *ret);
/* Apply .coalmine.yaml, or what --config names. False when it cannot be read. */
bool inputs_configure(struct check *c, const struct args *args, struct check_config *ret_config);
/* Add the source line to each finding that lacks it. Call this after check_finish(). */
void inputs_quote(struct check *c);
/* Say on stderr that the files have a Deployment, and how `init` writes a Canary for it. */
void inputs_point_to_init(const char *const *words, size_t count);
/* Print the result of check_fragment_hint() on stderr, unless it is NULL. */
void inputs_point_to_fragment(const char *hint);

#endif
