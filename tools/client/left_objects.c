#include "tools/client/left_objects.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "adapters/base/left_mark.h"
#include "adapters/base/object.h"
#include "adapters/base/shell_word.h"
#include "tools/args/offered_commands.h"

/* The Service, and the kinds of routes that can lead to a target. */
static const struct resource *const kinds[] = {
    &RESOURCE_SERVICE,
    &RESOURCE_ISTIO_VIRTUAL_SERVICE,
    &RESOURCE_GATEWAY_V1_HTTPROUTE,
    &RESOURCE_GATEWAY_V1_GRPCROUTE,
    &RESOURCE_CONTOUR_HTTPPROXY,
    &RESOURCE_TRAEFIK_SERVICE,
};

struct search {
    struct kube_client *kube;
    const struct args *args;
    const struct resource *kind;
    struct kube_error *reterr;
};

static bool keep_marked(void *marked, cJSON *object)
{
    if (json_get(object_annotations(object), LEFT_ANNOTATION) != nullptr)
        build_append(marked, build_own(object));
    else
        json_free(object);
    return true;
}

/* Returns 0 if a Deployment or a DaemonSet has this name, -ENOENT if none has, or -Exxx. */
static int find_target(const struct search *s, const char *ns, const char *name)
{
    cJSON *target = nullptr;
    int code = kube_get(s->kube, &RESOURCE_DEPLOYMENT, ns, name, &target, s->reterr);

    if (code == -ENOENT)
        code = kube_get(s->kube, &RESOURCE_DAEMONSET, ns, name, &target, s->reterr);
    json_free(target);
    return code;
}

static int print_if_unused(const struct search *s, const cJSON *object)
{
    const char *ns = json_text(json_get(object, "metadata"), "namespace");
    const struct resource *r = s->kind;
    char *target = left_mark_target(object);
    const int code = object_is_left(object, target) ? find_target(s, ns, target) : 0;

    if (code == -ENOENT)
        offered_printf(stdout, s->args,
                       "%s %s/%s was made by a Canary that is gone, and so is its target %s. "
                       "Unless the application comes back, delete it:\n"
                       "  kubectl -n %s delete %s%s%s/%s\n",
                       r->kind, ns, object_name(object), target, shell_word(ns).text, r->plural,
                       *r->group != '\0' ? "." : "", r->group,
                       shell_word(object_name(object)).text);
    free(target);
    return code == -ENOENT ? 0 : code;
}

static int print_kind(const struct search *s, const char *ns)
{
    cJSON *marked = build_list(nullptr);
    int code = kube_list(s->kube, s->kind, ns, &(struct kube_list_options){}, keep_marked, marked,
                         nullptr, s->reterr);

    for (const cJSON *object = marked->child; object && code == 0; object = object->next)
        code = print_if_unused(s, object);
    json_free(marked);
    return code == -ENOENT || code == -EACCES ? 0 : code;
}

int left_objects_print(struct kube_client *kube, const char *ns, const struct args *args,
                       struct kube_error *reterr)
{
    int code = 0;

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds && code == 0; i++)
        code = print_kind(&(struct search){kube, args, kinds[i], reterr}, ns);
    return code;
}
