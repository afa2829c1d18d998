/*
 * adapters/metrics/providers/aws_profile.h — the files in which users of Amazon's programs keep their
 * credentials: ~/.aws/credentials and ~/.aws/config.
 */
#ifndef COALMINE_METRICS_AWS_PROFILE_H
#define COALMINE_METRICS_AWS_PROFILE_H

#include <stdbool.h>

#include "adapters/base/arena.h"

/* The settings of one AWS profile. A setting that is absent is NULL. */
struct aws_profile {
    const char *id, *secret, *token;
    const char *role, *session; /* to be taken on ... */
    const char *source,
        *identity_file;      /* ... with the keys of that profile, or that web identity */
    const char *unsupported; /* the name of a setting that gives credentials in another way */
};

/*
 * Fill the unset fields of `profile` from the section `name` of a credentials or config file. In
 * the config file, all but the default are called [profile NAME]. Returns whether the section
 * exists.
 */
bool aws_profile_read(struct arena *arena, const char *text, const char *name, bool is_config,
                      struct aws_profile *profile);

#endif
