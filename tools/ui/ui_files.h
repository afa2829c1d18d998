/* tools/ui/ui_files.h — manifests and scenarios of the command line, for the page's editor. */
#ifndef COALMINE_UI_UI_FILES_H
#define COALMINE_UI_UI_FILES_H

#include "tools/args/args.h"
#include "tools/scenario/scenario.h"
#include "tools/ui/demo.h"
#include "tools/ui/ui.h"

/*
 * Read the files and folders that `words` name into `ret_options`. A manifest may have mistakes,
 * which the dashboard shows. A scenario must be valid; it is simulated and added to the demo,
 * which may be NULL. Prints errors to stderr, and returns an exit code. Free ret_options->checked
 * in any case.
 */
int ui_files_read(const struct args *args, const char *const *words, size_t count,
                  struct arena *arena, struct demo *demo, struct ui_options *ret_options);
/* Print a hint that names the commands which open a database without a cluster. */
void ui_files_point_to_report(const char *path);

#endif
