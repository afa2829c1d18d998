#include "adapters/router/opening.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/reach.h"
#include "adapters/router/skipper_rank.h"

struct opening_kinds opening_kinds_of(const struct canary *canary, const cJSON *object)
{
    const struct resource *kind = reach_resource(canary, object);
    const struct resource *sibling = kind == &RESOURCE_GATEWAY_V1_GRPCROUTE
                                         ? &RESOURCE_GATEWAY_V1_HTTPROUTE
                                         : &RESOURCE_GATEWAY_V1_GRPCROUTE;

    if (strcmp(canary->spec.provider, "skipper") == 0)
        return (struct opening_kinds){{&RESOURCE_INGRESS}};
    if (kind == nullptr || !reach_has_hosts(kind))
        return (struct opening_kinds){};
    if (kind == &RESOURCE_ISTIO_VIRTUAL_SERVICE)
        return (struct opening_kinds){{kind}};
    return (struct opening_kinds){{kind, sibling, &RESOURCE_INGRESS}};
}

/* Describe the first Ingress, by name, that would lose requests in Skipper; or return NULL. */
static char *describe_overtaken(const char *source, const cJSON *effects)
{
    const char *first = nullptr;

    for (const cJSON *e = build_members(effects); e != nullptr; e = e->next) {
        if (e->valueint == SKIPPER_LOSES && (first == nullptr || strcmp(e->string, first) < 0))
            first = e->string;
    }
    return first ? build_text(SKIPPER_LOSS_FORMAT ": " SKIPPER_HINT_FORMAT, first, source, source)
                 : nullptr;
}

static char *describe_opened(const struct canary *canary, const cJSON *own,
                             const struct resource *kind, const cJSON *route)
{
    const char *ns = json_text(json_get(route, "metadata"), "namespace");
    cJSON *other = reach_of_object(route, kind, ns);
    struct strbuf what = STRBUF_INIT, instead = STRBUF_INIT;
    char *text = reach_opens(other, own, canary->spec.name, &what, &instead)
                     ? build_text("%s: %s", strbuf_str(&what), strbuf_str(&instead))
                     : nullptr;

    strbuf_release(&what);
    strbuf_release(&instead);
    json_free(other);
    return text;
}

char *opening_find(const struct canary *canary, const cJSON *own,
                   const struct opening_rivals *rivals)
{
    char *first = describe_overtaken(canary->objects.ingress.name, rivals->effects);

    for (const cJSON *route = rivals->routes->child; route != nullptr; route = route->next) {
        char *text =
            object_has_canary(route) ? nullptr : describe_opened(canary, own, rivals->kind, route);

        if (text != nullptr && (first == nullptr || strcmp(text, first) < 0)) {
            free(first);
            first = text;
        } else {
            free(text);
        }
    }
    return first;
}
