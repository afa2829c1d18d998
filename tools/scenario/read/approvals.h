/* tools/scenario/read/approvals.h — the lines of a timeline that approve a Canary's manual steps. */
#ifndef COALMINE_SCENARIO_APPROVALS_H
#define COALMINE_SCENARIO_APPROVALS_H

#include "adapters/base/strbuf.h"
#include "engine/spec.h"

/* Append the start of a timeline that deploys v2, as a scenario without a timeline does. */
void approvals_begin_timeline(struct strbuf *out, const char *indent);
/*
 * Append an `approve` entry for each manual step from `weight` on. Each comes so long after
 * `after_ms` that the release has surely reached its step.
 */
void approvals_add(struct strbuf *out, const char *indent, const struct spec *spec, int32_t weight,
                   ms_t after_ms);

#endif
