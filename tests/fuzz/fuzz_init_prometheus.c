/* Any answers of Prometheus: `init` gives a reason, or writes a Canary that is YAML. */
#include <assert.h>

#include "tests/fuzz/prometheus_of_bytes.h"
#include "tools/init/app.h"
#include "tools/init/objects/objects.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char application[] =
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop, namespace: prod}\n"
    "spec: {replicas: 4, selector: {matchLabels: {app: shop}}, template: {metadata: {labels: {app: "
    "shop}}, spec: {containers: [{name: app, image: shop, ports: [{containerPort: 80}]}]}}}\n"
    "---\napiVersion: v1\nkind: Service\nmetadata: {name: shop, namespace: prod}\n"
    "spec: {selector: {app: shop}, ports: [{name: http, port: 80}]}\n";

static void write_canary(struct arena *arena, struct diags *diags, const struct app *app)
{
    struct strbuf text = STRBUF_INIT;
    struct documents docs = {0};
    int rc;

    app_write(app, &text);
    rc = node_parse_all(arena, diags, "-", strbuf_str(&text), text.len, NULL, &docs);
    assert(arena_failed(arena) || (rc == 0 && docs.count > 0));
    strbuf_clear(&text);
    app_summary(app, &text);
    assert(!strchr(strbuf_str(&text), '\033'));
    strbuf_release(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(0);
    struct objects all = {.arena = arena};
    struct prometheus_of_bytes p;
    struct diags diags;

    diags_init(&diags, arena);
    if (prometheus_of_bytes_init(&p, arena, data, size) &&
        objects_read(&all, &diags, "app.yaml", (struct file_home){.place = ""}, application,
                     strlen(application)) == 0 &&
        objects_index(&all)) {
        struct prometheus server = {.provider = p.provider, .http = &p.http, .clock = p.clock};
        const struct app_wishes wishes = {.prometheus = &server, .queries = size % 2 == 1};
        const char *why = NULL;
        struct app app;

        if (app_find(&app, &all, &all.items[0], &wishes, &why) == 0)
            write_canary(arena, &diags, &app);
        else
            assert(why != NULL || arena_failed(arena));
    }
    diags_release(&diags);
    arena_free(arena);
    return 0;
}
