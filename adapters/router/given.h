/*
 * adapters/router/given.h — whose a field is.
 *
 * An annotation on each object records what the operator has written there for the Canary or for
 * the user's Ingress. What is recorded follows its source, and goes when the source drops it.
 * Everything else is the user's, and stays. The record is a JSON object with these members:
 *
 *   labels, annotations   their keys
 *   spec                  names of settings, such as "retries", where the user may have some too
 *   ports                 of a Service that the user made (port_owners.h)
 *   differs               of a canary Ingress (ingress.c)
 */
#ifndef COALMINE_ROUTER_GIVEN_H
#define COALMINE_ROUTER_GIVEN_H

#include "adapters/base/json.h"

#define GIVEN_ANNOTATION "coalmine.dev/given"

/*
 * Record which labels and annotations the operator sets, by adding their keys to `annotations` as
 * GIVEN_ANNOTATION. Does nothing if both maps are empty.
 */
void given_list(const cJSON *labels, cJSON *annotations);
/* Add what others wrote on the `live` object to the labels and annotations that it shall have. */
void given_keep_others(const cJSON *live, cJSON *labels, cJSON *annotations);

/* Read one member of the record of `live`. Returns NULL if there is none. The caller frees it. */
cJSON *given_read(const cJSON *live, const char *member);
/* Set one member of the record in `annotations`; an empty `value` removes it. Takes it over. */
void given_write(cJSON *annotations, const char *member, cJSON *value);
/* Does the record of `live` list this setting of its spec? */
bool given_has_setting(const cJSON *live, const char *setting);

#endif
