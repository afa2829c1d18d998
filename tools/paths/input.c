#include "tools/paths/input.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/yaml/node.h"

struct kept_pipe {
    const char *path, *bytes;
    size_t len;
    int code;
    struct kept_pipe *next;
};

static struct {
    pthread_mutex_t lock; /* scenarios are read by several threads */
    struct arena *arena;
    struct kept_pipe *first;
} pipes = {.lock = PTHREAD_MUTEX_INITIALIZER};

static const struct kept_pipe *read_pipe(const char *path)
{
    struct kept_pipe *p;

    for (p = pipes.first; p; p = p->next)
        if (strcmp(p->path, path) == 0)
            return p;
    if (!pipes.arena)
        pipes.arena = arena_new(0);
    p = pipes.arena ? arena_alloc(pipes.arena, sizeof *p) : NULL;
    if (!p)
        return NULL;
    p->path = arena_strdup(pipes.arena, path);
    if (!p->path)
        return NULL;
    p->code = file_read(pipes.arena, path, 0, &p->bytes, &p->len);
    p->next = pipes.first;
    pipes.first = p;
    return p;
}

int input_read(struct arena *arena, const char *path, const char **ret_bytes, size_t *ret_len)
{
    const struct kept_pipe *p;
    struct stat st;

    if (strcmp(path, "-") != 0 && (stat(path, &st) != 0 || !S_ISFIFO(st.st_mode)))
        return file_read(arena, path, 0, ret_bytes, ret_len);
    (void)pthread_mutex_lock(&pipes.lock);
    p = read_pipe(path);
    (void)pthread_mutex_unlock(&pipes.lock);
    if (!p)
        return -ENOMEM;
    if (p->code == 0) {
        *ret_bytes = p->bytes;
        *ret_len = p->len;
    }
    return p->code;
}

bool input_contains(const char *path, const char *text)
{
    struct arena *arena = arena_new(0);
    const char *bytes = "";
    size_t len;
    const bool found = arena && input_read(arena, path, &bytes, &len) == 0 && strstr(bytes, text);

    arena_free(arena);
    return found;
}

bool input_is_piped(const char *path)
{
    struct stat st;

    if (strcmp(path, "-") == 0)
        return fstat(STDIN_FILENO, &st) == 0 && !S_ISCHR(st.st_mode);
    return stat(path, &st) == 0 && S_ISFIFO(st.st_mode);
}

struct input_id input_id_of(const char *path)
{
    struct stat st;

    if (strcmp(path, "-") == 0 || stat(path, &st) != 0)
        return (struct input_id){0, 0};
    return (struct input_id){(uint64_t)st.st_dev, (uint64_t)st.st_ino};
}
