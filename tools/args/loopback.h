/* tools/args/loopback.h — the ports of its own pod that the operator may call. */
#ifndef COALMINE_ARGS_LOOPBACK_H
#define COALMINE_ARGS_LOOPBACK_H

#include <stdint.h>

#include "adapters/base/arena.h"
#include "tools/args/args.h"

/*
 * List the ports of --allow-loopback, and those of the `url_count` URLs that are on loopback. The
 * administrator has named these URLs in other options; each may be NULL, or lack its scheme. The
 * list ends with 0, and lives in `arena`. Returns NULL after a usage error.
 */
const uint16_t *loopback_ports_read(const struct args *args, const char *const *urls,
                                    size_t url_count, struct arena *arena);

#endif
