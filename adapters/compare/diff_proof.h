/* adapters/compare/diff_proof.h — the line of `diff` that says whether a change can expose users more.
 */
#ifndef COALMINE_COMPARE_DIFF_PROOF_H
#define COALMINE_COMPARE_DIFF_PROOF_H

#include "adapters/whatif/whatif.h"
#include "sim/prove/prove.h"

/* The claim has no story: `coalmine prove --against` writes that. */
void exposure_compare(const struct whatif_source *before, const struct whatif_source *after,
                      struct claim *ret_claim);
void exposure_write_line(struct strbuf *out, const struct claim *c, bool markdown);
void exposure_write_json(struct strbuf *out, const struct claim *c); /* a member, and a comma */

#endif
