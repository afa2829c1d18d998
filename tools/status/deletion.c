#include "tools/status/deletion.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/second_owner.h"
#include "adapters/router/router.h"

struct search {
    struct kube_client *kube;
    const char *apex, *target;
    cJSON *losses;
};

/*
 * Get an object, and list it as deleted with the Canary if a Canary owns it, the target does not,
 * and it has the apex Service's name. Clients call the objects with that name; the others only lead
 * to one version. Returns 0, -ENOENT or -EIO.
 */
static int get_and_note(void *self, const struct resource *resource, const char *ns,
                        const char *name, cJSON **ret_object, struct strbuf *reterr_text)
{
    struct search *s = self;
    struct kube_error error;

    if (kube_get(s->kube, resource, ns, name, ret_object, &error) != 0) {
        strbuf_adds(reterr_text, error.message);
        return error.reason == KUBE_NOT_FOUND ? -ENOENT : -EIO;
    }
    if (strcmp(name, s->apex) == 0 && object_has_canary(*ret_object) &&
        !second_owner_find(*ret_object, s->target, ""))
        build_append_once(s->losses, build_strf("%s %s", resource->kind, name));
    return 0;
}

static bool read_service(struct search *s, const char *ns)
{
    struct strbuf unused = STRBUF_INIT;
    cJSON *service = NULL;
    int code = get_and_note(s, &RESOURCE_SERVICE, ns, s->apex, &service, &unused);

    json_free(service);
    strbuf_release(&unused);
    return code == 0 || code == -ENOENT;
}

/*
 * Add the route objects that would be deleted with the Canary to s->losses. Only the router knows
 * them, so ask it for the weights, which makes it read them. Returns false if they cannot be read.
 */
static bool read_routes(struct search *s, const struct outlook *o)
{
    const struct router_options options = {.deviations = o->canary.spec.deviations};
    const struct object_reader world = {s, get_and_note};
    const struct router_request request = {&o->canary, o->object, &options, &world};
    struct object_plan plan;
    struct routing unused;
    int code = router_get(&request, &unused, &plan);

    plan_release(&plan);
    return code == 0 || code == ROUTER_REFUSED;
}

cJSON *deletion_losses(const struct outlook *o, struct kube_client *kube)
{
    const struct spec *spec = &o->canary.spec;
    const bool has_router = spec_has_routes(spec) && !spec->weight_by_pods && !spec->in_place;
    struct search s = {kube, o->canary.objects.apex, spec->target_name, build_list(NULL)};

    if (spec->is_worker || (read_service(&s, spec->ns) && (!has_router || read_routes(&s, o))))
        return s.losses;
    json_free(s.losses);
    return NULL;
}
