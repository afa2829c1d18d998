/* adapters/manifest/policy_cover.h — whether the user has carried a policy over to new objects. */
#ifndef COALMINE_MANIFEST_POLICY_COVER_H
#define COALMINE_MANIFEST_POLICY_COVER_H

#include "adapters/base/json.h"

/* The names of policies of one kind, as JSON lists without repeats. */
struct policy_names {
    cJSON *before; /* those that apply to the old object */
    cJSON *after;  /* those that apply to the object that replaces it */
};

/* Check whether `copy` is `name` with `suffix` at any place, as in "shop-primary-allow". */
bool policy_is_named_after(const char *copy, const char *name, const char *suffix);
/*
 * Does the policy `name`, or a copy of it, apply to the new object? A copy has the name of its
 * original with `suffix` at any place. With `counts`, other names do too, if there are enough of
 * them for all policies that are left behind.
 */
bool policy_is_covered(const char *name, struct policy_names names, const char *suffix,
                       bool counts);
void policy_names_release(struct policy_names names);

#endif
