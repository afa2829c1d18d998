/* coalmine render — what a Canary makes of a mesh, an ingress and its Services, without a
 * cluster. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "tools/args/profile.h"
#include "adapters/base/resource.h"
#include "tools/cli/verbs.h"
#include "tools/files/manifests.h"
#include "adapters/router/render.h"
#include "adapters/workload/render.h"
#include "adapters/yaml/yaml_out.h"

/* ---- reading ---- */

struct shelf {
    struct manifests files;
    struct objects all; /* the same, but one without a namespace fits every Canary */
};

/* Returns an exit code; what is wrong has been printed. */
static int read_objects(const struct args *args, struct shelf *s)
{
    const struct manifests_want want = {.provider = args_get(args, "provider", NULL),
                                        .name = args_get(args, "name", NULL)};

    manifests_read(&s->files, args, args->values, args->value_count, &want);
    if (s->files.code != EXIT_YES)
        return s->files.code;
    s->all.arena = s->files.arena;
    for (size_t i = 0; i < s->files.count; i++) {
        const struct object *o = &s->files.objects.items[i];

        if (!objects_add(&s->all,
                         object_of(o->root, (struct object){.file = o->file, .place = o->place})))
            return EXIT_WORLD;
    }
    return objects_index(&s->all) ? EXIT_YES : EXIT_WORLD;
}

/* ---- writing ---- */

static void print_yaml(const cJSON *list)
{
    struct strbuf b = STRBUF_INIT;

    for (const cJSON *o = list->child; o != NULL; o = o->next) {
        if (o != list->child)
            strbuf_adds(&b, "---\n");
        yaml_write(&b, o);
    }
    (void)fwrite(strbuf_str(&b), 1, b.len, stdout);
    strbuf_release(&b);
}

/* A List, as kubectl prints several objects. Takes over `list`. */
static void print_json(cJSON *list)
{
    cJSON *whole = cJSON_CreateObject();
    char *text;

    (void)json_set_str(whole, "apiVersion", "v1");
    (void)json_set_str(whole, "kind", "List");
    (void)json_set(whole, "items", list);
    text = json_print_sorted(whole);
    if (text != NULL)
        puts(text);
    free(text);
    json_free(whole);
}

/* ---- the verb ---- */

/* What `--provider` says counts whatever the Canary says. */
static void put_provider(cJSON *canary, const char *provider)
{
    if (provider != NULL)
        (void)json_set_str(json_child_object(canary, "spec"), "provider", provider);
}

static int render_canary(const struct render_request *request, const char *provider,
                         const cJSON *object, cJSON **ret_list, struct strbuf *reterr_text)
{
    const struct canary_options options = {
        .mesh_provider = provider, .deviations = request->deviations, .lenient = true};
    struct render_request q = *request;
    struct arena *arena = arena_new(0);
    struct canary canary;
    struct diags diags;
    struct losses losses = {0};
    bool may_stop = false;
    int code;

    if (arena == NULL)
        return -ENOMEM;
    diags_init(&diags, arena);
    q.canary = &canary;
    q.object = object;
    q.ret_may_stop = &may_stop;
    code = canary_read(arena, &diags, document_of_json(arena, "", object), &options, &canary);
    if (code != -ENOMEM) /* what else is wrong with it is for `check` to say */
        code = render_objects(&q, ret_list, reterr_text);
    if (code == 0 && deviates(&q, KEEP_SERVING))
        render_policies(&canary, object, &q.objects, *ret_list, &losses);
    if (may_stop && losses_first_stop(&losses) != NULL) {
        strbuf_adds(reterr_text, losses_first_stop(&losses));
        json_free(*ret_list);
        *ret_list = NULL;
        code = -EEXIST;
    }
    losses_release(&losses);
    diags_release(&diags);
    arena_free(arena);
    return code;
}

/* Append the objects of one Canary. What it needs and is not near is taken from where it is. */
static int render_one(const struct render_request *request, const struct shelf *shelf,
                      const cJSON *canary, cJSON *all)
{
    struct strbuf error = STRBUF_INIT;
    cJSON *list = NULL, *item;
    int code = render_canary(request, shelf->files.provider, canary, &list, &error);

    if (code == -ENOENT) {
        struct render_request anywhere = *request;

        anywhere.objects.may_be_elsewhere = true;
        strbuf_clear(&error);
        json_free(list);
        list = NULL;
        code = render_canary(&anywhere, shelf->files.provider, canary, &list, &error);
    }
    if (code != 0) {
        fprintf(stderr, "coalmine render: %s: %s\n", object_name(canary), strbuf_str(&error));
        if (code == -ENOENT)
            fprintf(stderr, "hint: add that object to the files\n");
    }
    while (list != NULL && (item = list->child) != NULL)
        (void)cJSON_AddItemToArray(all, cJSON_DetachItemViaPointer(list, item));
    json_free(list);
    strbuf_release(&error);
    return code == 0 ? EXIT_YES : EXIT_NO;
}

