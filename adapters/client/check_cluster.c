/* coalmine check --kubeconfig: the same checks on what is in a cluster. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/args/process.h"
#include "adapters/client/check_cluster.h"
#include "adapters/kube/client.h"
#include "adapters/manifest/targets.h"
#include "adapters/yaml/yaml_out.h"

extern char **environ;

/* What is read, in the order of the findings. Of Secrets only the names are asked for. */
struct wanted {
    const struct resource *resource;
    bool optional, names_only;
};

/* The targets that have a pod template are read between these two. */
static const struct wanted ours[] = {
    {&RESOURCE_CANARY, false, false},
    {&RESOURCE_METRIC_TEMPLATE, false, false},
    {&RESOURCE_ALERT_PROVIDER, false, false},
};
static const struct wanted others[] = {
    {&RESOURCE_HPA, false, false},          {&RESOURCE_INGRESS, false, false},
    {&RESOURCE_SCALED_OBJECT, true, false}, {&RESOURCE_KNATIVE_SERVICE, true, false},
    {&RESOURCE_SECRET, false, true},
};

struct reading {
    struct check *c;
    const struct resource *resource;
    int rc;
};

static bool on_item(void *ctx, cJSON *item)
{
    struct reading *r = ctx;
    struct strbuf text = STRBUF_INIT, name = STRBUF_INIT;
    cJSON *metadata = json_get(item, "metadata");

    json_remove(metadata, "managedFields");
    if (r->resource == &RESOURCE_SECRET) { /* metadata alone comes as PartialObjectMetadata */
        json_set_str(item, "apiVersion", "v1");
        json_set_str(item, "kind", "Secret");
    }
    strbuf_addf(&name, "%s/%s/%s", json_str_or(metadata, "namespace", "-"), r->resource->plural,
                json_str_or(metadata, "name", "-"));
    yaml_write(&text, item);
    check_at_home(r->c, &(struct check_home){.place = "", .applied = true});
    r->rc = check_add(r->c, strbuf_str(&name), strbuf_str(&text), text.len);
    strbuf_release(&text);
    strbuf_release(&name);
    json_free(item);
    return r->rc == 0;
}

static bool read_kinds(struct check *c, struct kube_client *client, const char *ns,
                       const struct wanted *wanted, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct kube_list_options options = {.metadata_only = wanted[i].names_only};
        struct reading r = {c, wanted[i].resource, 0};
        struct kube_error error;
        int rc = kube_list(client, wanted[i].resource, ns, &options, on_item, &r, NULL, &error);

        if (rc == -ENOENT && wanted[i].optional)
            continue;
        if (rc || r.rc) {
            fprintf(stderr, "coalmine check: %s: %s\n", wanted[i].resource->plural,
                    rc ? error.message : strerror(-r.rc));
            return false;
        }
    }
    return true;
}

static bool read_all_kinds(struct check *c, struct kube_client *client, const char *ns)
{
    bool ok = read_kinds(c, client, ns, ours, sizeof ours / sizeof *ours);

    for (int i = 0; ok && i < TARGET_KIND_COUNT; i++) {
        const struct target_traits *kind = target_traits((enum target_kind)i);

        if (kind->has_template)
            ok = read_kinds(c, client, ns, &(struct wanted){.resource = kind->resource}, 1);
    }
    return ok && read_kinds(c, client, ns, others, sizeof others / sizeof *others);
}

static void print_diags(const struct diags *diags)
{
    for (size_t i = 0; i < diags->count; i++)
        diag_print(stderr, &diags->items[i], NULL, 0, false);
}

bool check_cluster(struct check *c, const struct args *args)
{
    struct http_options proxies = proxies_of_environment();
    struct kube_config_source source = kube_source(args, &proxies);
    struct arena *arena = arena_new(0);
    struct kube_config *config = NULL;
    struct http_client *http = http_client_curl_new_with(&proxies);
    struct kube_client *client = NULL;
    struct diags diags;
    bool ok = false, said;
    int rc;

    if (arena == NULL || http == NULL)
        goto out;
    diags_init(&diags, arena);
    rc = kube_config_load(&source, &diags, &config);
    print_diags(&diags);
    said = diags.count > 0;
    diags_release(&diags);
    if (rc == 0)
        client = kube_client_new(config, http, clock_real(), NULL);
    else if (!said)
        fprintf(stderr, "coalmine check: no cluster: %s\n",
                rc == -ENOENT ? "there is no kubeconfig" : strerror(-rc));
    if (client)
        ok = read_all_kinds(c, client, args_get(args, "namespace", NULL));
out:
    kube_client_free(client);
    kube_config_free(config);
    if (http)
        http_client_curl_free(http);
    arena_free(arena);
    return ok;
}
