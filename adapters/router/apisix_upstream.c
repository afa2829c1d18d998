#include "adapters/router/apisix_upstream.h"

#include <errno.h>
#include <string.h>

/* Names the original. An ApisixUpstream without it is the user's own, and stays as it is. */
#define COPY_ANNOTATION "coalmine.dev/copy-of"

static int read_upstream(struct call *c, const char *name, cJSON **ret_live)
{
    int code = plan_get(c->plan, &RESOURCE_APISIX_UPSTREAM, name, ret_live);

    return code == 0 || code == -ENOENT
               ? 0
               : plan_fail(c->plan, code, "ApisixUpstream %s.%s query error: %s", name, c->ns,
                           plan_api_error(c->plan));
}

static void create_copy(struct call *c, const char *name, const cJSON *source)
{
    cJSON *marks = build_object(COPY_ANNOTATION, build_str(c->names.apex), NULL);

    annotations_add_flux(marks);
    plan_write(c->plan, WRITE_POST, &RESOURCE_APISIX_UPSTREAM, name,
               call_new_object(c, &RESOURCE_APISIX_UPSTREAM, name,
                               build_copy(json_at(source, "metadata", "labels", NULL)), marks,
                               build_copy(json_get(source, "spec"))),
               "ApisixUpstream %s.%s create error: ", name, c->ns);
}

/*
 * Plan to update the copy `live` from `source`, or to delete it if `source` is NULL. An object
 * without COPY_ANNOTATION is left alone. Takes ownership of `live`.
 */
static void update_copy(struct call *c, const char *name, const cJSON *source, cJSON *live)
{
    const cJSON *annotations = json_at(live, "metadata", "annotations", NULL);

    if (json_get(annotations, COPY_ANNOTATION) == NULL) {
        json_free(live);
    } else if (source == NULL) {
        plan_write(c->plan, WRITE_DELETE, &RESOURCE_APISIX_UPSTREAM, name, delete_options_for(live),
                   "ApisixUpstream %s.%s delete error: ", name, c->ns);
        json_free(live);
    } else if (json_equal(json_get(live, "spec"), json_get(source, "spec"))) {
        json_free(live);
    } else {
        live = build_own(live);
        build_set(live, "spec", build_copy(json_get(source, "spec")));
        plan_write(c->plan, WRITE_PUT, &RESOURCE_APISIX_UPSTREAM, name, live,
                   "ApisixUpstream %s.%s update error: ", name, c->ns);
    }
}

int apisix_upstreams_reconcile(struct call *c)
{
    const char *const names[] = {c->names.primary, c->names.canary};
    cJSON *source = NULL;
    int code = read_upstream(c, c->names.apex, &source);

    for (size_t i = 0; code == 0 && i < sizeof(names) / sizeof(names[0]); i++) {
        cJSON *live = NULL;

        code = read_upstream(c, names[i], &live);
        if (live != NULL)
            update_copy(c, names[i], source, live);
        else if (code == 0 && source != NULL)
            create_copy(c, names[i], source);
    }
    json_free(source);
    return code;
}
