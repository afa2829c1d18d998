/* CM633: a port that Traefik calls with TLS under Flagger, and with h2c in the default profile. */
#include "adapters/base/words.h"
#include "adapters/manifest/protocol.h"
#include "tools/check/cross/cross.h"

/* Does the operator copy the scheme of a TraefikService that the Canary takes over? */
static bool keeps_scheme(struct pass *p, const struct canary_record *cd)
{
    const void *const *list = cross_around(
        p, &p->compared, cd, cross_key(RESOURCE_TRAEFIK_SERVICE.kind, cross_text(p->x, cd->apex)));

    for (const struct compared *o; (o = cross_next_compared(p->x, cd, &list)) != NULL;) {
        const struct node *first =
            node_item(node_at(o->root, "spec", "weighted", "services", NULL), 0);

        if (o->name == cd->apex && (node_is(node_get(first, "name"), cross_text(p->x, cd->apex)) ||
                                    node_is(node_get(first, "scheme"), "https")))
            return true;
    }
    return false;
}

void cross_check_traefik(struct pass *p, const struct canary_record *cd)
{
    const struct node *number = node_get(cd->service, "port"), *own;
    struct port_words said;

    if (!number || !is_same_text(cross_text(p->x, cd->provider), "traefik") ||
        !traefik_assumes_tls(node_scalar(number), node_str(node_get(cd->service, "portName"))))
        return;
    own = cross_service_port(cd, cross_apex_service(p, cd));
    said = cross_port_words(own, cd->service);
    if (port_only_implies_h2c(said.app_protocol, said.name) &&
        (!keeps_scheme(p, cd) || check_options(p->c)->copies_nothing))
        check_find_at(p->c, check_rules[CM633].severity, CM633, cd->seat.file, number->line,
                      number->col, ".spec.service.port",
                      check_text(p->c,
                                 "set appProtocol%s to https if the pods expect TLS, or else to "
                                 "kubernetes.io/h2c",
                                 own ? " here and in your Service" : ""),
                      "Traefik will call this port without TLS, but under Flagger it uses TLS");
}
