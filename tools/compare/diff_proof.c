#include "tools/compare/diff_proof.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "tools/compare/diff_losses.h"
#include "tools/prove/policy.h"

/* A change may touch hundreds of Canaries, so mishaps are left to `prove`. */
#define DIFF_STATES_MAX 50000

void exposure_compare(struct exposure_side before, struct exposure_side after,
                      struct claim *ret_claim)
{
    const struct prove_options options = {
        .mishaps = 0, .states_max = DIFF_STATES_MAX, .allows_later_timeout = true};
    cJSON *old_templates = manifests_templates(before.files, before.doc);
    cJSON *new_templates = manifests_templates(after.files, after.doc);
    const struct proved_canary old_canary = {before.source->object, &before.source->canary.spec,
                                             old_templates};
    const struct proved_canary new_canary = {after.source->object, &after.source->canary.spec,
                                             new_templates};
    struct policy_verdict v;

    canaries_compare(&new_canary, &old_canary, &options, &v);
    policy_verdict_release(&v);
    *ret_claim = v.claim;
    json_free(old_templates);
    json_free(new_templates);
}

void exposure_write_line(struct strbuf *out, const struct claim *c, const char *remark,
                         bool markdown)
{
    if (c->verdict == CLAIM_BROKEN) {
        loss_write(out, &(struct loss){.sentence = c->text, .is_shown = true}, markdown);
        return;
    }
    strbuf_addf(out, "%s %c", claim_mark(c->verdict), c->text[0] - 'a' + 'A');
    (markdown ? quote_markdown : quote_line)(out, c->text + 1);
    strbuf_addf(out, ".%s%s%s", *remark ? " " : "", remark, markdown ? "\n\n" : "\n");
}

void exposure_write_limits(struct strbuf *out, const struct claim *c, bool markdown)
{
    strbuf_adds(out, "Not covered: ");
    if (c->exceptions & EXCEPT(FEW_REQUESTS))
        strbuf_adds(out, "a rollback for too few requests (it can come later), ");
    strbuf_add_exceptions(out, c->exceptions & ~EXCEPT(FEW_REQUESTS));
    strbuf_adds(out, markdown ? ".\n\n" : ".\n");
}

void exposure_write_json(struct strbuf *out, const struct claim *c)
{
    cJSON *ids = claim_exception_ids(c);

    strbuf_addf(out, "\"proof\":{\"verdict\":\"%s\",\"text\":", claim_verdict_name(c->verdict));
    strbuf_add_json(out, c->text, strlen(c->text));
    strbuf_adds(out, ",\"exceptions\":");
    json_add_to(out, ids);
    strbuf_adds(out, "},");
    json_free(ids);
}
