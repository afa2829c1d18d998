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
/* Tell a check what it needs to know of all files, then of the one it reads next. */
void inputs_tell(const struct inputs *in, struct check *c);
struct file_home inputs_tell_file(struct inputs *in, struct check *c, const char *path);
/* Call it after the check has read the file. The command before such a pipe has probably failed. */
void inputs_refuse_empty_pipe(struct inputs *in, struct check *c, const char *path);

/* A whole file into `arena`; false when it cannot be read, which stderr says. */
bool inputs_read(const struct args *args, struct arena *arena, const char *path,
                 const char **ret_text, size_t *ret_len);
/*
 * The documents of a file, or of those files of a folder or a glob that mention a Canary. Findings
 * go to stderr; false when they cannot be used.
 */
bool inputs_parse(const struct args *args, struct arena *arena, const char *path,
                  struct documents *ret);
/* Apply .coalmine.yaml, or what --config names. False when it cannot be read. */
bool inputs_configure(struct check *c, const struct args *args, struct check_config *ret_config);
/* Give the findings that have none their source line. After check_finish. */
void inputs_quote(struct check *c);
/* Say on stderr that the files have a Deployment, and how `init` writes a Canary for it. */
void inputs_point_to_init(const char *const *words, size_t count);

#endif
