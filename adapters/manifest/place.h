/*
 * adapters/manifest/place.h — where a file belongs, and how far two such places are apart.
 *
 * A place is a folder as text; "" is the top one.
 */
#ifndef COALMINE_MANIFEST_PLACE_H
#define COALMINE_MANIFEST_PLACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PLACE_NONE SIZE_MAX

/*
 * The folder and namespace that a manifest file belongs to, and what is applied together with it.
 */
struct file_home {
    const char *place;
    const char *ns; /* of all its objects, whatever they say; "" = said later; NULL = their own */
    bool applied;   /* together with all others of its place, for certain */
    bool open;      /* with objects that are in no file */
    bool gets_labels; /* from a kustomization, perhaps in its selectors too */
};

/* Return the length of the folder part of a file's path. */
size_t place_of_file(const char *path);
/*
 * Return the length of the parent of the folder in the first `len` bytes of `place`. Returns
 * PLACE_NONE for the top folder.
 */
size_t place_above(const char *place, size_t len);
/* How many folders `place` lies above `from`; 0 = it is the same, PLACE_NONE = not above. */
size_t place_distance(const char *from, const char *place);
/* Return the length in bytes of the path of the deepest folder that contains both `a` and `b`. */
size_t place_shared(const char *a, const char *b);
/* Do the names of the two folders suggest different environments, as dev/ and prod/ do? */
bool place_is_other_environment(const char *a, const char *b);

#endif
