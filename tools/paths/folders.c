/* NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): for realpath */
#define _XOPEN_SOURCE 700
#include "tools/paths/folders.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "tools/paths/input.h"

enum { DEPTH_MAX = 64 };

struct visit {
    const char *path;
    struct input_id id;
    struct visit *next;
};

struct walking {
    const struct folder_walk *how;
    struct arena *arena;
    struct visit *seen;
    struct visit *links, **links_end; /* to folders; they are followed last */
    bool follows_links;
};

const char *path_join(struct arena *arena, const char *folder, const char *name)
{
    const char *start = strcmp(folder, ".") == 0 ? "" : folder;
    const char *slash = *start && !ends_with(start, "/") ? "/" : "";
    const char *path = arena_printf(arena, "%s%s%s", start, slash, name);

    return path ? path : "";
}

const char *path_shorten(struct arena *arena, const char *path)
{
    char *text = arena_strdup(arena, path);

    for (char *up = text; up && (up = strstr(up, "/..")) != NULL;) {
        const bool is_whole = up[3] == '/' || up[3] == '\0';
        char *name = up;
        struct stat st;
        bool cancels;

        while (name > text && name[-1] != '/')
            name--;
        *up = '\0';
        cancels = is_whole && *name && *name != '.' && lstat(text, &st) == 0 && S_ISDIR(st.st_mode);
        *up = '/';
        up += strlen("/..");
        if (cancels) {
            up += strspn(up, "/");
            name -= !*up && name > text + 1; /* no slash at the end */
            memmove(name, up, strlen(up) + 1);
            if (!*text)
                return ".";
            up = text;
        }
    }
    return text ? text : "";
}

static int by_name(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

/*
 * Filter out ".", ".git" and names that begin with "..". Names such as ..data are Kubernetes' own
 * copies of a mounted ConfigMap.
 */
static int is_of_user(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && !starts_with(entry->d_name, "..") &&
           strcmp(entry->d_name, ".git") != 0;
}

static bool was_seen(const struct walking *w, struct input_id id)
{
    for (const struct visit *v = w->seen; w->follows_links && v; v = v->next)
        if (input_id_equal(v->id, id))
            return true;
    return false;
}

/*
 * Pass one folder entry to the callbacks. Returns its path if it is a folder to enter now, or NULL.
 * A link to a folder may be queued for later.
 */
static const char *meet(struct walking *w, const char *folder, const char *name)
{
    struct folder_entry entry = {folder, name, path_join(w->arena, folder, name), false};
    struct visit *link;
    struct stat st;

    if (stat(entry.path, &st) != 0 || !(S_ISDIR(st.st_mode) || S_ISREG(st.st_mode)))
        return NULL;
    entry.is_folder = S_ISDIR(st.st_mode);
    if (*name == '.' && entry.is_folder && w->how->on_hidden)
        w->how->on_hidden(w->how->ctx, &entry);
    if (*name == '.' || !w->how->on_entry(w->how->ctx, &entry) || !entry.is_folder)
        return NULL;
    if (w->follows_links || lstat(entry.path, &st) != 0 || !S_ISLNK(st.st_mode))
        return entry.path;
    link = arena_alloc(w->arena, sizeof *link);
    if (link) {
        link->path = entry.path;
        *w->links_end = link;
        w->links_end = &link->next;
    }
    return NULL;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX limits it */
static void enter(struct walking *w, const char *folder, unsigned depth)
{
    struct visit *visit = arena_alloc(w->arena, sizeof *visit);
    const struct input_id id = input_id_of(folder);
    struct dirent **names = NULL;
    int count;

    if (!visit || depth > DEPTH_MAX || was_seen(w, id))
        return;
    *visit = (struct visit){folder, id, w->seen};
    w->seen = visit;
    count = scandir(folder, &names, is_of_user, by_name);
    if (count < 0)
        w->how->on_error(w->how->ctx, folder, errno);
    for (int i = 0; i < count; i++) {
        const char *below = meet(w, folder, names[i]->d_name);

        if (below)
            enter(w, below, depth + 1);
        free(names[i]);
    }
    free((void *)names);
    if (w->how->by_every_name)
        w->seen = visit->next;
}

void folders_walk(const struct folder_walk *how, const char *folder)
{
    struct walking w = {.how = how, .arena = arena_new(0), .follows_links = how->by_every_name};

    w.links_end = &w.links;
    if (w.arena)
        enter(&w, folder, 0);
    w.follows_links = true;
    for (const struct visit *link = w.links; link; link = link->next)
        enter(&w, link->path, 0);
    if (!w.arena || arena_failed(w.arena))
        how->on_error(how->ctx, folder, ENOMEM);
    arena_free(w.arena);
}

bool folders_make(struct arena *arena, const char *folder)
{
    for (const char *end = folder; *end;) {
        const char *part;

        end += 1 + strcspn(end + 1, "/");
        part = arena_printf(arena, "%.*s", (int)(end - folder), folder);
        if (!part || (mkdir(part, 0777) != 0 && errno != EEXIST))
            return false;
    }
    return true;
}

const char *path_folder(struct arena *arena, const char *file)
{
    const char *slash = strrchr(file, '/');

    return slash ? or_default(arena_strndup(arena, file, (size_t)(slash - file) + 1), "") : "./";
}

/* Resolve `path` to an absolute path that ends with a slash. Returns NULL with errno on failure. */
static const char *resolve(struct arena *arena, const char *path)
{
    char *real = realpath(path, NULL);
    const char *made;

    if (!real)
        return NULL;
    made = arena_printf(arena, "%s%s", real, real[1] ? "/" : "");
    free(real);
    return made;
}

const char *path_from(struct arena *arena, const char *folder, const char *path)
{
    const char *from = resolve(arena, folder), *to = from ? resolve(arena, path) : NULL;
    size_t shared = 0;

    if (!to)
        return NULL;
    for (size_t i = 0; from[i] && from[i] == to[i]; i++)
        shared = from[i] == '/' ? i + 1 : shared;
    to += shared;
    for (const char *at = from + shared; to && *at; at++)
        to = *at == '/' ? arena_printf(arena, "../%s", to) : to;
    if (!to)
        return NULL;
    return *to ? arena_strndup(arena, to, strlen(to) - 1) : ".";
}
