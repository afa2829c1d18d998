/* tools/diff/diff_proof.h — the line of `diff` that says whether a change can expose users more.
 */
#ifndef COALMINE_COMPARE_DIFF_PROOF_H
#define COALMINE_COMPARE_DIFF_PROOF_H

#include "tools/files/manifests.h"
#include "tools/whatif/whatif.h"
#include "sim/prove/prove.h"

/* A Canary as it was or as it will be. */
struct exposure_side {
    const struct whatif_source *source;
    const struct manifests *files;
    const struct document *doc;
};
struct diff_pair;
/*
 * Try to prove that `after` gives a version no more traffic than `before` on the same answers, and
 * store the outcome in `ret_claim`. Both have the metrics of `p`. The worst cases and the
 * counterexample are left to `coalmine prove --against`.
 */
void exposure_compare(const struct diff_pair *p, struct exposure_side before,
                      struct exposure_side after, struct claim *ret_claim);
/* Append the claim with its mark. `remark` is a sentence that follows it, or "". */
void exposure_write_line(struct strbuf *out, const struct claim *c, const char *remark,
                         bool markdown);
/* Append the line that says what a proved claim does not cover. */
void exposure_write_limits(struct strbuf *out, const struct claim *c, bool markdown);
/* Append the JSON member "proof", followed by a comma. */
void exposure_write_json(struct strbuf *out, const struct claim *c);

#endif
