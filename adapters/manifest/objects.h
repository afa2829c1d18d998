/*
 * adapters/manifest/objects.h — the user's objects, and which of them a reference means.
 *
 * A repository holds clusters side by side, such as dev/ and prod/, and each has its own object of
 * a name. So a reference means the nearest object of its kind, name and namespace:
 *
 *   1. in the same folder, or else in the first folder above that has one;
 *   2. in the folder that shares most of the path;
 *   3. in a folder that is named after another environment.
 *
 * Within a folder, an object that names the namespace comes before one that leaves it out. After
 * that, the same file comes before other files. Of equally near objects, the first is taken.
 */
#ifndef COALMINE_MANIFEST_OBJECTS_H
#define COALMINE_MANIFEST_OBJECTS_H

#include "adapters/manifest/place.h"
#include "adapters/yaml/node.h"

/* One of the user's Kubernetes objects, and where it came from. All texts are borrowed. */
struct object {
    const char *kind, *name;
    const char *ns;                 /* NULL = whoever applies it chooses, so it fits every one */
    const char *file;               /* or NAMESPACE/PLURAL/NAME for an object of a cluster */
    const char *place;              /* the folder that the file belongs to (place.h) */
    const char *template_file;      /* that Helm made it of, or NULL */
    const struct node *root, *spec; /* NULL if the reader keeps no trees */
    void *summary;                  /* what the reader keeps in place of the tree, or beside it */
    uint32_t file_number;           /* for readers that number their files */
    bool has_namesake;              /* in a namespace that fits; set by objects_index */
};

/*
 * Return `like` with the kind, name, namespace and spec of the tree `root`. An absent kind or name
 * is "". A namespace in `like` takes precedence.
 */
struct object object_of(const struct node *root, struct object like);
/* Is the object in this API group? `group` may end in "/VERSION"; the core group is "". */
bool object_in_group(const struct object *o, const char *group);
/* Can the two namespaces be the same? An unknown namespace (NULL or "") matches any. */
bool namespaces_fit(const char *a, const char *b);

/* A set of Kubernetes objects, which is freed with its arena. {.arena = ...} is an empty set. */
struct objects {
    struct arena *arena;
    struct object *items; /* in the order in which they came; they move when the set grows */
    size_t count, room;
    struct object **by_name, **by_kind; /* NULL until objects_index, and after an addition */
    bool from_cluster;                  /* then lines mean nothing to the user */
};

/* Make room for a total of `room` objects. Returns false if the arena is full. */
bool objects_reserve(struct objects *all, size_t room);
/* Add an object to the set. Returns false if the arena is full. */
bool objects_add(struct objects *all, struct object o);
/*
 * Add the document's object to `all`, or each item if it is a List. `like` supplies the fields that
 * the document does not, and its namespace takes precedence. An object's `summary` points to `doc`,
 * or is NULL for an item of a List. Returns false if the arena is full.
 */
bool objects_add_document(struct objects *all, struct document *doc, struct object like);
/*
 * Index the set by kind and name, after the last addition. Without an index, objects_find() reads
 * the whole set. Returns false if the arena is full.
 */
bool objects_index(struct objects *all);

struct object_query {
    const char *kind, *name;
    const char *ns;            /* NULL or "" = any */
    const char *group;         /* as for object_in_group; NULL = any */
    const struct object *from; /* who refers to it; NULL = all objects are equally near */
};

struct object_match {
    const struct object *object; /* NULL = there is none */
    bool is_elsewhere;           /* it is neither in the folder of `from` nor above it */
    bool is_tied;                /* an object of another file or namespace is just as near */
};
struct object_match objects_find(const struct objects *all, struct object_query q);

/*
 * Would a reference in `from` resolve to another object with the kind and name of `o`, because that
 * one is nearer, such as in the same folder or file? Call objects_index() first.
 */
bool objects_hide(const struct objects *all, const struct object *from, const struct object *o);

/*
 * Is there an object of this kind and name in or below the folder that the first `len` bytes of
 * `place` name? Needs the index.
 */
bool objects_any_within(const struct objects *all, const char *kind, const char *name,
                        const char *place, size_t len);

struct object_walk {
    const struct objects *all;
    struct object_query query;
    struct object_range {
        struct object **at, **end;
    } rest;
};
/*
 * Start iterating over the objects that match the query. An object is skipped if another of its
 * name is nearer to the file of q.from. A NULL name matches any name, and then the objects come in
 * the order of the files. Call objects_index() first.
 */
struct object_walk objects_walk(const struct objects *all, struct object_query q);
/* Return the next object of the walk, or NULL after the last one. */
const struct object *objects_next(struct object_walk *w);

#endif
