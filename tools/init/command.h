/*
 * tools/init/command.h — the stages of `coalmine init`, and what they share. A function that
 * returns int returns an exit code, and has printed its errors.
 */
#ifndef COALMINE_INIT_COMMAND_H
#define COALMINE_INIT_COMMAND_H

#include "adapters/base/file_write.h"
#include "tools/args/rollout_args.h"
#include "tools/check/check.h"
#include "tools/files/inputs.h"
#include "tools/files/manifests.h"
#include "tools/init/app.h"

/* A file, or an object of the cluster. */
struct source {
    const char *file, *ns;
    char *text;
    size_t len;
    struct source *next;
};

struct init {
    const struct args *args;
    struct objects all;
    struct check *check; /* to find what the Canary breaks in the other objects */
    struct rollout_name wanted;
    const struct object **deployments; /* that init_choose_deployments() has chosen */
    size_t deployment_count;
    struct inputs files;
    struct manifests read; /* owns their documents */
    struct source *sources, *last_source;
    struct file_seen series_file; /* of --save-series, before Prometheus was asked */
    bool prometheus_failed;       /* so init_write() could not examine the application */
};

/* What `init` prints. */
struct result {
    struct strbuf canary, changes, notes, warnings;
    const char *series_path;    /* where the series were saved; or NULL */
    const char *series_refusal; /* why they may be incomplete; or NULL */
    bool is_blind; /* `check` finds nothing in the Canary that sees a wrong answer */
    bool needs_a_person; /* a warning gives exit 1 even with --save-series */
};

/*
 * input.c: read the user's objects from files, read them from the cluster, and choose the
 * Deployments among them, respectively. Each returns an exit code.
 */
int init_read_files(struct init *in);
int init_read_cluster(struct init *in);
int init_choose_deployments(struct init *in);
/* Return the `coalmine init` command to suggest after `helm template |` or `kustomize build |`. */
const char *init_piped_command(const struct init *in);

/*
 * findings.c: run `check`, and add the findings that the new Canary has or causes to `result`. Both
 * errors and warnings go to result->warnings.
 */
void init_add_findings(struct init *in, const struct app *app, struct result *result);
/* Return the first error that `check` finds in `canary` but not in the existing Canary, or NULL. */
const char *init_new_error(const struct app *app, const cJSON *canary);

/*
 * refit_file.c: update the existing Canary, app->former, with values from the newly generated one
 * in result->canary, and store the updated text there instead. Returns false if memory is out.
 */
bool init_refit(const struct init *in, const struct app *app, struct result *result);

/* wishes.c: what the options ask of every Canary. */
struct app_wishes init_wishes_of_options(const struct init *in);
/* Add what the files ask of this Deployment's Canary. Returns NULL, or why it can get none. */
const char *init_complete_wishes(const struct init *in, const struct object *deployment,
                                 struct app_wishes *wishes);

/* saved_series.c: check that the file of --save-series may be changed, and copy it to `file`. */
int init_open_series(const struct init *in, const struct app_wishes *wishes, struct strbuf *file);
/* Report an error of series_file_write(). */
int init_series_failed(const struct app *app, int error, const char *why);
int init_store_series(const struct init *in, const struct strbuf *file);

/* output.c: print the Canaries of the chosen Deployments, their summary and the advice. */
int init_write(struct init *in, const struct app_wishes *wishes);
/*
 * Complete `wishes`, and find what the Deployment's Canary needs. If it can have none, this prints
 * nothing, and sets *reterr_refusal.
 */
int init_examine(struct init *in, const struct object *deployment, struct app_wishes *wishes,
                 struct app *ret_app, const char **reterr_refusal);
/* Generate the Canary or update the existing one, and collect its notes and warnings. */
int init_generate(struct init *in, const struct app *app, struct result *result);
void init_result_release(struct result *result);
/* Print `title` and `text` to stderr, unless `text` is empty. Then clear `text`. */
void init_print_section(const struct args *args, const char *title, struct strbuf *text);
/* The same for notes, which become a list. */
void init_print_list(const struct args *args, const char *title, struct strbuf *notes);

/* several.c: init_write() for more than one Deployment. */
int init_write_several(struct init *in, const struct app_wishes *common);

/* server.c: init_write(), based on the metrics of the server that --prometheus names. */
int init_write_with_prometheus(struct init *in, struct app_wishes wishes);
/*
 * The same, based on the cluster's own Prometheus. If that server fails permanently, the Canaries
 * are written without it.
 */
int init_write_in_cluster(struct init *in, const struct app_wishes *wishes);

#endif
