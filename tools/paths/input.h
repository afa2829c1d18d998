/* tools/paths/input.h — the bytes of a file that several readers may ask for. */
#ifndef COALMINE_PATHS_INPUT_H
#define COALMINE_PATHS_INPUT_H

#include <stdbool.h>
#include <stdint.h>

#include "adapters/base/arena.h"

/*
 * Read a whole file, or standard input for "-", into `arena`. Returns 0 or -errno. Standard input
 * and pipes can be read only once, so their bytes are kept until the process ends, and every later
 * call gets the same. They need no arena.
 */
int input_read(struct arena *arena, const char *path, const char **ret_bytes, size_t *ret_len);

/* Check whether the file contains `text`. Returns false if the file cannot be read. */
bool input_contains(const char *path, const char *text);

/* Is `path` a pipe, or standard input that is neither /dev/null nor a terminal? */
bool input_is_piped(const char *path);

/* Which file a path leads to, however it is spelt. All zeros for "-", or if stat() fails. */
struct input_id {
    uint64_t device, inode;
};
struct input_id input_id_of(const char *path);
static inline bool input_id_equal(struct input_id a, struct input_id b)
{
    return a.device == b.device && a.inode == b.inode;
}

#endif
