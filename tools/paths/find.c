#include "tools/paths/find.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/glob.h"
#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/paths/kustomizations.h"

void inputs_release(struct inputs *in)
{
    for (size_t i = 0; i < in->count; i++)
        free(in->items[i]);
    free(in->items);
    kustomizations_free(in->kustomizations);
}

static bool excluded(const struct inputs *in, const char *path)
{
    const char *glob;

    for (size_t i = 0; in->args && (glob = args_nth(in->args, "exclude", i)) != NULL; i++)
        if (glob_matches(glob, path))
            return true;
    for (size_t i = 0; in->exclude && in->exclude[i]; i++)
        if (glob_matches(in->exclude[i], path))
            return true;
    return false;
}

static void add_input(struct inputs *in, const char *path)
{
    if (excluded(in, path))
        return;
    if (in->count == in->cap) {
        size_t cap = in->cap ? 2 * in->cap : 32;
        char **items = realloc(in->items, cap * sizeof *items);

        if (items == NULL) {
            in->failed = true;
            return;
        }
        in->items = items;
        in->cap = cap;
    }
    in->items[in->count] = strdup(path);
    if (in->items[in->count])
        in->count++;
}

static void tell(const struct inputs *in, const char *path, const char *what)
{
    if (in->args)
        fprintf(stderr, "coalmine %s: %s%s\n", in->args->verb->name, path, what);
    else if (in->talk)
        strbuf_addf(in->talk, "%s%s%s", in->talk->len > 0 ? "; " : "", path, what);
}

void inputs_cannot(struct inputs *in, const char *path, const char *why)
{
    struct strbuf what = STRBUF_INIT;

    strbuf_addf(&what, ": %s", why);
    tell(in, path, strbuf_str(&what));
    strbuf_release(&what);
    in->failed = true;
}

static bool has_ending(const char *name)
{
    static const char *const endings[] = {".yaml", ".yml", ".json"};
    size_t len = strlen(name);

    for (size_t i = 0; i < 3; i++) {
        size_t n = strlen(endings[i]);

        if (len > n && strcmp(name + len - n, endings[i]) == 0)
            return true;
    }
    return false;
}

static char *join(const char *dir, const char *name)
{
    struct strbuf b = STRBUF_INIT;

    if (strcmp(dir, ".") != 0) {
        strbuf_adds(&b, dir);
        if (b.len && b.data[b.len - 1] != '/')
            strbuf_addc(&b, '/');
    }
    strbuf_adds(&b, name);
    return strbuf_detach(&b);
}

/* The templates of a Helm chart are no YAML before Helm has run. */
static bool helm_templates(const char *dir, const char *name)
{
    char *chart = join(dir, "Chart.yaml");
    bool yes = strcmp(name, "templates") == 0 && chart && access(chart, F_OK) == 0;

    free(chart);
    return yes;
}

/* The same for a folder that is named itself, in whatever words. */
static bool is_helm_templates(const char *dir)
{
    char *above = join(dir, ".."), *same = above ? join(above, "templates") : NULL;
    struct stat a, b;
    bool yes = same && stat(dir, &a) == 0 && stat(same, &b) == 0 && a.st_dev == b.st_dev &&
               a.st_ino == b.st_ino && helm_templates(above, "templates");

    free(same);
    free(above);
    return yes;
}

/* The `canary:` of a chart's values is for its templates, and no scenario's. */
static bool helm_values(const char *dir, const char *name)
{
    char *chart = join(dir, "Chart.yaml");
    bool yes = strncmp(name, "values", 6) == 0 && chart && access(chart, F_OK) == 0;

    free(chart);
    return yes;
}

static char **list_directory(const char *dir, size_t *ret_count)
{
    DIR *d = opendir(dir);
    char **names = NULL;
    size_t count = 0, cap = 0;
    struct dirent *entry;

    if (d == NULL)
        return NULL;
    while ((entry = readdir(d)) != NULL) { /* lint: ok, sorted below */
        if (entry->d_name[0] == '.')
            continue;
        if (count == cap) {
            char **more = realloc(names, (cap = cap ? 2 * cap : 64) * sizeof *names);

            if (more == NULL)
                break;
            names = more;
        }
        names[count] = strdup(entry->d_name);
        count += names[count] != NULL;
    }
    closedir(d);
    if (names == NULL)
        names = malloc(sizeof *names);
    else
        qsort(names, count, sizeof *names, compare_texts);
    *ret_count = count;
    return names;
}

/* Is there a file for which the question holds, this one or below this folder? */
static bool any_file(const char *path, unsigned depth, bool (*question)(const char *path))
{
    struct stat st;
    size_t count = 0;
    bool yes = false;
    char **names;

    if (stat(path, &st) != 0 || !S_ISDIR(st.st_mode))
        return question(path);
    names = depth < 64 ? list_directory(path, &count) : NULL;
    for (size_t i = 0; names && i < count; i++) {
        char *below = join(path, names[i]);

        yes = yes || (below && any_file(below, depth + 1, question));
        free(below);
        free(names[i]);
    }
    free(names);
    return yes;
}

/* Does a file speak of an object of flagger.app? */
static bool speaks_of_us(const char *path)
{
    struct arena *arena = arena_new(0);
    const char *text;
    size_t len;
    bool yes = arena && file_read(arena, path, 0, &text, &len) == 0 && strstr(text, "flagger.app");

    arena_free(arena);
    return yes;
}

