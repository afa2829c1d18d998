/* coalmine convert — Canaries for another mesh, ingress or gateway. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/argo/convert.h"
#include "adapters/base/resource.h"
#include "tools/check/check.h"
#include "tools/cli/verbs.h"
#include "tools/convert/convert.h"
#include "tools/files/manifests.h"
#include "tools/paths/kustomizations.h"

struct file {
    struct object like; /* its name and place, as its objects have them */
    const char *text;
    size_t len;
    struct documents docs;
};

static bool is_canary(const struct node *root)
{
    const char *version = node_str(node_get(root, "apiVersion"));

    return node_is(node_get(root, "kind"), "Canary") && version != NULL &&
           resource_in_group(version, FLAGGER_GROUP);
}

/* Returns an exit code. */
static int read_file(struct objects *all, struct file *f)
{
    struct diags diags;
    int code = file_read(all->arena, f->like.file, 0, &f->text, &f->len);

    if (code != 0) {
        fprintf(stderr, "coalmine convert: %s: %s\n", f->like.file, file_problem(code));
        return EXIT_INPUT;
    }
    diags_init(&diags, all->arena);
    code = node_parse_all(all->arena, &diags, f->like.file, f->text, f->len, NULL, &f->docs);
    for (size_t k = 0; k < diags.count; k++)
        diag_print(stderr, &diags.items[k], f->text, f->len, color_wanted(stderr));
    diags_release(&diags);
    for (size_t k = 0; code == 0 && k < f->docs.count; k++)
        code = objects_add_document(all, &f->docs.items[k], f->like) ? 0 : -ENOMEM;
    return code == 0 ? EXIT_YES : EXIT_INPUT;
}

static int read_files(const struct args *args, struct objects *all, struct file *files)
{
    struct kustomizations *kustomizations = kustomizations_new();
    int rc = kustomizations ? EXIT_YES : EXIT_WORLD;

    for (size_t i = 0; rc == EXIT_YES && i < args->value_count; i++)
        kustomizations_learn(kustomizations, args->values[i]);
    for (uint32_t i = 0; rc == EXIT_YES && i < args->value_count; i++) {
        struct file_home home;

        kustomizations_home(kustomizations, args->values[i], &home);
        files[i].like = (struct object){.file = args->values[i],
                                        .place = arena_strdup(all->arena, home.place),
                                        .file_number = i};
        rc = read_file(all, &files[i]);
    }
    kustomizations_free(kustomizations);
    return rc;
}

struct position {
    uint32_t line;
    size_t offset; /* where it begins */
};

/* Go forward to a line of the file, and return where it begins. */
static size_t advance(const struct file *f, struct position *p, uint32_t line)
{
    for (; p->line < line && p->offset < f->len; p->line++) {
        const char *end = memchr(f->text + p->offset, '\n', f->len - p->offset);

        p->offset = end ? (size_t)(end - f->text) + 1 : f->len;
    }
    return p->offset;
}

/* The whole file, with its Canaries rewritten. Returns how many there are, or -Exxx. */
static int convert_file(struct conversion *c, const struct file *f, struct strbuf *out)
{
    const struct document *all = f->docs.items;
    struct position p = {.line = 1};
    int canaries = 0;
    size_t at = 0;

    for (size_t i = 0; i < f->docs.count; i++) {
        const size_t from = advance(f, &p, all[i].line);
        const size_t to = i + 1 < f->docs.count ? advance(f, &p, all[i + 1].line) : f->len;
        int code;

        if (!is_canary(all[i].root))
            continue;
        strbuf_addf(out, "%.*s", (int)(from - at), f->text + at);
        code = convert_canary(c, f->like, all[i].line, f->text + from, to - from, out);
        if (code != 0)
            return code;
        at = to;
        canaries++;
    }
    strbuf_addf(out, "%.*s", (int)(f->len - at), f->text + at);
    return canaries;
}

