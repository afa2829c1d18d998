/*
 * tools/audit/selectors/traefik_rules.h — a service's series in Traefik from before it had a
 * Canary. If a rule has only one backend, Traefik names the series after the IngressRoute, and not
 * the Service.
 */
#ifndef COALMINE_AUDIT_TRAEFIK_RULES_H
#define COALMINE_AUDIT_TRAEFIK_RULES_H

#include "tools/audit/selectors/series.h"
#include "tools/audit/base/spool.h"

/*
 * Set series->traefik_target from the IngressRoutes in `spool` that lead to the Canary's Service.
 * Does nothing if there are none, or if `spool` is NULL.
 */
void traefik_rules_find(struct spool *spool, struct arena *arena, struct primary_series *series);

#endif
