/* tools/paths/folders.h — a walk through a folder and all below it, in the order of the names. */
#ifndef COALMINE_PATHS_FOLDERS_H
#define COALMINE_PATHS_FOLDERS_H

#include <stdbool.h>

#include "adapters/base/arena.h"

struct folder_entry {
    const char *folder, *name, *path; /* borrowed for the call */
    bool is_folder;
};

struct folder_walk {
    void *ctx;
    /* For a folder, it returns whether to enter it. Names that begin with a dot are skipped. */
    bool (*on_entry)(void *ctx, const struct folder_entry *entry);
    void (*on_error)(void *ctx, const char *folder, int error);
    /*
     * A folder is read once, under its own name rather than that of a link. With this, it is read
     * under every name that makes no circle, because a glob may match only one of them.
     */
    bool by_every_name;
    /* Is told of each folder that is skipped for the dot in its name; or NULL. */
    void (*on_hidden)(void *ctx, const struct folder_entry *entry);
};
void folders_walk(const struct folder_walk *how, const char *folder);
/* Create a folder and its parents, like mkdir -p. Returns false with errno on failure. */
bool folders_make(struct arena *arena, const char *folder);

/* Join a folder and a name. Returns "" when the arena is full. */
const char *path_join(struct arena *arena, const char *folder, const char *name);
/*
 * Shorten a path such as "tests/../deploy" to "deploy", unless `tests` is a link. Returns "" when
 * the arena is full.
 */
const char *path_shorten(struct arena *arena, const char *path);
/* Return the folder of a file, with a slash at its end, or "" when the arena is full. */
const char *path_folder(struct arena *arena, const char *file);

/*
 * Return the relative path from `folder` to `path`, which must both exist. Returns NULL with errno
 * on failure.
 */
const char *path_from(struct arena *arena, const char *folder, const char *path);

#endif
