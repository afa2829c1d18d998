#include "adapters/compare/diff_proof.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/prove/policy.h"

/* A change may touch hundreds of Canaries, so mishaps are left to `prove`. */
#define DIFF_STATES_MAX 50000

void exposure_compare(const struct whatif_source *before, const struct whatif_source *after,
                      struct claim *ret_claim)
{
    const struct prove_options options = {.mishaps = 0, .states_max = DIFF_STATES_MAX};
    const struct proved_canary old_canary = {before->object, &before->canary.spec};
    const struct proved_canary new_canary = {after->object, &after->canary.spec};
    struct policy_verdict v;

    canaries_compare(&new_canary, &old_canary, &options, &v);
    policy_verdict_release(&v);
    *ret_claim = v.claim;
}

void exposure_write_line(struct strbuf *out, const struct claim *c, bool markdown)
{
    strbuf_addf(out, "%s %c", claim_mark(c->verdict), c->text[0] - 'a' + 'A');
    (markdown ? quote_markdown : quote_line)(out, c->text + 1);
    strbuf_adds(out, markdown ? ".\n\n" : ".\n");
}

void exposure_write_json(struct strbuf *out, const struct claim *c)
{
    strbuf_addf(out, "\"proof\":{\"verdict\":\"%s\",\"text\":", claim_verdict_name(c->verdict));
    strbuf_add_json(out, c->text, strlen(c->text));
    strbuf_adds(out, "},");
}
