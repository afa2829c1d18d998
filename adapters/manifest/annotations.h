/*
 * adapters/manifest/annotations.h — what a Canary says beyond Flagger's fields.
 *
 * These settings are annotations, so that the same file stays valid for Flagger. Profile
 * flagger-1.44 refuses in-place, series and route-filters, and ignores the others. To add one,
 * write a row below, its function, and a row in docs/reference/annotations.md. Judges have one
 * annotation for each metric: judge_spec.h.
 */
#ifndef COALMINE_MANIFEST_ANNOTATIONS_H
#define COALMINE_MANIFEST_ANNOTATIONS_H

#include "adapters/manifest/reader.h"
#include "engine/spec.h"

#define ANNOTATION_PREFIX "coalmine.dev/"
#define ANNOTATION_BLANKS " \n" /* all that annotation_take_text() leaves */
#define FILTERS_ANNOTATION ANNOTATION_PREFIX "route-filters"
#define ROUTE_KIND_ANNOTATION ANNOTATION_PREFIX "route-kind"
#define TESTERS_ANNOTATION ANNOTATION_PREFIX "testers"

/* clang-format off */
/*
 * X(name, annotation_read_..., anonymous), read in this order after the spec. `anonymous` says that
 * the value holds no name of the user's, so that an anonymous scenario keeps it.
 */
#define POLICY_ANNOTATIONS(X) \
    X("in-place"           , in_place        , true)  \
    X("weight-by"          , weight_by       , true)  \
    X("replicas"           , replicas        , true)  \
    X("series"             , series          , false) \
    X("metric-error-budget", error_budget    , true)  \
    X("group"              , group           , false) \
    X("group-namespaces"   , group_namespaces, false) \
    X("git-path"           , git_path        , false) \
    X("git-secret"         , git_secret      , false) \
    X("observe-only"       , observe_only    , false) \
    X("restarts"           , restarts        , true)  \
    X("rollback"           , rollback        , true)  \
    X("route-filters"      , route_filters   , false) \
    X("step-lengths"       , step_lengths    , true)  \
    X("testers"            , testers         , false) \
    X("watch"              , watch           , true)  \
    X("warm-up"            , warm_up         , false) \
    X("quick-revert"       , quick_revert    , true)  \
    X("window"             , window          , true)
/* clang-format on */

/* One annotation that is being read. */
struct annotation {
    struct reader *reader;
    const struct node *node;
    const struct place *at;
    const char *text;
    const struct node *canary; /* the whole document; NULL for a judge */
};

#define ANNOTATION_FUNCTION(name, id, anonymous)                                                   \
    void annotation_read_##id(const struct annotation *a, struct spec *s);
POLICY_ANNOTATIONS(ANNOTATION_FUNCTION)
#undef ANNOTATION_FUNCTION

/* Add an error at the annotation's value. `hint` may be NULL. Returns false. */
bool annotation_wrong(const struct annotation *a, const char *hint, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* If the Canary uses in-place mode, report that it cannot have `what`, and return true. */
bool annotation_needs_copy(const struct annotation *a, const struct spec *s, const char *what);
/*
 * Read the next nonempty item of `*rest`, up to any of `separators`, and advance `*rest` past it.
 * Returns a trimmed copy in the reader's arena, or NULL after the last item.
 */
char *annotation_next(const struct annotation *a, const char **rest, const char *separators);
/*
 * Read the next NAME=VALUE setting of `*rest`, and advance `*rest` past it. Any of `separators`
 * ends a setting, except around `=`, after a comma, and within a duration. Returns a copy in the
 * reader's arena, or NULL after the last setting.
 */
char *annotation_next_setting(const struct annotation *a, const char **rest,
                              const char *separators);
/*
 * Set a->text to a trimmed copy of `text`, with tabs and Unicode spaces turned into ASCII spaces.
 * If the text is too long, report an error and return false.
 */
bool annotation_take_text(struct annotation *a, const char *text);
/* Return a writable pointer to a metric of the analysis, for an annotation that changes it. */
struct metric_spec *annotation_metric(struct spec *s, uint32_t index);
/* Add the error that the analysis has no metric of this name. */
void annotation_unknown_metric(const struct annotation *a, const struct analysis_spec *analysis,
                               const char *name);

/* Can coalmine.dev/testers have this header and value? */
bool testers_can_send(const char *header, const char *value);
/*
 * Report an error and drop the warm-up if it would use up the progress deadline or a statistical
 * test's max-wait. Call this after the judge annotations have been read.
 */
void annotation_limit_warm_up(const struct annotation *a, struct spec *s);
/* Make a request-mean-duration without a bound relative. Call this after the judges, too. */
void annotation_mark_relative(struct spec *s);

/* The full keys of the table, then NULL. */
extern const char *const annotation_keys[];
/*
 * Is this annotation part of the release policy, like the spec? The coalmine.dev/judge*
 * annotations, which set up statistical tests, count too.
 */
bool is_policy_annotation(const char *key);

struct template_query;
/* Read metadata.annotations of a Canary whose spec has been read. */
void annotations_read(struct reader *r, const struct node *root,
                      const struct template_query *templates, struct spec *spec);

#endif
