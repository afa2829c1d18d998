#include "tools/diff/diff_exclude.h"

#include <string.h>
#include <unistd.h>

#include "adapters/base/chars.h"
#include "adapters/base/glob.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/diff/diff_losses.h"
#include "tools/diff/diff_namesakes.h"
#include "tools/files/scenario_inputs.h"
#include "tools/paths/folders.h"

#define SETTINGS ".coalmine.yaml"

static constexpr int FILES_SHOWN = 10;

const char *const *exclude_read(struct arena *arena, const char *folder)
{
    const char *path = path_join(arena, folder, SETTINGS), *text, **globs;
    struct check_config config = {};
    struct check *c = nullptr;
    size_t len, count = 0;

    if (input_read(arena, path, &text, &len) == 0) {
        c = or_abort(check_new(&(struct check_options){}));
        check_configure(c, path, text, len, &config);
    }
    while (config.exclude && config.exclude[count])
        count++;
    globs = (const char **)or_abort(arena_alloc(arena, (count + 1) * sizeof *globs));
    for (size_t i = 0; i < count; i++)
        globs[i] = or_abort(arena_strdup(arena, config.exclude[i]));
    globs[count] = nullptr;
    check_free(c);
    return globs;
}

/* Spell a side's path without "./" and a last slash. */
static const char *plain_path(const struct diff_inputs *in, enum diff_side side)
{
    const char *path = in->args->values[side];
    size_t len;

    path += starts_with(path, "./") && path[2] ? 2 : 0;
    for (len = strlen(path); len > 1 && path[len - 1] == '/';)
        len--;
    return or_abort(arena_strndup(in->arena, path, len));
}

/*
 * Return the old side's counterpart of the current folder, as `base` is in `diff base/deploy
 * deploy`. Returns nullptr unless that folder has settings or is a checkout, because a copy of only
 * the manifests does not show what was excluded.
 */
static const char *find_old_top(const struct diff_inputs *in)
{
    const char *top = plain_path(in, DIFF_BEFORE);
    const char *after = plain_path(in, DIFF_AFTER);

    if (strcmp(after, ".") != 0) {
        const char *end = or_abort(arena_printf(in->arena, "/%s", after));

        if (!ends_with(top, end))
            return nullptr;
        top = or_abort(arena_strndup(in->arena, top, strlen(top) - strlen(end)));
    }
    return access(path_join(in->arena, top, SETTINGS), F_OK) == 0 ||
                   access(path_join(in->arena, top, ".git"), F_OK) == 0
               ? top
               : nullptr;
}

static bool has_valid_canary(const struct diff_inputs *in, const char *side, const char *path)
{
    struct arena *arena = or_abort(arena_new(0));
    struct strbuf errors = STRBUF_INIT;
    const char *text;
    size_t len;
    const bool is_valid = input_kind_below(side, path) == INPUT_CANARIES &&
                          input_read(arena, path, &text, &len) == 0 &&
                          !manifests_refuse(in->args, nullptr, path, text, len, false, &errors);

    strbuf_release(&errors);
    arena_free(arena);
    return is_valid;
}

/* Add the newly excluded files of one side as keys to `found`, with their paths on the new side. */
static void search_side(const struct diff_inputs *in, enum diff_side side, const char *const *old,
                        cJSON *found)
{
    const char *word = plain_path(in, side), *after = plain_path(in, DIFF_AFTER);
    const struct path_alias alias = {word, after};
    struct inputs files = {.exclude = old, .alias = &alias, .may_be_empty = true};
    const struct inputs now = {
        .exclude = in->exclude, .alias = &alias, .words = &word, .word_count = 1};

    inputs_find(&files, &word, 1);
    for (size_t i = 0; i < files.count; i++) {
        const char *path = files.items[i], *inner = diff_path_below(word, path);
        const char *name = strcmp(path, word) == 0 ? after : path_join(in->arena, after, inner);

        if (inputs_excludes(&now, path) && !starts_with(name, "tests/") &&
            !strstr(name, "/tests/") && has_valid_canary(in, word, path))
            build_child(found, name);
    }
    inputs_release(&files);
}

static bool is_same_list(const char *const *a, const char *const *b)
{
    while (*a && *b && strcmp(*a, *b) == 0)
        a++, b++;
    return !*a && !*b;
}

cJSON *exclude_find_new(const struct diff_inputs *in)
{
    const char *top = *in->exclude ? find_old_top(in) : nullptr;
    const char *const *old = top ? exclude_read(in->arena, top) : in->exclude;
    cJSON *found = build_object(nullptr), *files = build_list(nullptr);

    if (!is_same_list(old, in->exclude)) {
        search_side(in, DIFF_BEFORE, old, found);
        search_side(in, DIFF_AFTER, old, found);
    }
    for (const cJSON *f = found->child; f; f = f->next)
        build_append(files, build_str(f->string));
    json_free(found);
    return files;
}

void exclude_write_new(struct strbuf *out, const cJSON *files, bool markdown)
{
    const int count = cJSON_GetArraySize(files);
    struct strbuf text = STRBUF_INIT;
    int shown = 0;

    if (count == 0)
        return;
    strbuf_adds(&text, "a new exclude in " SETTINGS " hides a Canary from every check, in ");
    for (const cJSON *f = files->child; f && shown < FILES_SHOWN; f = f->next)
        strbuf_addf(&text, "%s%s", shown++ > 0 ? ", " : "", f->valuestring);
    if (count > shown)
        strbuf_addf(&text, " and %d more", count - shown);
    loss_write(out, &(struct loss){.sentence = strbuf_str(&text), .is_shown = true}, markdown);
    strbuf_release(&text);
}