static int convert_all(struct conversion *c, const struct args *args, const struct file *files)
{
    struct strbuf text = STRBUF_INIT;
    int canaries = 0;

    for (size_t i = 0; i < args->value_count; i++) {
        struct strbuf one = STRBUF_INIT;
        int found = convert_file(c, &files[i], &one);

        if (found > 0)
            strbuf_addf(&text, "%s%s", canaries > 0 ? "---\n" : "", strbuf_str(&one));
        strbuf_release(&one);
        if (found < 0) {
            fprintf(stderr,
                    "coalmine convert: %s: a Canary has no spec.service, or cannot be read\n",
                    files[i].like.file);
            strbuf_release(&text);
            return found == -ENOMEM ? EXIT_WORLD : EXIT_INPUT;
        }
        canaries += found;
    }
    if (canaries == 0) {
        fputs("coalmine convert: no Canary in the files\n", stderr);
        return EXIT_INPUT;
    }
    (void)fwrite(strbuf_str(&text), 1, text.len, stdout);
    strbuf_release(&text);
    return c->losses > 0 ? EXIT_NO : EXIT_YES;
}

/* With --provider, files that have a Canary are converted for that provider, as ever. */
static bool is_about_rollouts(const struct conversion *c)
{
    for (size_t i = 0; c->provider && i < c->all->count; i++)
        if (c->all->items[i].summary && is_canary(c->all->items[i].root)) /* not in a List */
            return false;
    return argo_has_rollout(c->all);
}

static int convert_rollouts(const struct conversion *c)
{
    struct argo_conversion a = {.provider = c->provider, .gateway = c->gateway};
    int code = argo_convert(c->all, &a);

    if (code == 0)
        fputs(strbuf_str(&a.out), stdout);
    fputs(code == -ENOMEM ? "coalmine convert: out of memory\n" : strbuf_str(&a.talk), stderr);
    strbuf_release(&a.out);
    strbuf_release(&a.talk);
    return code == -ENOMEM ? EXIT_WORLD : code ? EXIT_INPUT : a.losses ? EXIT_NO : EXIT_YES;
}

static int run(const struct args *args)
{
    struct file *files = calloc(args->value_count, sizeof *files);
    struct strbuf talk = STRBUF_INIT;
    struct arena *arena = arena_new(0);
    struct objects all = {.arena = arena};
    struct conversion c = {.provider = args_get(args, "provider", NULL),
                           .gateway = args_get(args, "gateway", NULL),
                           .all = &all,
                           .talk = &talk};
    int rc = EXIT_YES;

    if (files == NULL || arena == NULL)
        abort();
    if (!provider_option_read(args, "provider"))
        rc = EXIT_USAGE;
    if (rc == EXIT_YES)
        rc = read_files(args, &all, files);
    if (rc == EXIT_YES && is_about_rollouts(&c)) {
        rc = c.provider && strcmp(c.provider, "knative") == 0
                 ? usage_error(args, "a Rollout becomes a Deployment, which Knative cannot release")
                 : convert_rollouts(&c);
    } else if (rc == EXIT_YES && c.provider == NULL) {
        rc = usage_error(args, "--provider=P is missing: the new provider");
    } else if (rc == EXIT_YES) {
        c.before = manifests_provider(args, arena);
        if (!objects_index(&all))
            abort();
        c.schemas = check_new(NULL);
        rc = convert_all(&c, args, files);
        check_free(c.schemas);
    }
    fputs(strbuf_str(&talk), stderr);
    strbuf_release(&talk);
    free(files);
    arena_free(arena);
    return rc;
}

const struct verb verb_convert = {
    .name = "convert",
    .usage = "[--provider NAME] [OPTION]... FILE|-...",
    .options =
        (const struct option_spec[]){
            {.name = "provider", .value = "NAME"},
            {.name = "gateway", .value = "[NAMESPACE/]NAME"},
            {.name = NULL},
        },
    .values_min = 1,
    .values_max = SIZE_MAX,
    .run = run,
};
