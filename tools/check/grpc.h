/* tools/check/grpc.h — success rates that see no failed gRPC call (CM313). */
#ifndef COALMINE_CHECK_GRPC_H
#define COALMINE_CHECK_GRPC_H

#include "tools/check/internal.h"

#define HTTP_STATUS_TEXT "counts a failed gRPC call as a success: its HTTP status is 200"
#define HTTP_STATUS_HINT "read a counter with the gRPC status"

/*
 * Check whether the PromQL query `text` is a success or error rate that uses only HTTP status
 * codes. Each {{ … }} must already be filled in, as by rules_filled(). `text` may be NULL.
 */
bool query_has_only_http_status(struct check *c, const char *text);
/*
 * Report if metric `i` counts failed gRPC calls as successes. MetricTemplates are checked
 * elsewhere.
 */
void rules_grpc(struct check *c, const struct canary_view *v, size_t i);

#endif
