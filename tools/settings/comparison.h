/* tools/settings/comparison.h — `simulate --set` and `--start`: each scenario under each setting.
 */
#ifndef COALMINE_SETTINGS_COMPARISON_H
#define COALMINE_SETTINGS_COMPARISON_H

#include "adapters/store/store.h"
#include "tools/files/scenario_file.h"
#include "tools/settings/settings.h"

struct comparison_job {
    struct settings *settings;
    struct scenario_options options;
    struct sim *sim;
    struct record *record;
    bool json, color;
    struct store *store; /* or NULL */
    /* Read a scenario, and print its mistakes. Returns an exit code. */
    int (*read)(void *ctx, const char *path, const struct scenario_options *options,
                struct scenario_file *ret_file);
    /* Put the run in `record` into `store`. Returns false when memory is out. */
    bool (*store_run)(void *ctx, const struct scenario_file *f, const struct scenario_run *run);
    void *ctx;
};

/* Validate all scenarios and settings, run them, and print the results. Returns an exit code. */
int comparison_run(const struct comparison_job *job, const char *const *paths, size_t count);

#endif
