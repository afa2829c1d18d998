/* tools/ui/ui_files.h — manifests and scenarios of the command line, for the page's editor. */
#ifndef COALMINE_UI_UI_FILES_H
#define COALMINE_UI_UI_FILES_H

#include "tools/args/args.h"
#include "tools/scenario/scenario.h"
#include "tools/ui/demo.h"
#include "tools/ui/ui.h"

/*
 * Files and folders, into the files of `ret_options`. A manifest is taken as it is, mistakes
 * and all: the page shows them. A scenario must be sound; it is played, and recorded for the demo.
 * Returns an exit code; what is wrong is on stderr. Free `checked` of the options in any case.
 */
int ui_files_read(const struct args *args, const char *const *words, size_t count,
                  struct arena *arena, struct demo *demo, struct ui_options *ret_options);

#endif
