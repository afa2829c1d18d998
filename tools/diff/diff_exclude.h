/* tools/diff/diff_exclude.h — the Canaries that a change hides with `exclude` in .coalmine.yaml. */
#ifndef COALMINE_COMPARE_DIFF_EXCLUDE_H
#define COALMINE_COMPARE_DIFF_EXCLUDE_H

#include "adapters/base/json.h"
#include "tools/diff/diff_inputs.h"

/*
 * Return the globs of `exclude` in the .coalmine.yaml of `folder`, in a list that ends with
 * nullptr. Mistakes in that file are ignored, because the reader of the manifests reports them.
 */
[[nodiscard]] const char *const *exclude_read(struct arena *arena, const char *folder);
/*
 * Return a list of the files with a valid Canary that in->exclude hides, and the old side's
 * settings did not. The list is empty if those settings are not known. The caller frees it.
 */
[[nodiscard]] cJSON *exclude_find_new(const struct diff_inputs *in);
/* Append a ✗ for the result of exclude_find_new(), unless it is empty. */
void exclude_write_new(struct strbuf *out, const cJSON *files, bool markdown);

#endif