/* `named`: by the user himself, who wants to know why nothing comes of it. */
static void leave_templates_out(struct inputs *in, const char *path, bool named)
{
    in->charts++;
    if (named || any_file(path, 0, speaks_of_us))
        tell(in, path, " left out: run 'helm template' and pipe its output in");
}

/* All files below `dir` that look like manifests and match `glob` (NULL = all). */
static void walk(struct inputs *in, const char *dir, const char *glob, unsigned depth)
{
    size_t count;
    char **names = list_directory(dir, &count);

    if (names == NULL) {
        inputs_cannot(in, dir, strerror(errno));
        return;
    }
    for (size_t i = 0; i < count; i++) {
        char *path = join(dir, names[i]);
        struct stat st;

        if (path && stat(path, &st) == 0) {
            if (S_ISDIR(st.st_mode) && helm_templates(dir, names[i]) && glob == NULL)
                leave_templates_out(in, path, false);
            else if (S_ISDIR(st.st_mode) && depth < 64 && !excluded(in, path))
                walk(in, path, glob, depth + 1);
            else if (S_ISREG(st.st_mode) &&
                     (glob ? glob_matches(glob, path)
                           : has_ending(names[i]) && !helm_values(dir, names[i])))
                add_input(in, path);
        }
        free(path);
        free(names[i]);
    }
    free(names);
}

/* The directory part of a glob before its first wildcard. */
static char *glob_root(const char *glob)
{
    char *root = strdup(glob), *slash;

    if (root == NULL)
        return NULL;
    root[strcspn(glob, "*?")] = 0;
    slash = strrchr(root, '/');
    if (slash == NULL) {
        free(root);
        return strdup(".");
    }
    slash[slash == root] = 0; /* "/" stays */
    return root;
}

/* A template that a hook or a script names by itself. Without braces it is as Helm will leave it.
 */
static bool is_helm_template(const char *file)
{
    const char *slash = strrchr(file, '/'), *text;
    char *dir = slash ? strndup(file, (size_t)(slash - file) + 1) : strdup(".");
    struct arena *arena = dir && is_helm_templates(dir) ? arena_new(0) : NULL;
    size_t len;
    bool yes = arena && file_read(arena, file, 0, &text, &len) == 0 && strstr(text, "{{");

    arena_free(arena);
    free(dir);
    return yes;
}

static void find_word(struct inputs *in, const char *word)
{
    size_t before = in->count;
    struct stat st;

    if (strcmp(word, "-") == 0) {
        add_input(in, "-");
    } else if (stat(word, &st) == 0) {
        if (!S_ISDIR(st.st_mode)) {
            if (S_ISREG(st.st_mode) && is_helm_template(word))
                leave_templates_out(in, word, true);
            else
                add_input(in, word);
            return;
        }
        if (is_helm_templates(word)) {
            leave_templates_out(in, word, true);
            return;
        }
        walk(in, word, NULL, 0);
        if (in->count == before && !in->may_be_empty)
            inputs_cannot(in, word, "no .yaml, .yml or .json files in it");
    } else if (strpbrk(word, "*?")) {
        char *root = glob_root(word);

        if (root && access(root, R_OK) == 0)
            walk(in, root, word, 0);
        free(root);
        if (in->count == before)
            inputs_cannot(in, word, "no file matches");
    } else {
        inputs_cannot(in, word, strerror(errno));
    }
}

/* Show a patch to who wants to know what it brings. */
static void show_patch(const struct inputs *in, const char *path)
{
    struct arena *arena = in->on_patch ? arena_new(0) : NULL;
    const char *text;
    size_t len;

    if (arena && file_read(arena, path, 0, &text, &len) == 0)
        in->on_patch(in->ctx, text);
    arena_free(arena);
}

/* What a kustomization lists as patches is half an object: only what kustomize makes of it can be
 * checked. */
static void leave_patches_out(struct inputs *in)
{
    struct kustomizations *k = in->kustomizations;
    const char *told = NULL, *text;
    size_t left = 0;

    for (size_t i = 0; k && i < in->count; i++) {
        struct patch_file patch;

        if (!kustomizations_patch(k, in->items[i], &patch)) {
            in->items[left++] = in->items[i];
            continue;
        }
        if (patch.ours && (told == NULL || strcmp(told, patch.folder) != 0)) {
            struct strbuf what = STRBUF_INIT;

            strbuf_addf(&what,
                        " left out, a Kustomize patch: run 'kustomize build %s' and pipe its "
                        "output in",
                        patch.folder);
            tell(in, in->items[i], strbuf_str(&what));
            strbuf_release(&what);
            told = patch.folder;
        }
        in->patches++;
        show_patch(in, in->items[i]);
        free(in->items[i]);
    }
    in->count = k ? left : in->count;
    for (size_t i = 0; k && in->on_patch && (text = kustomizations_patch_text(k, i)) != NULL; i++)
        in->on_patch(in->ctx, text);
}

void inputs_find(struct inputs *in, const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        find_word(in, words[i]);
    in->kustomizations = kustomizations_new();
    for (size_t i = 0; in->kustomizations && i < in->count; i++)
        kustomizations_learn(in->kustomizations, in->items[i]);
    leave_patches_out(in);
}
