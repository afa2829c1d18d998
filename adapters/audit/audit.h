/* adapters/audit/audit.h — many Canaries, each against its own past, and what is said of them. */
#ifndef COALMINE_AUDIT_AUDIT_H
#define COALMINE_AUDIT_AUDIT_H

#include "adapters/audit/advice.h"
#include "adapters/audit/past.h"

/* What is kept of one Canary: its history is dropped as soon as it is judged. */
struct audit_entry {
    const struct document *doc;
    size_t number; /* in the order of the files */
    char *name;    /* NAMESPACE/NAME */
    char *label;   /* the same, with its file if another Canary has that name */
    char *why_not; /* it could not be modelled; or NULL */
    bool leaves_out, is_generated;
    double excess, false_rollbacks;
    uint32_t slots, gaps;
    ms_t step_ms;
    char *stops, *misses, *change; /* the columns of its line */
    char *details;                 /* sentences, one on each line */
    char *json;                    /* the members of its object, without braces */
};

struct audit {
    const struct manifests *files;
    struct canary_options options;
    struct budget budget;
    uint32_t runs;
    uint64_t seed;
    struct past past;
    struct store *store; /* of --db, or NULL; it is used under past.lock */
    struct audit_entry *entries;
    size_t count;
    int code; /* the exit code for what has gone wrong with single Canaries, or 0 */
};

/* All that return an exit code have told stderr what is wrong. */

/* The Canaries and MetricTemplates of a cluster, and the Secrets that those name (cluster.c). */
int audit_read_cluster(struct manifests *ret, const struct args *args);
/* Make an entry for each Canary of the files, or for those of this name. */
int audit_list(struct audit *a, const char *name);
/* Fetch or generate what the file of histories lacks. */
int audit_fetch(struct audit *a);
/* Judge all entries, and sort them: the worst first. */
int audit_judge(struct audit *a, size_t threads);
void audit_release(struct audit *a);

/* ---- what is said (describe.c, write.c) ---- */

/* Fill in the texts of an entry; `b` is NULL if it could not be modelled. False: memory is out. */
bool audit_describe(struct audit_entry *e, const struct whatif_setup *s,
                    const struct budget *budget, const struct backtest *b,
                    const struct advice *safe, const struct advice *bold);
/* What is wrong with the Canary that no number mends, in a few words; or NULL. */
const char *audit_flaw(const struct whatif_setup *s, const struct budget *budget,
                       const struct backtest *b);
/* "stops 11.2 % of the good releases and 96.0 % of those with 5 % more errors" */
void audit_add_figures(struct strbuf *out, const struct budget *budget, const struct figures *f);
void audit_add_title(struct strbuf *out, const struct audit *a);
void audit_add_summary(struct strbuf *out, const struct audit *a);
void audit_write_text(struct strbuf *out, const struct audit *a, bool wide);
void audit_write_json(struct strbuf *out, const struct audit *a);

/* ---- the database (database.c); each returns false after an error of SQLite ---- */

bool audit_db_clear(struct sqlite3 *db);
bool audit_db_add_hours(struct sqlite3 *db, const struct audit_entry *e, const struct history *h,
                        const struct backtest *b);
bool audit_db_finish(struct sqlite3 *db, const struct audit *a);

#endif
