/*
 * tools/init/refit.h — `init` on files that have a Canary. The result is that Canary, with the
 * measured values of the draft. The draft is what `init` would write as a first Canary.
 */
#ifndef COALMINE_INIT_REFIT_H
#define COALMINE_INIT_REFIT_H

#include "tools/init/app.h"

#define JUDGE_ANNOTATION "coalmine.dev/judge"

struct refit {
    const struct app *app;
    const cJSON *old, *draft;
    cJSON *canary;              /* begins as a copy of the old one */
    cJSON *templates;           /* the names of the MetricTemplates that get the draft's query */
    struct strbuf without_data; /* the names of the metrics for which no series was found */
};

/* refit.c: which values come from the draft. */
void refit_canary(struct refit *r);
/* Has `init --queries` written this Canary? */
bool refit_has_queries(const struct object *canary);
cJSON *refit_metrics(const cJSON *canary);
/* The entry of a list with this name, or NULL. */
cJSON *refit_named(const cJSON *list, const char *name);

/* refit_changes.c: one row for each difference. `name` is "" for the Canary. */
void refit_add_changes(const char *name, const cJSON *before, const cJSON *after,
                       struct strbuf *out);
/* One row that names what the result has beyond the draft, or instead of the draft's values. */
void refit_add_kept(const struct refit *r, struct strbuf *out);

/* A document, and the whole file that it stands in. */
struct yaml_source {
    const struct node *root;
    const char *text;
};

/*
 * refit_text.c: write `object` with the lines and comments that it has in `old` or `draft`. A row
 * in `changes` names each comment that is lost, unless `generated` shows that `init` wrote it.
 */
struct rewrite {
    struct arena *arena;
    struct yaml_source old, draft; /* either may be empty */
    const char *generated;
    struct strbuf *out, *changes;
};
void refit_write(const struct rewrite *w, const cJSON *object);

#endif
