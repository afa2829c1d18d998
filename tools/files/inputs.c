#include "tools/files/inputs.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/quote.h"
#include "adapters/manifest/fragment.h"
#include "tools/paths/kustomizations.h"

bool input_is_named(const struct args *args, const char *path)
{
    for (size_t i = 0; i < args->value_count; i++)
        if (strcmp(args->values[i], path) == 0)
            return true;
    return strcmp(path, "-") == 0;
}

void inputs_tell(const struct inputs *in, struct check *c)
{
    check_left_out(c, in->charts, in->patches);
    for (const struct left_out *item = in->left_out.first; item; item = item->next)
        if (!inputs_excludes(in, item->file))
            check_add_left_out(c, item);
}

void inputs_refuse_empty_pipe(struct inputs *in, struct check *c, const char *path)
{
    if (!check_was_empty(c) || !input_is_piped(path))
        return;
    check_empty_pipe(c);
    in->failed = true;
}

struct file_home inputs_tell_file(struct inputs *in, struct check *c, const char *path)
{
    struct file_home home = {.place = ""};

    check_by_chance(c, !input_is_named(in->args, path));
    if (in->kustomizations) {
        kustomizations_home(in->kustomizations, path, &home);
        check_at_home(c, &home);
    }
    return home;
}

/* ---- what all readers of them need ---- */

bool inputs_read(const struct args *args, struct arena *arena, const char *path,
                 const char **ret_text, size_t *ret_len)
{
    int code = arena ? input_read(arena, path, ret_text, ret_len) : -ENOMEM;

    if (code != 0)
        fprintf(stderr, "coalmine %s: %s: %s\n", args->verb->name, path, file_problem(code));
    return code == 0;
}

/* Add the documents of one file to `all`. Returns false if it cannot be read or parsed. */
static bool parse_file(const struct args *args, struct arena *arena, const char *path,
                       struct documents *all)
{
    struct documents docs = {NULL, 0};
    struct document *joined;
    struct diags diags;
    const char *text;
    size_t len;
    int code;

    if (!inputs_read(args, arena, path, &text, &len))
        return false;
    diags_init(&diags, arena);
    code = node_parse_all(arena, &diags, path, text, len, NULL, &docs);
    for (size_t i = 0; i < diags.count; i++)
        diag_print(stderr, &diags.items[i], text, len, false);
    diags_release(&diags);
    joined = code == 0 ? arena_alloc(arena, (all->count + docs.count + 1) * sizeof *joined) : NULL;
    if (!joined)
        return false;
    for (size_t i = 0; i < all->count + docs.count; i++)
        joined[i] = i < all->count ? all->items[i] : docs.items[i - all->count];
    *all = (struct documents){joined, all->count + docs.count};
    return true;
}

bool inputs_parse(const struct args *args, struct arena *arena, const char *path,
                  struct documents *ret)
{
    struct inputs in = {.args = args};
    bool ok;

    *ret = (struct documents){NULL, 0};
    inputs_find(&in, &path, 1);
    inputs_tell_left_out(&in);
    ok = !in.failed;
    for (size_t i = 0; ok && i < in.count; i++) {
        const char *file = arena_strdup(arena, in.items[i]);

        if (strcmp(in.items[i], path) == 0 || input_contains(in.items[i], "Canary"))
            ok = file && parse_file(args, arena, file, ret);
    }
    inputs_release(&in);
    return ok;
}

bool inputs_configure(struct check *c, const struct args *args, struct check_config *config)
{
    const char *path = args_get(args, "config", NULL);
    struct arena *arena;
    const char *text;
    size_t len;
    bool ok;

    if (path == NULL && (args_has(args, "no-config") || access(".coalmine.yaml", F_OK) != 0))
        return true;
    if (path == NULL)
        path = ".coalmine.yaml";
    arena = arena_new(0);
    ok = inputs_read(args, arena, path, &text, &len);
    if (ok)
        check_configure(c, path, text, len, config);
    arena_free(arena);
    return ok;
}

void inputs_quote(struct check *c)
{
    const struct findings *r = check_findings(c);
    const char *last = NULL;

    for (size_t i = 0; i < r->count; i++) {
        const struct finding *f = &r->items[i];
        FILE *stream;

        if (f->source || f->line == 0 || strcmp(f->file, "-") == 0 ||
            (last && strcmp(last, f->file) == 0))
            continue;
        last = f->file;
        stream = fopen(f->file, "rb");
        if (stream) {
            check_quote(c, f->file, stream);
            fclose(stream);
        }
    }
}

void inputs_point_to_init(const char *const *words, size_t count)
{
    struct strbuf command = STRBUF_INIT;

    for (size_t i = 0; i < count; i++) {
        strbuf_addc(&command, ' ');
        quote_shell(&command, words[i]);
    }
    fprintf(stderr,
            "hint: the files have a Deployment but no Canary; this prints one: coalmine init%s\n",
            count > 0 ? strbuf_str(&command) : " -");
    strbuf_release(&command);
}

void inputs_point_to_fragment(const char *hint)
{
    if (hint)
        fprintf(stderr, "hint: " FRAGMENT_FAULT ", and was skipped; %s\n", hint);
}
