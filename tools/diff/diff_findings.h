/* tools/diff/diff_findings.h — the errors and warnings of `check` that a change adds or ends. */
#ifndef COALMINE_COMPARE_DIFF_FINDINGS_H
#define COALMINE_COMPARE_DIFF_FINDINGS_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/lookup.h"

struct finding;

/* The errors and warnings of the old or the new files. All zero is an empty list. */
struct side_findings {
    struct kept_finding *first, *last;
};

/* Copy a finding into `arena` and append it, unless it is an info. */
void side_findings_add(struct side_findings *all, struct arena *arena, const struct finding *f);
/* Find the object of each finding in `files`, which were read from the argument `root`. */
void side_findings_locate(struct side_findings *all, const struct manifests *files,
                          const char *root);
/*
 * Build a list with an item for each rule and severity that `after` has more often than `before`,
 * with the errors first. Only the counts decide, so an old finding may move or change its text.
 * The caller frees the list.
 */
cJSON *new_findings_between(struct side_findings *before, struct side_findings *after);
bool new_findings_have_error(const cJSON *list);
/* Append a line with a ✗ or a ? for each item. */
void new_findings_write(struct strbuf *out, const cJSON *list, bool markdown);

/* Check whether `check` has an error that says that this metric of `canary` can never pass. */
bool side_findings_fail_metric(const struct side_findings *all, const struct document *canary,
                               uint32_t metric);
/*
 * Build a list of the IDs of the rules that have findings in `old_canary`, and none in
 * `new_canary`. With `counts_all_files`, add those that had findings in any object, and now have
 * none at all. The caller frees the list.
 */
cJSON *gone_findings_between(const struct side_findings *before, const struct document *old_canary,
                             const struct side_findings *after, const struct document *new_canary,
                             bool counts_all_files);
/* Append a line without a mark that names these rules, unless there are none. */
void gone_findings_write(struct strbuf *out, const cJSON *list, bool markdown);

#endif
