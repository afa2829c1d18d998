/*
 * tools/status/hide.h — what the operator's dashboard withholds from viewers without a login.
 *
 * Nothing here guesses what a password looks like. The values that a Canary hands on, and the
 * responses that its Events and status quote, are removed as they enter the dashboard. Of a
 * denial, its subject and our own sentence stay (adapters/base/denial.h).
 */
#ifndef COALMINE_STATUS_HIDE_H
#define COALMINE_STATUS_HIDE_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/spec.h"

/* Withhold the Canary's values, and the errors in its conditions Held and Routed, in place. */
void hide_in_canary(cJSON *canary);
/*
 * Return an Event's message up to where it quotes a server. The operator records that place as
 * `own_bytes`. If it is -1, only the known wordings of the engine are shown, up to their error.
 */
const char *hide_quote(struct arena *arena, const struct spec *spec, const char *message,
                       int64_t own_bytes);

#endif
