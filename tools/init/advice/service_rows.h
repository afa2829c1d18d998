/* tools/init/advice/service_rows.h — the summary of several first Canaries, with a row for each. */
#ifndef COALMINE_INIT_SERVICE_ROWS_H
#define COALMINE_INIT_SERVICE_ROWS_H

#include "tools/init/app.h"

/* Append a sentence, without its full stop, that counts the Canaries and names a common mode. */
void apps_headline(struct apps apps, struct strbuf *out);
/* Append the table: each service's steps, its traffic, what is stopped, and how long it takes. */
void apps_summary(struct apps apps, struct strbuf *out);
/* Append, as notes, what the summary of a single Canary says and its row in the table does not. */
void app_summary_notes(const struct app *app, struct strbuf *out);
/* For a chart, append how its services get one verdict, and how long they would wait for it. */
void apps_group_advice(struct apps apps, struct strbuf *out);

#endif
