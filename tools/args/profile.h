/*
 * tools/args/profile.h — --profile, --deviate and --comply, alike for every verb that decides
 * something.
 *
 * Put PROFILE_OPTIONS into the verb's table and call profile_of() once.
 */
#ifndef COALMINE_ARGS_PROFILE_H
#define COALMINE_ARGS_PROFILE_H

#include "tools/args/args.h"
#include "engine/deviation.h"

/* clang-format off */
#define PROFILE_OPTIONS \
    {.name = "profile", .value = "NAME", .choices = "default|flagger-1.44", \
     .fallback = "default", .group = "Profile"}, \
    {.name = "deviate", .value = "NAME", .repeats = true, .group = "Profile"}, \
    {.name = "comply", .value = "NAME", .repeats = true, .group = "Profile"}
/* clang-format on */

/*
 * The deviations that the options ask for, starting from `base` where --profile is absent; options
 * apply in the order in which they stand. Prints a usage error and returns false for an unknown
 * name. ret_name   "default", "flagger-1.44", or "custom" when single deviations were changed; may
 * be NULL
 */
bool profile_of(const struct args *a, struct deviations base, struct deviations *ret_deviations,
                const char **ret_name);
/* Is one of the options there? */
bool profile_is_given(const struct args *a);
/* Do the options leave the deviation `d` on? Reports nothing, because profile_of() does that. */
bool profile_has(const struct args *a, enum deviation d);
/* As profile_of(), for verbs that make objects of a cluster: they take the names of all deviations.
 */
bool profile_of_cluster(const struct args *a, struct deviations *ret_deviations);
/* "default", "flagger-1.44" or "custom". */
const char *profile_name(struct deviations deviations);

#endif
