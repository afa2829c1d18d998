/* coalmine convert — Canaries for another mesh, ingress or gateway. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "tools/argo/convert.h"
#include "tools/check/check.h"
#include "tools/cli/verbs.h"
#include "tools/convert/convert.h"
#include "tools/files/inputs.h"
#include "tools/files/manifests.h"
#include "tools/scenario/read/objects.h"

static struct object like_file(const struct written_file *f, uint32_t number)
{
    return (struct object){.file = f->path, .place = f->home.place, .file_number = number};
}

/*
 * Check whether a document is an input of the conversion. A folder also holds kustomizations and
 * the files of other programs, which are not printed.
 */
static bool is_wanted(const struct args *args, const struct document *doc)
{
    if (input_is_named(args, doc->file))
        return !is_helm_preamble(doc->root);
    return *document_kind(doc) &&
           !resource_in_group(document_api_version(doc), "kustomize.config.k8s.io");
}

static bool add_objects(const struct args *args, struct objects *all, const struct written_file *f)
{
    for (uint32_t number = 0; f; f = f->next, number++)
        for (size_t i = 0; i < f->docs.count; i++)
            if (is_wanted(args, &f->docs.items[i]) &&
                !objects_add_document(all, &f->docs.items[i], like_file(f, number)))
                return false;
    for (size_t i = 0; i < all->count; i++)
        all->items[i].ns = or_default(all->items[i].ns, args_get(args, "namespace", NULL));
    return true;
}

static int convert_all(struct conversion *c, const struct args *args, const struct written_file *f)
{
    struct strbuf text = STRBUF_INIT;
    int canaries = 0;

    for (uint32_t number = 0; f; f = f->next, number++) {
        struct strbuf one = STRBUF_INIT;
        int found = convert_file(c, like_file(f, number), &f->docs, &one);

        if (found > 0 && text.len > 0 && text.data[text.len - 1] != '\n')
            strbuf_addc(&text, '\n');
        if (found > 0)
            strbuf_addf(&text, "%s%s", canaries > 0 ? "---\n" : "", strbuf_str(&one));
        strbuf_release(&one);
        if (found < 0) {
            fprintf(stderr,
                    "coalmine convert: %s: a Canary has no spec.service, or cannot be read\n",
                    f->path);
            strbuf_release(&text);
            return found == -ENOMEM ? EXIT_WORLD : EXIT_INPUT;
        }
        canaries += found;
    }
    if (canaries == 0) {
        struct object_walk deployments =
            objects_walk(c->all, (struct object_query){.kind = "Deployment"});

        fputs("coalmine convert: no Canary in the files\n", stderr);
        if (objects_next(&deployments))
            inputs_point_to_init(args->values, args->value_count);
        return EXIT_INPUT;
    }
    (void)fwrite(strbuf_str(&text), 1, text.len, stdout);
    strbuf_release(&text);
    return c->losses > 0 ? EXIT_NO : EXIT_YES;
}

/*
 * Check whether to convert Argo Rollouts. If --provider is given and the files have a Canary, the
 * Canaries are converted for that provider instead.
 */
static bool is_about_rollouts(const struct conversion *c)
{
    for (size_t i = 0; c->provider && i < c->all->count; i++)
        if (convert_is_canary(c->all->items[i].root))
            return false;
    return argo_has_rollout(c->all);
}

static int print_rollouts(struct conversion *c)
{
    struct strbuf out = STRBUF_INIT;
    int code = convert_rollouts(c, &out);

    fputs(strbuf_str(&out), stdout);
    if (code == -ENOMEM)
        fputs("coalmine convert: out of memory\n", stderr);
    strbuf_release(&out);
    return code == -ENOMEM ? EXIT_WORLD : code ? EXIT_INPUT : c->losses ? EXIT_NO : EXIT_YES;
}

static int run(const struct args *args)
{
    struct written_file *files = NULL;
    struct manifests read;
    struct strbuf talk = STRBUF_INIT;
    struct objects all = {0};
    struct conversion c = {.provider = args_get(args, "provider", NULL),
                           .gateway = args_get(args, "gateway", NULL),
                           .ns = args_get(args, "namespace", NULL),
                           .all = &all,
                           .talk = &talk};
    int rc;

    if (!provider_option_read(args, "provider"))
        return EXIT_USAGE;
    manifests_read(&read, args, args->values, args->value_count,
                   &(struct manifests_want){.lenient = true, .written = &files});
    all.arena = read.arena;
    rc = read.code == 0 && !add_objects(args, &all, files) ? EXIT_WORLD : read.code;
    if (rc == EXIT_YES && !objects_index(&all))
        abort();
    c.views = rc == EXIT_YES ? arena_alloc(all.arena, (all.count + 1) * sizeof *c.views) : NULL;
    c.schemas = c.provider ? check_new(NULL) : NULL;
    if (rc == EXIT_YES && is_about_rollouts(&c)) {
        rc = c.provider && strcmp(c.provider, "knative") == 0
                 ? usage_error(args, "a Rollout becomes a Deployment, which Knative cannot release")
                 : print_rollouts(&c);
    } else if (rc == EXIT_YES && c.provider == NULL) {
        rc = usage_error(args, "--provider=P is missing: the new provider");
    } else if (rc == EXIT_YES) {
        c.before = read.provider;
        rc = convert_all(&c, args, files);
    }
    check_free(c.schemas);
    fputs(strbuf_str(&talk), stderr);
    strbuf_release(&talk);
    manifests_release(&read);
    return rc;
}

const struct verb verb_convert = {
    .name = "convert",
    .usage = "[--provider NAME] [OPTION]... FILE|FOLDER|GLOB|-...",
    .options =
        (const struct option_spec[]){
            {.name = "provider", .value = "NAME"},
            {.name = "gateway", .value = "[NAMESPACE/]NAME"},
            {.name = "namespace", .letter = 'n', .value = "NAME"},
            {.name = NULL},
        },
    .values_min = 1,
    .values_max = SIZE_MAX,
    .run = run,
};
