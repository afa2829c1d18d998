#include "adapters/router/ingress_class.h"

#include "adapters/base/words.h"

bool ingress_class_is_foreign(const char *name)
{
    static const char *const names[] = {"traefik", "alb", "gce", "haproxy", "cilium", "kong", NULL};

    return is_one_of(name, names);
}

bool ingress_annotation_is_foreign(const char *key)
{
    static const char *const domains[] = {"traefik.ingress.kubernetes.io", "konghq.com",
                                          "haproxy.org", "haproxy-ingress.github.io", NULL};

    return part_is_one_of(key, strcspn(key, "/"), domains);
}

static bool has_annotation_below(const struct node *ingress, const char *prefix)
{
    const struct node *annotations = node_at(ingress, "metadata", "annotations", NULL);

    for (size_t i = 0; i < node_member_count(annotations); i++)
        if (starts_with(annotations->u.map.members[i].key, prefix))
            return true;
    return false;
}

const char *ingress_other_controller(const struct node *ingress, const char *class_name,
                                     const struct node *class_object)
{
    static const char *const makers[] = {"nginx.org/", "traefik.io/", "/alb",        "/ingress-gce",
                                         "haproxy",    "cilium.io/",  "konghq.com/", NULL};
    const char *controller = node_text(node_at(class_object, "spec", "controller", NULL));

    if (strstr(controller, "nginx") && !starts_with(controller, "nginx.org/"))
        return NULL;
    if (contains_one_of(controller, makers))
        return controller;
    if (ingress_class_is_foreign(class_name))
        return class_name;
    if (*controller == '\0' && has_annotation_below(ingress, "nginx.org/") &&
        !has_annotation_below(ingress, "nginx.ingress.kubernetes.io/"))
        return "F5's NGINX controller";
    return NULL;
}
