/* tools/report/page_cause.h — the top of a run's page: how the last release ended, and why. */
#ifndef COALMINE_REPORT_PAGE_CAUSE_H
#define COALMINE_REPORT_PAGE_CAUSE_H

#include "tools/report/page_parts.h"

/* ?1 = run, ?2 = Canary; the rollout that the page is about, or 0 if none has begun. */
#define LAST_ROLLOUT "(SELECT ifnull(max(rollout), 0) FROM rollouts WHERE run = ?1 AND canary = ?2)"
/* Its calls of webhooks, with those of the wait at a confirm-rollout gate before it began. */
#define LAST_HOOKS                                                                                 \
    "hooks WHERE run = ?1 AND canary = ?2 AND (rollout = " LAST_ROLLOUT                            \
    " OR type <> 'post-rollout' AND at_ms > (SELECT ifnull(max(ended_ms), 0) FROM rollouts "       \
    "WHERE run = ?1 AND canary = ?2 AND rollout < " LAST_ROLLOUT "))"

/* Fill the slots "headline", "mood" and "why". `change` names the versions, or is NULL. */
void page_add_cause(struct page *p, const char *change);

#endif
