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
    struct inputs files;
    struct manifests read; /* owns their documents */
    struct source *sources, *last_source;
    struct file_seen series_file; /* of --save-series, before Prometheus was asked */
    bool prometheus_failed;       /* so init_write_canary() could not examine the application */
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
 * Deployment among them, respectively. Each returns an exit code.
 */
int init_read_files(struct init *in);
int init_read_cluster(struct init *in);
int init_choose_deployment(const struct init *in, const struct object **ret_deployment);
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

/* output.c: print the Canary, its summary and the advice. Returns an exit code. */
int init_write_canary(struct init *in, const struct object *deployment,
                      const struct app_wishes *wishes);

/*
 * server.c: print the Canary, its summary and the advice, based on the metrics of the server that
 * --prometheus names. Returns an exit code.
 */
int init_write_with_prometheus(struct init *in, const struct object *deployment,
                               struct app_wishes wishes);
/*
 * Print the Canary, its summary and the advice, based on the cluster's own Prometheus. If that
 * server fails permanently, the Canary is written without it. Returns an exit code.
 */
int init_write_in_cluster(struct init *in, const struct object *deployment,
                          const struct app_wishes *wishes);

#endif
