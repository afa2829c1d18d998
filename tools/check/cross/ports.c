/* CM626 and CM627 where the Service in the files, and not the Canary, says how sidecars treat it.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"
#include "adapters/router/features.h"
#include "adapters/router/istio_ports.h"
#include "adapters/router/limits.h"

void cross_read_mesh_port(const struct canary_view *v, struct canary_record *cd)
{
    const struct service_spec *s = &v->said.objects.service;

    if (v->features == NULL || !v->features->tcp || s->headless || s->delegation ||
        !istio_serves(s->gateways, true) || s->port < 1 || s->port > UINT16_MAX)
        return;
    cd->mesh_port = (uint16_t)s->port;
    cd->names_protocol = *s->app_protocol || *s->port_name;
    cd->needs_requests =
        !istio_serves(s->gateways, false) &&
        (!json_is_empty(v->said.objects.analysis.match) || v->said.spec.analysis.mirror);
}

uint32_t cross_read_opaque_ports(struct cross *x, const struct node *root)
{
    const struct node *ports = node_at(root, "spec", "ports", NULL);
    struct strbuf b = STRBUF_INIT;
    uint32_t words;

    if (node_is(node_at(root, "spec", "clusterIP", NULL), "None"))
        strbuf_adds(&b, " headless ");
    for (size_t i = 0; ports && ports->kind == NODE_LIST && i < ports->u.list.count; i++) {
        const struct node *port = ports->u.list.items[i];
        const char *protocol = node_text(node_get(port, "appProtocol")),
                   *name = node_text(node_get(port, "name"));

        if (istio_is_opaque(protocol, name) && !node_is(node_get(port, "protocol"), "UDP"))
            strbuf_addf(&b, " %lld=%s ", (long long)check_int(node_get(port, "port"), 0),
                        istio_is_tls(protocol, name) ? "tls" : "tcp");
    }
    words = b.len > 0 ? cross_name(x, strbuf_str(&b)) : 0;
    strbuf_release(&b);
    return words;
}

static void warn(struct pass *p, const struct canary_record *cd, const struct summary *service,
                 const char *path, const char *what, const char *instead)
{
    check_find_at(p->c, check_rules[CM627].severity, CM627, service->seat.file, service->line,
                  service->col, path, instead,
                  check_text(p->c, "%s of Canary %s", what, cross_text(p->x, cd->name)));
}

void cross_check_mesh_port(struct pass *p, const struct canary_record *cd)
{
    const struct summary *o = cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cd->apex);
    const char *word;

    if (o == NULL || o->service.opaque_ports == 0)
        return;
    if (strstr(cross_text(p->x, o->service.opaque_ports), " headless ") != NULL)
        warn(p, cd, o, ".spec.clusterIP", LIMIT_HEADLESS_WHAT, LIMIT_HEADLESS_INSTEAD);
    word =
        strstr(cross_text(p->x, o->service.opaque_ports), check_text(p->c, " %d=", cd->mesh_port));
    if (word == NULL || cd->names_protocol)
        return;
    if (cd->needs_requests)
        check_find_at(p->c, cross_pair_severity(p, CM626, cd, o), CM626, o->seat.file, o->line,
                      o->col, ".spec.ports", "name an HTTP protocol, or release by weights",
                      check_text(p->c,
                                 "Istio reads no requests on port %d, so Canary %s cannot match or "
                                 "mirror them",
                                 cd->mesh_port, cross_text(p->x, cd->name)));
    else if (strncmp(strchr(word, '='), "=tls", 4) == 0)
        warn(p, cd, o, ".spec.ports", LIMIT_TLS_WHAT, LIMIT_TLS_INSTEAD);
}
