/*
 * tools/check/state.h — what a check holds between its files; for check.c, object.c, finding.c,
 * outcome.c, variables.c and config.c alone. Rules see internal.h.
 */
#ifndef COALMINE_CHECK_STATE_H
#define COALMINE_CHECK_STATE_H

#include "adapters/manifest/objects.h"
#include "tools/check/internal.h"
#include "tools/paths/left_out.h"

enum {
    SOURCE_BYTES_MAX = 300, /* of a line kept with a finding */
    FINDINGS_MAX = 10000
};

/* The schemas we enforce, compiled when the first document of their kind is met. */
struct crd {
    const char *name; /* of the embedded file */
    struct schema *schema;
    bool failed;
};
enum { CRD_CANARY, CRD_METRIC_TEMPLATE, CRD_ALERT_PROVIDER, CRD_METADATA, CRD_COUNT };

struct baseline_entry {
    uint64_t hash;
    uint32_t count; /* how many more findings it covers */
    const char *file, *id, *what;
};

struct check {
    struct check_options options;
    struct arena *keep;  /* findings, file names, schemas: as long as the check */
    struct arena *doc;   /* the tree of one document */
    struct arena *piece; /* reading errors of one piece */
    struct crd crds[CRD_COUNT];
    struct cross *cross;
    struct suppressions *suppressions;
    struct ladder_cache *ladders;
    char good_url[128]; /* the last valid one, because most webhooks call the same load tester */
    const char **files;
    size_t file_count, file_cap;
    struct file_home home; /* of the current file */
    bool home_said;        /* for the next one */

    /* the piece under way */
    const char *source;
    size_t source_len;
    uint32_t line_base;
    bool may_vary;                   /* it has a sign of a variable */
    const struct document *document; /* NULL between documents */
    uint32_t cursor_line;            /* line of the piece at ... */
    size_t cursor_at;                /* ... this offset; both at or before the current document */

    struct finding *items;
    uint32_t *item_files;
    size_t count, cap, dropped;
    struct findings result;
    uint64_t order;
    bool no_memory;

    enum severity severities[RULE_COUNT];
    bool is_severity_configured[RULE_COUNT];
    struct baseline_entry *baseline;
    size_t baseline_count;

    /* the scenario of the current file, if it has one */
    bool scenario_seen;
    bool by_chance; /* the file was met in a folder */
    bool foreign;   /* and belongs to another program */
    struct patch *patches;
    uint32_t scenario_line, scenario_end; /* its lines of the file */
    size_t scenarios;                     /* in all files */

    bool has_content; /* the current file */
    struct left_outs left_out;
    struct left_outs unreadable; /* foreign files, until all Canaries are known */
    size_t encrypted_canaries;
    bool has_nameless[KIND_COUNT]; /* an encrypted object that any reference may mean */
    struct objects series,
        targets;         /* the MetricSeries, and the names by which Canaries seek them */
    struct objects argo; /* with the option: Argo's objects and those around them, in `keep` */

    size_t documents, argo_documents;
    const char *fragment_hint;
    size_t kind_counts[KIND_COUNT], argo_counts[3];
    struct kind_count *others; /* kinds that are not ours, by name */
    size_t other_count, other_cap;
    struct kind_count kinds[KIND_COUNT + 69];
    size_t kind_count;
};

/* Start a file: findings are of it until the next. 0 or -ENOMEM. */
int check_begin_file(struct check *c, const char *file);
/* Start a piece of it, after `line_base` lines. */
void check_begin_piece(struct check *c, const char *bytes, size_t len, uint32_t line_base);
/* Offset of a line of the piece (from 1), searched from the current document on. */
size_t check_line_offset(struct check *c, uint32_t line);
/* A finding at a place of the current piece. */
void check_find_here(struct check *c, enum severity severity, enum rule_id rule, uint32_t line,
                     uint32_t col, uint32_t end_col, const char *path, const char *hint,
                     const char *what);
/* What a reader found wrong in the current piece. */
void check_find_diag(struct check *c, enum rule_id rule, const struct diag *d);
void check_find_diags(struct check *c, enum rule_id rule, const struct diags *diags);
/* A copy that can be shown anywhere: no control characters but tabs, and nothing that is not UTF-8;
 * it is cut at SOURCE_BYTES_MAX, never inside a character. */
const char *check_keep_line(struct check *c, const char *bytes, size_t len);
/* The rules for one object, or for each item of a List. */
void check_object(struct check *c, struct node *root, unsigned depth);
/* The fields and choices of a Canary that the schema does not know, and nothing else. */
void check_words(struct check *c, const struct node *canary);
/* The same for a scenario that has been read: its `canary` is a whole object, or a spec. */
void check_short_words(struct check *c, const struct node *scenario);
/* Hold an object to a schema, and its metadata to theirs. `crd`: CRD_CANARY, ... */
void check_schema(struct check *c, struct node *root, size_t crd);
struct schema *check_crd_schema(struct check *c, size_t crd); /* NULL when it is unusable */
/* One more document that is none of ours. */
void check_count_other(struct check *c, const char *kind);
/* Is this document a scenario (docs/reference/scenario.md)? */
bool check_is_scenario(const struct check *c, const struct node *root);
/* Hold the current file's scenario to the scenario format; `bytes` is the whole file. */
int check_scenario(struct check *c, const char *bytes, size_t len);
/* How many documents of which kind there were, into c->kinds. */
void check_list_kinds(struct check *c);

/* argo/objects.c: check and keep an object of Argo; keep one that a Rollout may name; check all. */
void check_argo_object(struct check *c, const struct node *root);
void check_argo_other(struct check *c, const struct node *root, enum object_kind k);
void check_argo_finish(struct check *c);

/* left_out.c */
void check_encrypted_canary(struct check *c, const struct node *root);
void check_deploy_patches(struct check *c, const struct node *root);
void check_left_out_finish(struct check *c);

/* metric_series.c: check an object if it is a MetricSeries, and return whether it is. */
bool check_metric_series(struct check *c, struct node *root);
/* `named` is the map of `root` that has the name of its target. */
void check_series_user(struct check *c, const struct node *root, const struct node *named);
void check_series_finish(struct check *c);

/* variables.c */
bool variables_may_be_in(const char *bytes, size_t len);
bool variables_are_in(const struct check *c, const struct node *root);
/* Of the findings from `first` on, take back those about a value that is filled in later. */
void variables_forgive(struct check *c, const struct node *root, size_t first);

#endif
