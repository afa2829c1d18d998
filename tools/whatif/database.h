/* tools/whatif/database.h — store a sweep that this process has simulated. */
#ifndef COALMINE_WHATIF_DATABASE_H
#define COALMINE_WHATIF_DATABASE_H

#include "adapters/base/strbuf.h"

/*
 * Add a sweep to a database as whatif_write_db() does, with a sentence that qualifies its answer,
 * or "". The JSON cannot have that `caveat`, because no shard knows the most accurate setting.
 */
int whatif_store_sweep(const char *path, const char *json, const char *caveat,
                       struct strbuf *reterr);

#endif
