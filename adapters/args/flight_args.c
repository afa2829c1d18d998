#include "adapters/args/flight_args.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <sqlite3.h>

#include "adapters/base/diag.h"
#include "adapters/base/time.h"
#include "adapters/flight/flight.h"

#define NAMES_MAX 1000

bool flight_args_time(const struct args *args, const char *option, int64_t *ret_ms)
{
    const char *text = args_get(args, option, NULL);

    if (text && !kube_time_parse(text, ret_ms)) {
        usage_error(args, "--%s: '%s' is no time such as 2026-01-02T03:04:05Z", option, text);
        return false;
    }
    return true;
}

bool flight_args_name(const struct args *args, struct arena *arena, const char *text,
                      struct replay_choice *ret)
{
    const char *slash = strchr(text, '/');

    if (slash == NULL || slash == text || slash[1] == '\0' || strchr(slash + 1, '/')) {
        usage_error(args, "'%s' is not NAMESPACE/NAME", text);
        return false;
    }
    ret->ns = arena_strndup(arena, text, (size_t)(slash - text));
    ret->name = slash + 1;
    return true;
}

/* The first value is a file unless it can only be a Canary. */
static const char *file_of(const struct args *args)
{
    static const char *const usual[] = {"flight.db", "/flight/flight.db"};
    const char *first = args->value_count > 0 ? args->values[0] : NULL;

    if (args->value_count > 1 || args->verb->values_min > 0 ||
        (first && (strchr(first, '/') == NULL || access(first, F_OK) == 0)))
        return first;
    return access(usual[0], F_OK) == 0 || access(usual[1], F_OK) != 0 ? usual[0] : usual[1];
}

bool flight_args_lacks_file(const struct args *args)
{
    const char *file = file_of(args);

    return args->value_count == 1 && file != args->values[0] && access(file, F_OK) != 0;
}

/* The record's own names, NULL-terminated. */
static const char **names_of(struct arena *arena, sqlite3 *db)
{
    const char **names = arena_alloc(arena, (NAMES_MAX + 1) * sizeof(*names));
    sqlite3_stmt *s = NULL;
    size_t count = 0;

    sqlite3_prepare_v2(db, "SELECT DISTINCT namespace || '/' || name FROM ticks ORDER BY 1", -1, &s,
                       NULL);
    while (names && count < NAMES_MAX && sqlite3_step(s) == SQLITE_ROW) {
        const unsigned char *text = sqlite3_column_text(s, 0);

        if (text)
            names[count++] = arena_strdup(arena, (const char *)text);
    }
    sqlite3_finalize(s);
    return names;
}

static bool knows_canary(const struct flight_args *f, struct arena *arena)
{
    const char **names = names_of(arena, f->db), *near;
    const char *wanted = arena_printf(arena, "%s/%s", f->choice.ns, f->choice.name);

    for (size_t i = 0; names && names[i]; i++) {
        if (strcmp(names[i], wanted) == 0)
            return true;
    }
    fprintf(stderr, "%s: error: no tick of %s\n", f->file, wanted);
    near = names && names[0] ? nearest_name(wanted, strlen(wanted), names) : NULL;
    if (near)
        fprintf(stderr, "hint: did you mean %s?\n", near);
    else if (names && names[0])
        fprintf(stderr, "hint: it has %s%s\n", names[0], names[1] ? " and others" : " alone");
    return false;
}

int flight_args_open(const struct args *args, struct arena *arena, struct flight_args *ret)
{
    char error[600] = "";
    const char *name;

    ret->file = file_of(args);
    name = args->value_count > 1                                   ? args->values[1]
           : args->value_count > 0 && args->values[0] != ret->file ? args->values[0]
                                                                   : NULL;
    if (name && !flight_args_name(args, arena, name, &ret->choice))
        return EXIT_USAGE;
    if (flight_open_read(ret->file, &ret->db, error, sizeof(error)) != 0) {
        fprintf(stderr, "coalmine %s: %s\n", args->verb->name, error);
        return EXIT_INPUT;
    }
    if (name && !knows_canary(ret, arena)) {
        flight_args_close(ret);
        return EXIT_INPUT;
    }
    return EXIT_YES;
}

void flight_args_close(struct flight_args *f)
{
    sqlite3_close(f->db);
    f->db = NULL;
}
