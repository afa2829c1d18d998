#include "adapters/manifest/protocol.h"

#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"

bool canary_serves_grpc(const struct node *canary)
{
    const struct node *service = node_at(canary, "spec", "service", NULL);
    const struct node *named = node_get(service, "appProtocol");
    const struct node *kind =
        node_at(canary, "metadata", "annotations", ANNOTATION_PREFIX "route-kind", NULL);

    named = named ? named : node_get(service, "portName");
    return (named && named->text && starts_with(named->text, "grpc")) || node_is(kind, "GRPCRoute");
}
