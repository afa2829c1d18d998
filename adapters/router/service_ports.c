/* The ports of the Services of a Canary. */
#include "adapters/router/service_ports.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/router/service.h"

static const struct field port_fields[] = {{"name", &SHAPE_OF_STRING, FIELD_OMIT},
                                           {"protocol", &SHAPE_OF_STRING, FIELD_OMIT},
                                           {"appProtocol", &SHAPE_OF_STRING, FIELD_POINTER},
                                           {"port", &SHAPE_OF_INT, FIELD_KEEP},
                                           {"targetPort", &SHAPE_OF_ANY, FIELD_OMIT},
                                           {"nodePort", &SHAPE_OF_INT, FIELD_OMIT},
                                           END_OF_FIELDS};
static const struct shape port_shape = {SHAPE_STRUCT, NULL, port_fields};
const struct shape SHAPE_OF_SERVICE_PORTS = {SHAPE_LIST, &port_shape, NULL};

/* targetPort unset, 0 or "0" means: as the port. */
static const cJSON *given_target_port(const struct call *c)
{
    const cJSON *target = c->service->target_port;
    int64_t number;

    if (target == NULL || (cJSON_IsString(target) && strcmp(target->valuestring, "0") == 0))
        return NULL;
    return json_as_int(target, &number) && number == 0 ? NULL : target;
}

bool service_names_target_port(const struct call *c)
{
    return given_target_port(c) != NULL;
}

static bool is_main_port(const struct call *c, const cJSON *port)
{
    const cJSON *target = given_target_port(c);
    int64_t number = json_int(port, "containerPort", 0), wanted;

    if (target == NULL)
        return number == c->port;
    if (cJSON_IsString(target))
        return strcmp(json_text(port, "name"), target->valuestring) == 0;
    return json_as_int(target, &wanted) && number == wanted;
}

cJSON *service_ports_find(cJSON *list, const char *member, const char *text, int64_t number)
{
    for (cJSON *p = list->child; p != NULL; p = p->next) {
        if (text != NULL ? strcmp(json_text(p, member), text) == 0
                         : json_int(p, member, 0) == number)
            return p;
    }
    return NULL;
}

/* One discovered port; a later one of the same name takes the place of the earlier. */
static void add_discovered(const struct call *c, cJSON *list, const cJSON *port, char *name)
{
    int64_t number = json_int(port, "containerPort", 0);
    bool collide = !deviates(c->options, DISTINCT_PORTS);
    const char *main_name = c->spec->port_name;
    cJSON *same = service_ports_find(list, "name", name, 0), *entry;

    if (!collide &&
        (strcmp(name, main_name) == 0 || number == c->port || strlen(name) > PORT_NAME_MAX ||
         service_ports_find(list, "port", NULL, number) != NULL)) {
        free(name);
        return;
    }
    entry = build_object("name", build_str(name), "port", build_int(number), "protocol",
                         build_str(collide ? "TCP" : json_str_or(port, "protocol", "TCP")), NULL);
    if (same != NULL)
        json_free(cJSON_DetachItemViaPointer(list, same));
    build_append(list, entry);
    free(name);
}

bool container_is_sidecar(const cJSON *init_container)
{
    return strcmp(json_text(init_container, "restartPolicy"), "Always") == 0;
}

static void discover_in(const struct call *c, cJSON *list, const cJSON *container)
{
    const char *container_name = json_text(container, "name");
    const cJSON *ports = json_get(container, "ports");
    unsigned index = 0;

    if (strcmp(container_name, "istio-proxy") == 0 || strcmp(container_name, "envoy") == 0 ||
        (strcmp(container_name, "linkerd-proxy") == 0 && deviates(c->options, DISTINCT_PORTS)))
        return;
    for (const cJSON *p = ports == NULL ? NULL : ports->child; p != NULL; p = p->next, index++) {
        const char *name = json_text(p, "name");

        if (!is_main_port(c, p))
            add_discovered(c, list, p,
                           name[0] != '\0' ? build_dup(name)
                                           : build_text("tcp-%s-%u", container_name, index));
    }
}

cJSON *service_ports_discover(const struct call *c, const cJSON *pod_spec)
{
    const cJSON *containers = json_get(pod_spec, "containers"),
                *init = json_get(pod_spec, "initContainers");
    cJSON *list;

    if (!c->service->port_discovery)
        return NULL;
    list = build_list(NULL);
    for (const cJSON *k = containers ? containers->child : NULL; k != NULL; k = k->next)
        discover_in(c, list, k);
    for (const cJSON *k = init ? init->child : NULL; k != NULL; k = k->next) {
        if (container_is_sidecar(k) && deviates(c->options, DISTINCT_PORTS))
            discover_in(c, list, k);
    }
    return list;
}

cJSON *service_discover_ports(const struct router_request *q, const cJSON *pod_spec)
{
    struct object_plan unused;
    struct call c;
    cJSON *list;

    call_begin(&c, q, &unused);
    list = service_ports_discover(&c, pod_spec);
    (void)call_end(&c);
    plan_release(&unused);
    return list;
}

cJSON *service_ports_make(const struct call *c, const cJSON *discovered)
{
    const cJSON *target = given_target_port(c);
    const char *name = c->spec->port_name;
    cJSON *ports = build_list(
        build_object("name", build_str(name), "protocol", build_str("TCP"), "appProtocol",
                     build_given(c->service->app_protocol), "port", build_int(c->port),
                     "targetPort", target != NULL ? build_copy(target) : build_int(c->port), NULL),
        NULL);

    for (const cJSON *p = discovered == NULL ? NULL : discovered->child; p != NULL; p = p->next)
        build_append(ports, build_object("name", build_copy(json_get(p, "name")), "protocol",
                                         build_str(json_str_or(p, "protocol", "TCP")), "port",
                                         build_copy(json_get(p, "port")), "targetPort",
                                         build_copy(json_get(p, "port")), NULL));
    return ports;
}

static int compare_ports(const void *a, const void *b)
{
    const cJSON *const *left = a;
    const cJSON *const *right = b;
    int64_t l = json_int(*left, "port", 0), r = json_int(*right, "port", 0);

    if (l != r)
        return l < r ? -1 : 1;
    return strcmp(json_text(*left, "name"), json_text(*right, "name"));
}

bool service_ports_equal(const cJSON *a, const cJSON *b)
{
    size_t count = json_count(a), other = json_count(b), i = 0;
    const cJSON **left, **right;
    bool equal = count == other;

    if (count == 0 || !equal)
        return equal;
    left = calloc(count, sizeof(*left));
    right = calloc(count, sizeof(*right));
    if (left == NULL || right == NULL)
        abort();
    for (const cJSON *p = a->child; p != NULL; p = p->next)
        left[i++] = p;
    i = 0;
    for (const cJSON *p = b->child; p != NULL; p = p->next)
        right[i++] = p;
    qsort(left, count, sizeof(*left), compare_ports);
    qsort(right, count, sizeof(*right), compare_ports);
    for (i = 0; i < count && equal; i++)
        equal = json_equal(left[i], right[i]);
    free(left);
    free(right);
    return equal;
}

void service_ports_keep_nodes(cJSON *ports, const cJSON *live_ports)
{
    for (const cJSON *live = live_ports == NULL ? NULL : live_ports->child; live != NULL;
         live = live->next) {
        cJSON *same = service_ports_find(ports, "name", json_text(live, "name"), 0);

        if (same != NULL && json_int(live, "nodePort", 0) > 0)
            build_set(same, "nodePort", build_copy(json_get(live, "nodePort")));
    }
}
