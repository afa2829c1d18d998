/* tools/files/unused_data.h — the note of a command that takes only the Canary of a scenario. */
#ifndef COALMINE_FILES_UNUSED_DATA_H
#define COALMINE_FILES_UNUSED_DATA_H

#include "adapters/yaml/node.h"
#include "tools/args/args.h"

/*
 * Say on stderr what the command ignores in the scenario `root` of the file `path`, if that could
 * change its answer. A process prints one such line at most.
 */
void unused_data_note(const struct args *args, const char *path, const struct node *root);

#endif
