/*
 * tools/admission/review.h — may this Canary enter the cluster?
 *
 * Only a changed policy is reviewed. It is refused for an error of `check`, or for a story in which
 * it breaks the budget. Whatever cannot be decided is admitted with a warning.
 * Source: admission.k8s.io/v1 AdmissionReview.
 */
#ifndef COALMINE_ADMISSION_REVIEW_H
#define COALMINE_ADMISSION_REVIEW_H

#include "adapters/base/clock.h"
#include "adapters/manifest/canary.h"
#include "sim/prove/prove.h"

struct admission_options {
    struct canary_options canary; /* as the operator reads one */
    struct prove_budget budget;
    bool cross_refs_blocked;
    bool warn_only;
    const struct clock *clock;
    ms_t patience_ms; /* for one review */
    /* Is told each refusal and warning, from any thread; or NULL. */
    void (*log)(const char *line);
};

/*
 * Review the Canary in the AdmissionReview `body`, and append the response to `out`. A review that
 * is undecided at `deadline_ms`, a time of options->clock->mono_ms, admits the Canary with a
 * warning. Returns false if `body` is not an AdmissionReview.
 */
bool admission_review(const struct admission_options *options, const char *body, size_t len,
                      ms_t deadline_ms, struct strbuf *out);

#endif
