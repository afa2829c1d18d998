/* CM633: a port that Traefik calls with TLS under Flagger, and with h2c in the default profile. */
#include "adapters/base/words.h"
#include "adapters/manifest/protocol.h"
#include "tools/check/cross/cross.h"

void cross_check_traefik(struct pass *p, const struct canary_record *cd)
{
    const struct node *number = node_get(cd->service, "port"), *own;
    struct port_words said;

    if (!number || !is_same_text(cross_text(p->x, cd->provider), "traefik") ||
        !traefik_assumes_tls(node_scalar(number), node_str(node_get(cd->service, "portName"))))
        return;
    own = cross_service_port(cd, cross_apex_service(p, cd));
    said = cross_port_words(own, cd->service);
    if (port_only_implies_h2c(said.app_protocol, said.name))
        check_find_at(p->c, check_rules[CM633].severity, CM633, cd->seat.file, number->line,
                      number->col, ".spec.service.port",
                      check_text(p->c,
                                 "set appProtocol%s to https if the pods expect TLS, or else to "
                                 "kubernetes.io/h2c",
                                 own ? " here and in your Service" : ""),
                      "Traefik will call this port without TLS, but under Flagger it uses TLS");
}
