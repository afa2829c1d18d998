/* tools/diff/diff_pair.h — one Canary before and after a change, played both ways and compared.
 */
#ifndef COALMINE_COMPARE_DIFF_PAIR_H
#define COALMINE_COMPARE_DIFF_PAIR_H

#include "tools/diff/diff_corpus.h"
#include "tools/diff/diff_losses.h"
#include "tools/diff/diff_pace.h"
#include "tools/diff/diff_pods.h"
#include "tools/diff/diff_proof.h"
#include "tools/diff/diff_record.h"
#include "tools/suite/test_suite.h"
#include "tools/whatif/args.h"

#define DIFF_BAD_ERRORS 0.05 /* a release with this many errors is never called healthy */

struct side {
    const char *file;
    const char *invalid_series; /* the file of its MetricSeries, if that has an error */
    const char *limit;          /* what is too large to get figures, or NULL */
    struct whatif_setup setup;
    struct whatif_result *results;
    size_t count;
    bool unknown;        /* there are no figures */
    bool blind;          /* ... because they would depend on something that is not modelled */
    bool is_suspended;   /* in the files; `setup` has the policy as it runs afterwards */
    bool has_usual_row;  /* the first error rate of the grid is that of a MetricSeries */
    bool has_night_rows; /* the second request rate of the grid is that of its nights */
    const struct history *week; /* the saved week, if the results are of it; else NULL */
    uint32_t week_runs;      /* with `week`: the number of healthy releases; 0 = as --runs says */
    struct whatif_end *ends; /* with `week`: of each healthy release */
    unsigned assumptions;    /* enum assumption: what the healthy rows rest on */
};

struct diff_pair {
    const char *name; /* NAMESPACE/NAME of the Canary */
    bool is_new;      /* there was none before that could be played: `a` is empty */
    bool was_wrong;   /* there was one, and it was not valid */
    cJSON *edits;     /* see diff_edits.h; NULL if there was none before */
    bool edits_only_service, edits_only_alerts;
    bool has_new_findings; /* `check` has some, in any object, so no verdict gets a ✓ */
    cJSON *gone_findings;  /* see gone_findings_between(); NULL if there was none before */
    bool has_repair;       /* a metric could never pass, so the old figures are no baseline */
    size_t row_lost_without_errors; /* from 1: it has worsened at any error rate; 0 = none */
    bool has_user_rpm;     /* the option was given */
    struct test_case test; /* of a new Canary */
    struct side a, b;
    struct whatif_source baseline; /* with `has_repair`: the old Canary without that metric */
    struct claim exposure;
    struct pace_change pace;
    struct pod_change pods;
    struct losses losses;
    struct first_errors first_errors; /* of the new side */
    struct corpus corpus;
    struct recorded_change record;
};

/*
 * Fill `p->losses` with what the change makes worse. Call it after both sides are simulated.
 * Returns 0 or an error of whatif_run.
 */
int diff_find_losses(struct diff_pair *p, const struct scenario_options *options,
                     const struct exposure_side *a, const struct exposure_side *b);
/* Fill `p->first_errors`. Call it after the new side is simulated. */
void diff_find_first_errors(struct diff_pair *p);
/*
 * Check whether the new policy may be worse: a table row has worsened, a loss was found, the proof
 * has a counterexample beside a change of pace, or a scenario or recorded release ends differently.
 * Healthy releases that are lost only at an assumed error rate do not count.
 */
bool diff_is_worse(const struct diff_pair *p);
bool diff_is_shown_worse(const struct diff_pair *p); /* there is a ✗ */
/* Return why the figures of the new side, or else of the old one, are not known; or NULL. */
const char *diff_not_known(const struct diff_pair *p);

/* Check whether saved series could change the mark. */
bool diff_needs_series(const struct diff_pair *p);

/* Write the worst consequence of the edits, or the test result of a new Canary. */
void diff_write_verdict(struct strbuf *out, const struct diff_pair *p, bool markdown);
/*
 * Append the details as Markdown: other consequences, the scenarios and recorded releases that go
 * differently, and the table of figures. The scenarios may take `room` characters; those that do
 * not fit are only counted.
 */
void diff_write_markdown(struct strbuf *out, const struct diff_pair *p, size_t room);
void diff_write_text(struct strbuf *out, const struct diff_pair *p);
void diff_write_json(struct strbuf *out, const struct diff_pair *p); /* without braces */

#endif
