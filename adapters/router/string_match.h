/*
 * adapters/router/string_match.h — `{exact | prefix | suffix | regex: text}` of a Canary, for meshes
 * that do not know every one of them. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_STRING_MATCH_H
#define COALMINE_ROUTER_STRING_MATCH_H

#include "adapters/base/json_build.h"

/* Convert a string match to a regular expression (RE2) for the whole value. The caller frees it. */
cJSON *string_match_regex(const cJSON *match);
/* Convert suffix matches to regular expressions in a list of Istio's HTTPMatchRequest, in place. */
void string_match_spell_suffixes(cJSON *requests);

#endif
