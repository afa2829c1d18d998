/*
 * testbed/swarm/timeline.h — a life (docs/design/swarm.md) as a timeline of `coalmine
 * simulate`. It shows what only the whole operator does: with shared objects, other options or a
 * new target.
 */
#ifndef COALMINE_SWARM_TIMELINE_H
#define COALMINE_SWARM_TIMELINE_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

/* A file, as the user named it. */
struct swarm_text {
    const char *path, *source;
    size_t len;
};

bool is_life(const char *source, size_t len);
/* Play the life, and add its timeline to `out`. Returns an exit code; mistakes go to stderr. */
int life_timeline(const struct swarm_text *text, const struct scenario_options *options, bool color,
                  struct strbuf *out);

#endif
