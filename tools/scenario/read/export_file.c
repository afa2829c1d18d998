#include "tools/scenario/read/export_file.h"

#include <errno.h>
#include <string.h>

#include "adapters/base/words.h"
#include "tools/scenario/read/draft.h"

struct known_export {
    const char *key; /* everything that the samples depend on */
    const char *path;
    struct samples samples;
    struct known_export *next;
};

/* Check whether a table begins with a column name of k6, JMeter, hey or Locust. */
static bool is_load_test_log(const char *bytes, size_t len)
{
    static const char *const columns[] = {"metric_value", "timeStamp", "response-time",
                                          "Failures/s", NULL};
    char head[256] = "";

    memcpy(head, bytes, len < sizeof head ? len : sizeof head - 1);
    return contains_one_of(head, columns);
}

/* Choose the hint for the error `what` in a table. Returns NULL if the error needs none. */
static const char *table_hint(const char *what, const char *bytes, size_t len)
{
    if (starts_with(what, "the values can be"))
        return "or choose it with {csv: FILE, name: COLUMN}; " AGGREGATION_HINT;
    if (is_load_test_log(bytes, len) || starts_with(what, "time goes back"))
        return AGGREGATION_HINT;
    if (starts_with(what, "more than one series"))
        return "give each series its own column; " AGGREGATION_HINT;
    return NULL;
}

/* Turn the error rates of a file into success rates. Returns false after reporting an error. */
static bool invert_errors(struct loader *l, struct metric_export *e, const struct node *unit)
{
    const bool is_ratio = e->samples.choice.factor > 1;
    double value;

    if (samples_invert(&e->samples, &value))
        return true;
    field_error(&l->r, unit,
                is_ratio && value > 0 ? "if the numbers are percentages, write error-percent"
                                      : "export the errors divided by all requests",
                "%s has an error rate of %g%%, expected 0%% to 100%%", e->path, value);
    return false;
}

static bool parse(struct loader *l, struct arena *arena, const struct export_form *form,
                  struct metric_export *e)
{
    struct series_error error = {0};
    size_t len;
    const char *bytes = loader_file(l, e->node, e->path, &len, &e->path);
    int rc;

    if (!bytes)
        return false;
    if (form->format == EXPORT_CSV)
        rc = csv_parse(arena, bytes, len, form->selector, e->unit, form->factor, &e->samples,
                       &error);
    else if (form->format == EXPORT_PROMETHEUS)
        rc = prometheus_parse(arena, bytes, len, &e->samples, &error);
    else
        rc = openmetrics_parse(arena, bytes, len, form->selector, &e->samples, &error);
    if (rc != 0) {
        l->lacks_memory |= rc == -ENOMEM;
        if (error.what)
            field_error(&l->r, e->node,
                        form->format == EXPORT_CSV ? table_hint(error.what, bytes, len) : NULL,
                        "%s:%u:%u: %s", e->path, error.line, error.col, error.what);
        return false;
    }
    if (form->format != EXPORT_CSV && form->factor > 0)
        samples_convert(&e->samples, form->factor);
    return !e->counts_errors || invert_errors(l, e, form->unit);
}

static const char *key_of(const struct loader *l, const struct export_form *form,
                          const struct metric_export *e)
{
    return arena_printf(l->arena, "%d %d %d %g %d\n%s\n%s\n%s", (int)form->format, (int)e->unit,
                        e->counts_errors, form->factor, form->selector != NULL,
                        or_default(form->selector, ""), l->folder, e->path);
}

bool export_file_read(struct loader *l, const struct export_form *form, struct metric_export *e)
{
    struct export_files *files = l->options->export_files;
    const char *key = files ? key_of(l, form, e) : NULL;
    struct known_export *known;

    if (!key)
        return parse(l, l->arena, form, e);
    for (known = files->first; known; known = known->next)
        if (strcmp(known->key, key) == 0) {
            e->path = known->path;
            e->samples = known->samples;
            return true;
        }
    if (arena_is_half_full(files->arena))
        return parse(l, l->arena, form, e);
    if (!parse(l, files->arena, form, e))
        return false;
    known = arena_alloc(files->arena, sizeof *known);
    if (known)
        *known =
            (struct known_export){arena_strdup(files->arena, key),
                                  arena_strdup(files->arena, e->path), e->samples, files->first};
    if (known && !arena_failed(files->arena))
        files->first = known;
    return true;
}
