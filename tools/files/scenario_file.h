/* tools/files/scenario_file.h — opening scenario files for the verbs that play them. */
#ifndef COALMINE_FILES_SCENARIO_FILE_H
#define COALMINE_FILES_SCENARIO_FILE_H

#include "tools/args/args.h"
#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

struct check;

/* What one thread keeps from one scenario to the next. It begins as {0}. */
struct scenario_checker {
    struct check *schemas; /* compiled once */
    /* The last file that was checked. A rendered one may hold the Canaries of all scenarios. */
    struct strbuf file, talk;
    bool refused;
};
void scenario_checker_release(struct scenario_checker *c);

struct scenario_file {
    struct arena *arena;
    struct diags diags;
    const char *source;
    size_t source_len;
    struct scenario *scenario; /* NULL when it could not be read */
    bool has_wrong_form;       /* it has an unknown field, or a value of the wrong shape */
};

/*
 * Read a scenario ("-" = standard input). Mistakes are appended to `talk`; 0, or EXIT_INPUT, or
 * EXIT_WORLD when memory is out. Close the file in any case.
 */
int scenario_file_read(const char *path, const struct scenario_options *options,
                       struct scenario_file *ret_file, struct strbuf *talk, bool color);
/* The same for a text that has been read, and that outlasts the file. */
int scenario_file_parse(const char *path, const char *source, size_t source_len,
                        const struct scenario_options *options, struct scenario_file *ret_file,
                        struct strbuf *talk, bool color);
/* scenario_file_read with its talk on stderr. */
int scenario_file_open(const char *path, const struct scenario_options *options,
                       struct scenario_file *ret_file);
/*
 * Does `coalmine check` find an error in a file with a Canary of this scenario, which has been
 * read? Such errors are added to `talk`, and so is what the provider cannot do.
 */
bool scenario_file_refuse(const struct args *args, struct scenario_checker *checker,
                          struct scenario_file *f, struct strbuf *talk);
/* Append the warnings among the file's findings, a line each. */
void scenario_file_add_warnings(const struct scenario_file *f, struct strbuf *out);
void scenario_file_close(struct scenario_file *f);
/* --profile, --deviate, --comply, --seed and --namespace; false after a usage error. */
bool scenario_options_of(const struct args *a, struct scenario_options *ret_options);

#endif
