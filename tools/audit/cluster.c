/* The objects of a cluster that an audit needs, in the form that files give them. */
#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tools/audit/audit.h"
#include "tools/client/cluster_reader.h"

struct reading {
    struct audit *audit;
    const struct args *args;
    struct kube_client *client;
    const struct resource *listed; /* the kind that is being listed */
    bool by_pods, in_place;        /* the Canary whose references are followed splits pods */
    bool out_of_memory;
};

static void get(void *ctx, const struct reference *to);

/*
 * Add a cluster object to the audit's temporary database, and free `object`. With --prometheus,
 * also fetch the Secret of a MetricTemplate.
 */
static void add(struct reading *r, const struct resource *resource, cJSON *object)
{
    struct manifests_sink sink = spool_sink(r->audit->spool);
    cJSON *metadata = json_get(object, "metadata");
    struct arena *arena = arena_new(0);
    const struct document *doc = NULL;

    json_remove(metadata, "managedFields");
    json_remove(object, "status");
    if (arena)
        doc = document_of_json(arena,
                               arena_printf(arena, "%s/%s/%s",
                                            json_str_or(metadata, "namespace", "-"),
                                            resource->plural, json_str_or(metadata, "name", "-")),
                               object);
    if (doc && doc->file)
        sink.add(sink.ctx, r->audit->object_count++, doc, "");
    else
        r->out_of_memory = true;
    if (doc && resource == &RESOURCE_METRIC_TEMPLATE && args_has(r->args, "prometheus"))
        spool_each_reference(doc, get, r);
    json_free(object);
    arena_free(arena);
}

static bool on_canary(void *ctx, cJSON *item)
{
    add(ctx, &RESOURCE_CANARY, item);
    return true;
}

/*
 * Fetch a referenced object into the audit's temporary database, if it is needed. A missing or
 * forbidden object is skipped, and the Canaries that need it report that. Between releases a target
 * Deployment has no pods, so its primary is fetched instead, except in in-place mode.
 */
static void get(void *ctx, const struct reference *to)
{
    struct reading *r = ctx;
    const struct resource *resource = strcmp(to->kind, RESOURCE_HPA.kind) == 0 ? &RESOURCE_HPA
                                      : to->api_version ? resource_find(to->api_version, to->kind)
                                                        : NULL;
    bool of_metric = resource == &RESOURCE_METRIC_TEMPLATE || resource == &RESOURCE_SECRET;
    struct strbuf name = STRBUF_INIT;
    struct kube_error error;
    cJSON *object = NULL;

    if (!resource || resource == &RESOURCE_CANARY || !(of_metric || r->by_pods) ||
        spool_has(r->audit->spool, to->kind, to->ns, to->name))
        return;
    strbuf_addf(&name, "%s%s", to->name,
                resource == &RESOURCE_DEPLOYMENT && !r->in_place ? "-primary" : "");
    if (kube_get(r->client, resource, to->ns, strbuf_str(&name), &object, &error) == 0) {
        json_set_str(json_get(object, "metadata"), "name", to->name);
        add(r, resource, object);
    }
    strbuf_release(&name);
}

static void get_references(struct reading *r, size_t number)
{
    struct spooled_canary spooled;
    struct manifests files;
    struct canary canary;
    struct diags diags;

    if (spool_load(r->audit->spool, number, false, &files, &spooled)) {
        diags_init(&diags, files.arena);
        r->by_pods =
            canary_read(files.arena, &diags, spooled.doc, &r->audit->options, &canary) == 0 &&
            canary.spec.weight_by_pods;
        r->in_place = r->by_pods && canary.spec.in_place;
        diags_release(&diags);
        spool_each_reference(spooled.doc, get, r);
    }
    manifests_release(&files);
}

/*
 * Read the cluster's Canaries, and the objects that they need, into the audit's temporary database.
 * A missing CRD means no Canaries. Returns 0 or an exit code.
 */
static int read_canaries(struct reading *r)
{
    struct kube_error error;
    const int rc = kube_list(r->client, &RESOURCE_CANARY, args_get(r->args, "namespace", NULL),
                             &(struct kube_list_options){0}, on_canary, r, NULL, &error);

    if (rc != 0 && rc != -ENOENT) {
        fprintf(stderr, "coalmine audit: canaries: %s\n", error.message);
        return EXIT_WORLD;
    }
    r->audit->count = spool_number_canaries(r->audit->spool);
    for (size_t number = 1; number <= r->audit->count; number++)
        get_references(r, number);
    return 0;
}

/*
 * Add a listed object to the audit's temporary database unless it is there, and free `item`. Fill
 * in its kind and apiVersion. Returns true, so that the listing goes on.
 */
static bool on_listed(void *ctx, cJSON *item)
{
    struct reading *r = ctx;
    const struct resource *kind = r->listed;
    const cJSON *metadata = json_get(item, "metadata");

    if (spool_has(r->audit->spool, kind->kind, json_str_or(metadata, "namespace", "default"),
                  json_str_or(metadata, "name", ""))) {
        json_free(item);
        return true;
    }
    build_set(item, "kind", build_str(kind->kind));
    build_set(item, "apiVersion",
              build_strf("%s%s%s", kind->group, *kind->group ? "/" : "", kind->version));
    add(r, kind, item);
    return true;
}

/*
 * Read the cluster objects from which `coalmine init` would write Canaries into the audit's
 * temporary database. Only Deployments and Services are required, because the cluster may lack the
 * other kinds, or forbid listing them. Returns 0 or an exit code.
 */
static int read_applications(struct reading *r)
{
    struct kube_error error;

    for (size_t i = 0; (r->listed = spool_application_kind(i)) != NULL; i++) {
        const bool is_anywhere =
            r->listed == &RESOURCE_NAMESPACE || strcmp(r->listed->kind, "Gateway") == 0;
        const int rc = kube_list(r->client, r->listed,
                                 is_anywhere ? NULL : args_get(r->args, "namespace", NULL),
                                 &(struct kube_list_options){0}, on_listed, r, NULL, &error);

        if (rc != 0 && rc != -ENOENT)
            fprintf(stderr, "coalmine audit: %s: %s\n", r->listed->plural, error.message);
        if (rc != 0 && (r->listed == &RESOURCE_DEPLOYMENT || r->listed == &RESOURCE_SERVICE))
            return EXIT_WORLD;
    }
    return 0;
}

static int read_with(struct audit *a, const struct args *args, int (*read)(struct reading *r))
{
    struct cluster_reader cluster = {0};
    struct reading r = {.audit = a, .args = args};
    int rc = EXIT_WORLD;

    if (cluster_reader_open(&cluster, args)) {
        r.client = cluster.client;
        rc = read(&r);
    }
    cluster_reader_close(&cluster);
    return r.out_of_memory ? whatif_failed("audit", -ENOMEM) : rc;
}

int audit_read_cluster(struct audit *a, const struct args *args)
{
    return read_with(a, args, read_canaries);
}

int audit_read_applications(struct audit *a, const struct args *args)
{
    return read_with(a, args, read_applications);
}
