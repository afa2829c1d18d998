/* tools/settings/starts.h — `simulate --start any`: a release at every minute of an export. */
#ifndef COALMINE_SETTINGS_STARTS_H
#define COALMINE_SETTINGS_STARTS_H

#include "tools/settings/trial.h"

struct starts {
    size_t rolled_back, promoted, undecided;
    size_t outside_window;   /* minutes at which the release window is closed */
    bool lacks_room;         /* no promotion fits into the export, so a rate would mislead */
    char first_rollback[40]; /* the time of that start, as `clock` takes it; or "" */
};

/* Return why this run has only its own start, such as "it has no export", or NULL. */
const char *starts_obstacle(const struct scenario *s, const struct scenario_run *run);
/* Count the minutes that all exports cover. The scenario must have an export. */
size_t starts_possible(const struct scenario *s);
/* Run a trial from each minute, and overwrite its record. Returns false when memory is out. */
bool starts_run(const struct trial *t, struct starts *ret_starts);

static inline size_t starts_total(const struct starts *s)
{
    return s->rolled_back + s->promoted + s->undecided + s->outside_window;
}
/* Append the counts, and the rate of rollbacks if there is one. */
void starts_say(struct strbuf *out, const struct starts *s);
/* The same as JSON, which the caller frees. Returns NULL if there were no starts. */
cJSON *starts_json(const struct starts *s);

#endif
