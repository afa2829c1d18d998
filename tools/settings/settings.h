/*
 * tools/settings/settings.h — the settings of `simulate --set`. A setting is one combination of the
 * values. Setting 0 is the Canary as written.
 */
#ifndef COALMINE_SETTINGS_SETTINGS_H
#define COALMINE_SETTINGS_SETTINGS_H

#include "tools/args/args.h"
#include "tools/whatif/whatif.h"

#define SETTINGS_MAX 200 /* beside the written one */

struct settings {
    const struct args *args;
    struct arena *arena;
    struct whatif_grid grid;
    size_t count; /* including setting 0 */
    const char *labels[SETTINGS_MAX + 1];
    struct check *schemas;
    cJSON *checked; /* the Canaries that have passed settings_check() */
    cJSON *told;    /* the findings that were printed */
};

/* Read the options --set. Returns 0 or EXIT_USAGE. Call settings_release() in both cases. */
int settings_read(struct settings *s, const struct args *args, struct arena *arena);
void settings_release(struct settings *s);
/*
 * Run `check` on a Canary under every setting, and print what the settings cause. Returns false if
 * that is an error. The names of all metrics and webhooks go into the list `names`, unless it is
 * NULL.
 */
bool settings_check(struct settings *s, const struct document *canary, const char *provider,
                    cJSON *names);
/* Return the Canary under a setting, in `arena`. The Canary must have passed settings_check(). */
struct node *settings_apply(const struct settings *s, size_t setting, const struct document *canary,
                            struct arena *arena);
/* Return a setting as a JSON object with a member for each path. The caller frees it. */
cJSON *settings_json(const struct settings *s, size_t setting);

#endif
