/*
 * tools/diff/diff_corpus.h — the releases of a corpus of scenarios under two policies: how each
 * ends, when, and at what cost. For coalmine diff.
 */
#ifndef COALMINE_COMPARE_DIFF_CORPUS_H
#define COALMINE_COMPARE_DIFF_CORPUS_H

#include "tools/diff/diff_proof.h"
#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

/* How one release ended under one policy. */
struct corpus_end {
    const char *why; /* it could not be played, and why; NULL = it was */
    enum phase phase;
    bool gone;
    ms_t settled_ms, outage_ms;
    uint32_t checks, failed_checks; /* each metric counts */
    uint32_t failed_intervals;      /* the failed checks, as `threshold` counts them */
    uint32_t succeeded, failed;
    int highest;     /* weight of the canary */
    int64_t exposed; /* percent times ms */
    bool has_users;  /* the scenario has a model of traffic: the next counts */
    double bad;      /* failed requests of users, of the canary */
    bool assumes;    /* corpus_play_version(): a metric that may see errors was not judged */
};

enum corpus_change {
    CORPUS_ENDS,    /* otherwise: another phase, or another number of promotions */
    CORPUS_UNKNOWN, /* one of the policies cannot be played */
    CORPUS_COSTS,   /* the same end at another time, or at another cost */
    CORPUS_SAME
};
struct corpus_row {
    const char *file, *title, *run; /* run: of its `runs:`, NULL = the only one */
    enum corpus_change change;
    const char *doubt; /* why its values cannot show the whole edit, or NULL */
    bool has_export;
    bool is_own; /* see struct corpus */
    struct corpus_end a, b;
};
struct corpus {
    struct arena *arena;
    struct named_paths *const *paths; /* for the first and the second policy */
    struct corpus_row *rows; /* by change, then in the order of the files */
    size_t count, cap;
    size_t changes[CORPUS_SAME + 1]; /* how many of each */
    const char *only;                /* scenarios with a Canary of this name; NULL = all */
    /* Where some have a Canary of this name, they alone count, and the others are counted: a folder
     * may hold the releases of several services. NULL = all count. */
    const char *own;
    size_t others;
    bool only_reads; /* find mistakes in the scenarios, but simulate nothing */
};

/* Add the scenarios of a file or a folder to the list `files`. Returns 0 or an exit code. */
int corpus_find(cJSON *files, const char *path, const struct scenario_options *options);
/*
 * Simulate those scenarios with both Canaries. `options` has no Canary, and the second policy's
 * paths. Returns 0 or an exit code after telling what is wrong; a scenario that cannot be read by
 * itself is an error, one that a policy does not fit is a row.
 */
int corpus_add(struct corpus *c, const cJSON *files, const struct scenario_options *options,
               struct exposure_side a, struct exposure_side b);
/*
 * Play one release whose new version is as this text of a scenario says, such as "{errors: 5%}".
 * `options` has a healthy service. Returns false if it cannot be played.
 */
bool corpus_play_version(const char *version, struct scenario_options options,
                         const struct exposure_side *policy, struct corpus_end *ret_end);
/* When all are added: sort and count. */
void corpus_finish(struct corpus *c);
void corpus_release(struct corpus *c);

/* At most `room` characters of releases; what does not fit is counted. */
void corpus_write_markdown(struct strbuf *out, const struct corpus *c, size_t room);
/*
 * Append, as Markdown, why an export or a scenario with a different result cannot show the whole
 * edit. corpus_write_markdown() does that for the other scenarios.
 */
void corpus_write_major_doubts(struct strbuf *out, const struct corpus *c);
void corpus_write_text(struct strbuf *out, const struct corpus *c);
/* `"corpus":{…}`, for the inside of an object. */
void corpus_write_json(struct strbuf *out, const struct corpus *c);

#endif
