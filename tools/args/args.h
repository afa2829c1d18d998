/*
 * tools/args/args.h — what a command line says. Each verb has a table of options, and its
 * words in tools/cli/help/VERB.txt. --help, the man page, the shell completions and
 * docs/reference/cli.md are made from the two.
 */
#ifndef COALMINE_ARGS_ARGS_H
#define COALMINE_ARGS_ARGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum exit_code { EXIT_YES = 0, EXIT_NO = 1, EXIT_USAGE = 2, EXIT_INPUT = 3, EXIT_WORLD = 4 };

struct option_spec {
    const char *name;     /* "output": used as --output, and -output where single_dash is set on the verb */
    char letter;          /* 'o' for -o, or 0 */
    const char *value;    /* "FILE", "N"; NULL = a switch */
    const char *choices;  /* "text|json|junit|tap", or NULL: checked and completed */
    const char *fallback; /* default as text for --help, or NULL */
    const char *group;    /* heading in --help, NULL = "Options" */
    const char *same_as;  /* another option of the verb, for which this one is a second name */
    const char *qualifies; /* of a namespace: the option whose NAME it turns into NAMESPACE/NAME */
    bool also_alone;       /* it has a meaning without that option, too */
    bool repeats;
    bool hidden; /* only the manual lists it */
};

/* Rows that many verbs have. */
/* clang-format off */
#define OUTPUT_OPTION(forms) \
    {.name = "output", .letter = 'o', .value = "FORM", .choices = (forms), .fallback = "text"}
#define NAME_OPTIONS \
    {.name = "name", .value = "NAME"}, \
    {.name = "namespace", .letter = 'n', .value = "NAME", .qualifies = "name", .also_alone = true}
/* Another name of an option, which only the manual lists. */
#define OLD_NAME(old, of, what, usual) \
    {.name = (old), .value = (what), .fallback = (usual), .same_as = (of), .hidden = true}
#define MESH_PROVIDER_OPTION \
    {.name = "provider", .value = "NAME", .fallback = "istio"}, \
    {.name = "mesh-provider", .value = "NAME", .fallback = "istio", .same_as = "provider", .hidden = true}
/* clang-format on */

/* A parsed command line. Values are borrowed from argv. */
struct args {
    const struct verb *verb;
    const char *const *values; /* positional arguments */
    size_t value_count;
    struct arg {
        const struct option_spec *option;
        const char *value; /* NULL for a switch */
    } *options;
    size_t option_count;
    char *joined; /* holds the value of an option that a namespace qualifies */
};

/* What a command writes to stdout. A terminal wraps only prose. */
enum verb_prints {
    PRINTS_DATA,
    PRINTS_PROSE, /* unless --output names a form other than text or wide */
    PRINTS_LOG    /* stderr keeps its lines, too */
};

struct verb {
    const char *name;
    const char *usage;                 /* "[OPTION]... SCENARIO..." */
    const struct option_spec *options; /* ends with a NULL name */
    size_t values_min, values_max;     /* positional arguments; SIZE_MAX = any */
    bool single_dash;                  /* also accept -name, as Flagger does */
    enum verb_prints prints;
    int (*run)(const struct args *args);
};

/* The last value of an option or `otherwise`; for switches use args_has. */
const char *args_get(const struct args *a, const char *name, const char *otherwise);
bool args_has(const struct args *a, const char *name);
/* The n-th value of a repeated option, or NULL past the end. */
const char *args_nth(const struct args *a, const char *name, size_t n);
/* An integer option within [min, max]; a PERCENT may end with %. It prints a usage error and
 * returns false otherwise. */
bool args_int(const struct args *a, const char *name, int64_t min, int64_t max, int64_t otherwise, int64_t *ret_value);
/* One specific line on stderr plus "try 'coalmine VERB --help'". Returns EXIT_USAGE. */
int usage_error(const struct args *a, const char *format, ...) __attribute__((format(printf, 2, 3)));

/*
 * May ANSI colours be written to `out`? Only to a terminal that is not dumb, and not when NO_COLOR is set to
 * anything. Progress of long work follows the same rule on stderr.
 */
bool color_wanted(FILE *out);

/* Options that every verb has without naming them; ends with a NULL name. */
extern const struct option_spec common_options[];

/*
 * Parse the words behind the verb. Mistakes are printed to stderr, one line and where to read on.
 *   ret_args  borrows from argv; release it with args_release
 * Returns 0 or EXIT_USAGE. With --help anywhere before `--` nothing else is checked.
 */
int args_parse(const struct verb *verb, int argc, const char *const *argv, struct args *ret_args);
void args_release(struct args *a);

#endif
