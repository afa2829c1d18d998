/* tools/files/file_secret.h — what a Secret among the files of a command line holds. */
#ifndef COALMINE_FILES_FILE_SECRET_H
#define COALMINE_FILES_FILE_SECRET_H

#include "tools/files/manifests.h"

/* Read all values of a Secret, decoded. Returns false if the Secret is not in the files. */
bool file_secret_read(struct arena *arena, const struct manifests *files, const char *ns,
                      const char *name, const struct pair **ret_values, size_t *ret_count);

#endif
