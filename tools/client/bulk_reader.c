#include "tools/client/bulk_reader.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"

struct listing {
    struct bulk_reader *reader;
    const struct resource *resource;
};

static void add_key(struct strbuf *out, const struct resource *resource, const char *ns,
                    const char *name)
{
    strbuf_addf(out, "%s/%s/%s/%s", resource->group, resource->plural, ns, name);
}

static bool keep_object(void *ctx, cJSON *object)
{
    const struct listing *l = ctx;
    struct strbuf key = STRBUF_INIT;

    add_key(&key, l->resource, json_text(json_get(object, "metadata"), "namespace"),
            object_name(object));
    json_free(map_get(&l->reader->objects, strbuf_str(&key))); /* a list may start over */
    if (!map_put(&l->reader->objects, strbuf_str(&key), object))
        abort(); /* as json_build.h does */
    strbuf_release(&key);
    return true;
}

static void list_once(struct bulk_reader *r, const struct resource *resource)
{
    const struct kube_list_options pages = {.page_size = 500};
    struct listing listing = {r, resource};
    struct strbuf key = STRBUF_INIT;
    struct kube_error unused;

    add_key(&key, resource, "", "");
    if (!map_get(&r->listed_kinds, strbuf_str(&key)) &&
        map_put(&r->listed_kinds, strbuf_str(&key), r))
        (void)kube_list(r->kube, resource, r->ns, &pages, keep_object, &listing, nullptr, &unused);
    strbuf_release(&key);
}

int bulk_reader_get(struct bulk_reader *r, const struct resource *resource, const char *ns,
                    const char *name, cJSON **ret_object, struct kube_error *reterr)
{
    struct strbuf key = STRBUF_INIT;
    const cJSON *listed;

    /* A list of Secrets would fetch every credential, and every revision that Helm has stored. */
    if (r->lists && resource != &RESOURCE_SECRET)
        list_once(r, resource);
    add_key(&key, resource, ns, name);
    listed = map_get(&r->objects, strbuf_str(&key));
    strbuf_release(&key);
    if (listed == nullptr)
        return kube_get(r->kube, resource, ns, name, ret_object, reterr);
    *ret_object = build_copy(listed);
    return 0;
}

static void free_object(void *object)
{
    json_free(object);
}

void bulk_reader_release(struct bulk_reader *r)
{
    map_release(&r->listed_kinds, nullptr);
    map_release(&r->objects, free_object);
}
