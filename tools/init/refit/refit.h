/*
 * tools/init/refit/refit.h — `init` on files that have a Canary. The result is that Canary, with
 * the measured values of the draft. The draft is what `init` would write as a first Canary.
 */
#ifndef COALMINE_INIT_REFIT_H
#define COALMINE_INIT_REFIT_H

#include "tools/init/app.h"
#include "tools/init/objects/canary_json.h"

struct refit {
    const struct app *app;
    const cJSON *old, *draft;
    cJSON *canary;              /* begins as a copy of the old one */
    cJSON *templates;           /* the names of the MetricTemplates that get the draft's query */
    struct strbuf without_data; /* the names of the metrics for which no series was found */
    unsigned skipped;           /* a bit for each part that would make the Canary invalid */
    bool has_new_duration;      /* request-duration has taken the draft's measurement */
};

/*
 * refit.c: build r->canary, the existing Canary updated from the newly generated r->draft. A new
 * metric or warm-up that would make it invalid is skipped, and gets a line in `left_out`.
 */
void refit_canary(struct refit *r, struct strbuf *left_out);
/* Append a row if the refit bounds a lower percentile of the latency than before, or its mean. */
void refit_add_percentile(const struct refit *r, struct strbuf *out);

/*
 * refit_changes.c: append one row for each difference between `before` and `after`. `name` is the
 * object's name, or "" for the Canary.
 */
void refit_add_changes(const char *name, const cJSON *before, const cJSON *after,
                       struct strbuf *out);
/*
 * Append a row that names the analysis settings and coalmine.dev annotations that were kept from
 * the existing Canary, although a newly generated one lacks them or has other values.
 */
void refit_add_kept(const struct refit *r, struct strbuf *out);

/*
 * refit_comments.c: append the document `edited` to `out`, without those parts of init's YAML
 * comments that the edit of `old` has made untrue.
 */
void refit_copy_without_outdated(const struct refit *r, const char *old, const char *edited,
                                 struct strbuf *out);
/* Append a row for each of the user's comments in `removed`, the YAML that an edit has deleted. */
void refit_add_lost_comments(struct arena *arena, const char *removed, struct strbuf *out);

#endif
