#include "tools/files/wrong_command.h"

#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/files/scenario_inputs.h"

/* The beginning of an SQLite file. */
struct database_header {
    char magic[68];
    char application_id[4];
};

/* Read the beginning of a file. Returns false if it is unreadable or not a regular file. */
static bool read_header(const char *path, struct database_header *ret_header)
{
    struct stat st;
    FILE *f = stat(path, &st) == 0 && S_ISREG(st.st_mode) ? fopen(path, "rb") : NULL;
    const bool is_read = f && fread(ret_header, 1, sizeof *ret_header, f) > 0;

    if (f)
        (void)fclose(f);
    return is_read;
}

static const char *database_hint(const struct database_header *header)
{
    if (part_is(header->application_id, sizeof header->application_id, "CMFL"))
        return "a flight record; 'coalmine why', 'replay' and 'diff --record' read it";
    if (part_is(header->application_id, sizeof header->application_id, "CMIN"))
        return "a database; 'coalmine report' draws its results, and 'audit --history' reads its "
               "history";
    return "a database, but this command reads YAML or JSON";
}

/* Say what the file is and what takes it. Returns NULL if this may be the right command. */
static const char *hint_for(const struct verb *verb, const char *path)
{
    static const char *const databases[] = {"FLIGHT.db", "DATABASE", NULL};
    const bool takes_database = contains_one_of(verb->usage, databases);
    const bool takes_manifests = strstr(verb->usage, "FOLDER") != NULL;
    const char *extension = strrchr(path, '.');
    struct database_header header = {0};

    if (!(takes_database || takes_manifests) || !read_header(path, &header))
        return NULL;
    if (starts_with(header.magic, "SQLite format 3"))
        return takes_database ? NULL : database_hint(&header);
    if (extension && strcasecmp(extension, ".csv") == 0)
        return "a CSV file; 'coalmine simulate' replays it from a scenario with `metrics: {NAME: "
               "{csv: FILE}}` (docs/whatif/export.md)";
    if (takes_database && input_kind_below(".", path) == INPUT_SCENARIO)
        return "a scenario; 'coalmine simulate' runs it, with --set for other settings and --db "
               "for a report";
    return NULL;
}

void wrong_command_hint(const struct args *args, int code)
{
    const bool is_refusal =
        code == EXIT_INPUT || (code == EXIT_NO && is_same_text(args->verb->name, "check"));

    for (size_t i = 0; is_refusal && i < args->value_count; i++) {
        const char *hint = hint_for(args->verb, args->values[i]);
        struct strbuf path = STRBUF_INIT;

        if (!hint)
            continue;
        quote_line(&path, args->values[i]);
        (void)fflush(stdout); /* the error comes first */
        fprintf(stderr, "hint: %s is %s\n", strbuf_str(&path), hint);
        strbuf_release(&path);
        return;
    }
}
