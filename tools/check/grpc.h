/* tools/check/grpc.h — success rates that see no failed gRPC call (CM313). */
#ifndef COALMINE_CHECK_GRPC_H
#define COALMINE_CHECK_GRPC_H

#include "tools/check/internal.h"

#define HTTP_STATUS_TEXT "counts a failed gRPC call as a success: its HTTP status is 200"
#define HTTP_STATUS_HINT "read a counter with the gRPC status"

/* Is it a success or error rate by HTTP's codes alone? `text` is from rules_filled(). */
bool query_has_only_http_status(struct check *c, const char *text);
/* The metric of this index, unless it has a MetricTemplate. */
void rules_grpc(struct check *c, const struct canary_view *v, size_t i);

#endif
