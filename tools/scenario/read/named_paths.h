/*
 * tools/scenario/read/named_paths.h — the files and folders that the scenarios of one run name. Each is
 * read once, however many scenarios and threads ask for it.
 */
#ifndef COALMINE_SCENARIO_NAMED_PATHS_H
#define COALMINE_SCENARIO_NAMED_PATHS_H

#include "adapters/manifest/lookup.h"
#include "tools/paths/input.h"
#include "tools/paths/left_out.h"

/* Objects without a namespace are filed under this one, because each scenario may choose. */
#define NAMESPACE_UNSTATED "?"

struct named_path {
    const char *word;
    struct objects objects; /* indexed; the summary of each is its document */
    struct input_id *ids;   /* of the files, by their numbers */
    size_t id_count;
    const char *problem; /* why files could not be found or read, or NULL */
    struct diags diags;  /* of parsing them */
    bool has_unlisted;   /* it is a folder whose kustomizations omit one of our objects */
    bool is_handed_out;  /* by scenario_objects() */
    struct named_path *next;
};

struct named_paths;

/*
 * Create an empty cache of paths in `arena`, which nothing else may use while threads use the
 * cache. Returns NULL if memory runs out.
 */
struct named_paths *named_paths_new(struct arena *arena);
/*
 * Return the objects of a file, folder or glob, which is read on the first call. Returns NULL when
 * memory is out.
 */
struct named_path *named_paths_read(struct named_paths *all, const char *word);
/* Register a file from the command line. Call this before the first scenario is read. */
void named_paths_give(struct named_paths *all, const char *file);
bool named_paths_is_given(const struct named_paths *all, const char *file);
/* The command's files are read in two parts, so that a search for a MetricSeries parses little. */
enum given_part { GIVEN_MANIFESTS, GIVEN_SERIES, GIVEN_PARTS };
/*
 * Return the manifests or the MetricSeries in the files from the command line, as `part` selects.
 * Returns NULL if memory runs out.
 */
struct named_path *named_paths_read_given(struct named_paths *all, enum given_part part);
bool named_path_has_file(const struct named_path *p, struct input_id file);
/* Remember that a scenario takes the names of its series from this MetricSeries. */
void named_paths_use_series(struct named_paths *all, const struct document *series);

/* Check whether a scenario used the MetricSeries at this line. Call it after the last scenario. */
bool named_paths_uses_series(const struct named_paths *all, const char *file, uint32_t line);
/*
 * List the inputs that were left out while reading paths, in any order and with repetitions. Call
 * it after the last scenario.
 */
const struct left_out *named_paths_left_out(const struct named_paths *all);
/*
 * Check whether a scenario has named the file of an item that is unlisted or in a base, so that it
 * is not left out after all. Call it after the last scenario.
 */
bool named_paths_cover(const struct named_paths *all, const struct left_out *item);

#endif
