/*
 * tools/ui/checked_files.h — the files of the command line as `coalmine check` reads them. They are
 * read once, so that the editor's text can be checked among them at each edit.
 */
#ifndef COALMINE_UI_CHECKED_FILES_H
#define COALMINE_UI_CHECKED_FILES_H

#include "tools/args/args.h"
#include "tools/check/check.h"

struct checked_files;

/*
 * Read the files that `words` name, and .coalmine.yaml. Returns NULL if a file is unreadable, if
 * they are too large to check at each edit, or if memory is out. Prints nothing.
 */
struct checked_files *checked_files_read(const struct args *args, const char *const *words,
                                         size_t count);
/* Free the files. `all` may be NULL. */
void checked_files_free(struct checked_files *all);
/*
 * Add the configuration and all files to the check `c`, with `text` in place of the file `name`.
 * Any thread may call this. Returns 0 or -ENOMEM.
 */
int checked_files_add(const struct checked_files *all, struct check *c, const char *name,
                      const char *text, size_t len);

#endif
