/*
 * tools/suite/rollouts.h — the test of an Argo Rollout: the findings of `check --argo`, and then
 * the four releases of the Canary that `convert` makes of it.
 */
#ifndef COALMINE_SUITE_ROLLOUTS_H
#define COALMINE_SUITE_ROLLOUTS_H

#include "tools/argo/convert.h"
#include "tools/check/check.h"
#include "tools/suite/test_suite.h"

struct rollout_finding {
    struct finding finding;
    bool is_claimed; /* by a Rollout */
    struct rollout_finding *next;
};

/* A list of findings about Argo objects. {0} is an empty list. */
struct rollout_findings {
    struct rollout_finding *first, *last;
};
/* Keep a finding about an object of Argo for as long as `arena`. */
void rollout_findings_add(struct rollout_findings *all, struct arena *arena,
                          const struct finding *f);

struct rollout_test {
    struct manifests files; /* the Canary, and then what it needs; empty if it is not simulated */
    struct argo_doubts doubts;
    const char *unlike_canary; /* why Argo may promote what the Canary stops, or NULL */
    size_t own_notes_len;      /* the notes up to here are about the Rollout itself */
};

/*
 * Prepare a Rollout's test case from its conversion to a Canary, `made`. The case fails at once if
 * `check --argo` has found an error.
 */
void rollout_prepare(struct suite *s, struct test_case *c, const struct argo_made *made,
                     const struct rollout_findings *findings);
void suite_test_rollout(struct player *p, struct test_case *c);
/*
 * Return why Argo may pass a release that the converted Canary rolled back, or NULL. `check` is the
 * metric check that failed, and may be NULL.
 */
const char *rollout_may_pass(const struct rollout_test *r, const struct check_row *check);

#endif
