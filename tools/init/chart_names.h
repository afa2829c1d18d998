/* tools/init/chart_names.h — make a Canary in a chart follow the release's name and namespace. */
#ifndef COALMINE_INIT_CHART_NAMES_H
#define COALMINE_INIT_CHART_NAMES_H

#include "tools/init/app.h"

/*
 * Make a template of a Canary: escape its braces, and replace its names by expressions of Helm. If
 * nothing tells how the chart makes its names, they stay, and `talk` gets a note.
 */
void app_follow_release(const struct app *app, struct strbuf *canary, struct strbuf *talk);

#endif
