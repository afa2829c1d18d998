/*
 * tools/init/generate/chart_names.h — make a Canary in a chart follow the release's name and
 * namespace.
 */
#ifndef COALMINE_INIT_CHART_NAMES_H
#define COALMINE_INIT_CHART_NAMES_H

#include "tools/init/app.h"

/* The smoke test of `init` calls the new version with this text, and then its host. */
#define SMOKE_CALL "status=$(curl -sS -m 10 -o /dev/null -w '%{http_code}' http://"

/*
 * Make a template of a Canary: escape its braces, and replace the names that `init` writes by
 * expressions of Helm. If nothing tells how the chart makes its names, they stay, and `talk` gets a
 * note. Returns false if the text cannot be edited.
 */
bool app_follow_release(const struct app *app, struct strbuf *canary, struct strbuf *talk);
/* In a chart, append the label with which `-l` selects the first Canaries of a Helm release. */
void app_add_release_label(const struct app *app, struct strbuf *out);

#endif
