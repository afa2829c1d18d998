/* tools/scenario/read/export_file.h — reads the file of an export, once for all who ask for it. */
#ifndef COALMINE_TOOLS_SCENARIO_EXPORT_FILE_H
#define COALMINE_TOOLS_SCENARIO_EXPORT_FILE_H

#include "tools/scenario/exports.h"

/* The files that have been read, for a command that loads a scenario many times. */
struct export_files {
    struct arena *arena; /* must outlive the scenarios */
    struct known_export *first;
};

enum export_format { EXPORT_CSV, EXPORT_PROMETHEUS, EXPORT_OPENMETRICS };

/* How to read a file. */
struct export_form {
    enum export_format format;
    const char *selector;    /* of the column or series; or NULL */
    double factor;           /* to the metric's unit; 0 = the scenario states none */
    const struct node *unit; /* the field that states it */
};

/*
 * Set the samples of `e`, and replace its path with that from the working directory. Returns false
 * after reporting an error, or if memory is out.
 */
struct loader;
bool export_file_read(struct loader *l, const struct export_form *form, struct metric_export *e);

#endif