static int render_chosen(const struct args *args, struct render_request *request,
                         struct shelf *shelf, cJSON *all)
{
    const char *only = args_get(args, "name", NULL);
    unsigned found = 0;
    int rc = EXIT_YES;

    for (size_t i = 0; i < shelf->files.count; i++) {
        const struct object *canary = &shelf->all.items[i];
        cJSON *o, *scaled;

        if (strcmp(canary->kind, "Canary") != 0 || !object_in_group(canary, FLAGGER_GROUP) ||
            (only != NULL && !document_is_named(&shelf->files.items[i], only)))
            continue;
        found++;
        if ((o = node_to_json(canary->root)) == NULL)
            return EXIT_WORLD;
        put_provider(o, args_get(args, "provider", NULL));
        request->objects = (struct given_objects){&shelf->all, canary, false};
        scaled =
            deviates(request, KEEP_SERVING) ? render_adopted_scaler(o, &request->objects) : NULL;
        if (render_one(request, shelf, scaled ? scaled : o, all) != EXIT_YES)
            rc = EXIT_NO;
        json_free(scaled);
        json_free(o);
    }
    if (found > 0)
        return rc;
    fprintf(stderr, "coalmine render: no Canary%s%s in the files\n", only != NULL ? " " : "",
            only != NULL ? only : "");
    manifests_point_to_init(&shelf->files, args->values, args->value_count);
    return EXIT_INPUT;
}

/* The options that shape the rendering; prints a usage error and returns false when one is
 * wrong. */
static bool read_options(const struct args *args, struct render_request *q,
                         struct workload_options *workload)
{
    bool weight = args_has(args, "weight");

    if (weight && args_has(args, "step")) {
        (void)usage_error(args, "--weight and --step cannot be used together");
        return false;
    }
    if (!provider_option_read(args, "provider") || !profile_of_cluster(args, &q->deviations))
        return false;
    workload->deviations = q->deviations;
    q->workload_self = workload;
    q->ingress_class = args_get(args, "ingress-class", NULL);
    q->at = weight ? RENDER_AT_WEIGHT : args_has(args, "step") ? RENDER_AT_STEP : RENDER_AT_REST;
    if (weight)
        return args_int(args, "weight", 0, 100, 0, &q->number);
    return args_int(args, "step", 1, 10000, 1, &q->number);
}

static int run(const struct args *args)
{
    struct render_request request = {.workload = workload_render};
    struct workload_options workload = {0};
    struct shelf shelf = {0};
    cJSON *all = cJSON_CreateArray();
    int rc = EXIT_YES;

    if (!read_options(args, &request, &workload))
        rc = EXIT_USAGE;
    if (rc == EXIT_YES)
        rc = read_objects(args, &shelf);
    if (rc == EXIT_YES)
        rc = render_chosen(args, &request, &shelf, all);
    if (rc == EXIT_YES && strcmp(args_get(args, "output", "yaml"), "json") == 0) {
        print_json(all);
        all = NULL;
    } else if (rc == EXIT_YES) {
        print_yaml(all);
    }
    json_free(all);
    manifests_release(&shelf.files);
    return rc;
}

const struct verb verb_render = {
    .name = "render",
    .usage = "[OPTION]... FILE|FOLDER|GLOB|-...",
    .options =
        (const struct option_spec[]){
            {.name = "weight", .value = "PERCENT"},
            {.name = "step", .value = "K"},
            {.name = "provider", .value = "NAME"},
            NAME_OPTIONS,
            {.name = "ingress-class", .value = "CLASS"},
            {.name = "output",
             .letter = 'o',
             .value = "FORMAT",
             .choices = "yaml|json",
             .fallback = "yaml"},
            PROFILE_OPTIONS,
            {.name = NULL},
        },
    .values_min = 1,
    .values_max = SIZE_MAX,
    .run = run,
};
