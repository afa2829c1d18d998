#include "tools/ui/checked_files.h"

#include <stdlib.h>
#include <string.h>

#include "tools/files/inputs.h"
#include "tools/paths/kustomizations.h"

#define BYTES_MAX (4u << 20)
#define CONFIG_FILE ".coalmine.yaml"

struct checked_file {
    const char *text;
    size_t len;
    struct file_home home;
    bool by_chance; /* it was met in a folder */
};

struct patch {
    const char *text;
    struct patch *next;
};

struct checked_files {
    struct arena *arena;
    struct check *configured; /* holds the globs that `in` excludes */
    const char *config;       /* NULL = there is none */
    size_t config_len;
    struct inputs in;
    struct checked_file *files; /* one for each of in.items */
    struct patch *patches, **patches_end;
};

static void keep_patch(void *ctx, const char *text)
{
    struct checked_files *all = ctx;
    struct patch *p = arena_alloc(all->arena, sizeof *p);

    if (!p)
        return;
    *p = (struct patch){arena_strdup(all->arena, text), NULL};
    *all->patches_end = p;
    all->patches_end = &p->next;
}

static bool read_config(struct checked_files *all)
{
    struct check_config config = {0};

    if (input_read(all->arena, CONFIG_FILE, &all->config, &all->config_len) != 0) {
        all->config = NULL;
        return true;
    }
    all->configured = check_new(&(struct check_options){0});
    if (all->configured)
        check_configure(all->configured, CONFIG_FILE, all->config, all->config_len, &config);
    all->in.exclude = config.exclude;
    return all->configured != NULL;
}

static bool read_files(struct checked_files *all, const struct args *args)
{
    size_t bytes = 0;

    all->files = arena_alloc(all->arena, (all->in.count + 1) * sizeof *all->files);
    for (size_t i = 0; all->files && i < all->in.count && bytes <= BYTES_MAX; i++) {
        struct checked_file *f = &all->files[i];
        const char *path = all->in.items[i];

        *f = (struct checked_file){.home.place = "", .by_chance = !input_is_named(args, path)};
        if (input_read(all->arena, path, &f->text, &f->len) != 0)
            return false;
        if (all->in.kustomizations)
            kustomizations_home(all->in.kustomizations, path, &f->home);
        bytes += f->len;
    }
    return bytes <= BYTES_MAX && !arena_failed(all->arena);
}

struct checked_files *checked_files_read(const struct args *args, const char *const *words,
                                         size_t count)
{
    struct checked_files *all = calloc(1, sizeof *all);
    bool ok;

    if (!all)
        return NULL;
    all->arena = arena_new(0);
    all->patches_end = &all->patches;
    all->in = (struct inputs){.on_patch = keep_patch, .ctx = all};
    ok = all->arena && read_config(all);
    if (ok)
        inputs_find(&all->in, words, count);
    if (ok && read_files(all, args))
        return all;
    checked_files_free(all);
    return NULL;
}

void checked_files_free(struct checked_files *all)
{
    if (!all)
        return;
    inputs_release(&all->in);
    if (all->configured)
        check_free(all->configured);
    arena_free(all->arena);
    free(all);
}

int checked_files_add(const struct checked_files *all, struct check *c, const char *name,
                      const char *text, size_t len)
{
    struct check_config config = {0};
    int rc = 0;

    if (all->config)
        check_configure(c, CONFIG_FILE, all->config, all->config_len, &config);
    for (const struct patch *p = all->patches; p; p = p->next)
        check_patch(c, p->text);
    inputs_tell(&all->in, c);
    for (size_t i = 0; rc == 0 && i < all->in.count; i++) {
        const struct checked_file *f = &all->files[i];
        const bool is_edited = strcmp(all->in.items[i], name) == 0;

        check_by_chance(c, f->by_chance && !is_edited);
        if (all->in.kustomizations)
            check_at_home(c, &f->home);
        rc = check_add(c, all->in.items[i], is_edited ? text : f->text, is_edited ? len : f->len);
    }
    return rc;
}
