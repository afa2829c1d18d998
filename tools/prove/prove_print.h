/* tools/prove/prove_print.h — what `prove` has found for one Canary, for people and for programs.
 */
#ifndef COALMINE_PROVE_PROVE_PRINT_H
#define COALMINE_PROVE_PROVE_PRINT_H

#include "adapters/base/strbuf.h"
#include "sim/prove/prove.h"

struct proof_report {
    const struct spec *spec;
    const char *file;
    uint32_t mishaps;
    bool ended_at_story; /* --against looks no further than the first story */
    bool has_slow_pods;  /* the durations name or include an estimate for them */
    struct proof proof;
    const char *stories[PROOF_CLAIMS_MAX]; /* the file of each claim, or NULL */
    const char *old_story;                 /* with --against, or NULL */
    /* What Flagger's rules would change; see proof_compare_with_flagger. */
    bool knows_flagger, flagger_is_incomplete;
    uint32_t flagger_breaks, flagger_changes; /* claims that hold here */
    uint32_t flagger_breaks_rules;            /* of the broken ones, those that share one line */
};

/* Prove the Canary again as Flagger would run it, and count the claims that end differently. */
void proof_compare_with_flagger(struct proof_report *r, const struct spec *as_flagger,
                                const struct prove_options *options);

struct proof_style {
    bool all_rules; /* else the rules of the engine that hold share one line */
    bool wide;      /* name every assumption */
    bool color;
};
void proof_print_text(struct strbuf *out, const struct proof_report *r, struct proof_style style);
void proof_print_json(struct strbuf *out, const struct proof_report *r); /* an object */

#endif
