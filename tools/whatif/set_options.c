#include "tools/whatif/set_options.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

/* Check whether `a` can remove an element from a list, into which `path` has an index. */
static bool shifts_index(const struct whatif_axis *a, const char *path)
{
    const char *bracket = ends_with(a->path, "]") ? strrchr(a->path, '[') : NULL;
    const size_t len = bracket ? (size_t)(bracket - a->path) + 1 : 0;

    if (!bracket || strncmp(path, a->path, len) != 0 || !is_digit(path[len]))
        return false;
    for (size_t i = 0; i < a->count; i++)
        if (cJSON_IsNull(a->values[i]))
            return true;
    return false;
}

static bool repeats_path(const struct whatif_grid *g)
{
    for (size_t i = 0; i + 1 < g->axis_count; i++)
        if (strcmp(g->axes[i].path, g->axes[g->axis_count - 1].path) == 0)
            return true;
    return false;
}

static void warn_of_repeat(const struct args *args, const char *path)
{
    struct strbuf quoted = STRBUF_INIT;

    quote_line(&quoted, path);
    fprintf(stderr,
            "coalmine %s: warning: --set %s is given twice, and only the last counts; to compare "
            "values, list them with commas\n",
            args->verb->name, strbuf_str(&quoted));
    strbuf_release(&quoted);
}

/*
 * Remove the axis that the last one overrides, if there is one. An axis stays if its index has
 * come to mean another element, because one was removed from the list.
 */
static void drop_overridden(struct whatif_grid *g, const struct args *args)
{
    const char *path = g->axes[g->axis_count - 1].path;

    for (size_t i = g->axis_count - 1; i-- > 0 && !shifts_index(&g->axes[i], path);) {
        if (strcmp(g->axes[i].path, path) != 0)
            continue;
        warn_of_repeat(args, path);
        whatif_axis_release(&g->axes[i]);
        g->axis_count--;
        memmove(&g->axes[i], &g->axes[i + 1], (g->axis_count - i) * sizeof *g->axes);
        return;
    }
}

static uint64_t count_combinations(const struct whatif_grid *g)
{
    uint64_t count = 1;

    for (size_t i = 0; i < g->axis_count; i++)
        count *= g->axes[i].count;
    return count;
}

int set_options_read(struct whatif_grid *g, struct arena *arena, const struct args *args,
                     struct set_rules rules)
{
    const char *text;

    for (size_t i = 0; (text = args_nth(args, "set", i)) != NULL; i++) {
        const char *wrong;

        if (g->axis_count == WHATIF_AXES_MAX)
            return usage_error(args, "--set: at most %d of them", WHATIF_AXES_MAX);
        wrong = whatif_axis_read(&g->axes[g->axis_count], arena, text);
        if (wrong)
            return usage_error(args, "--set: %s", wrong);
        g->axis_count++;
        if (rules.refuses_repeats && repeats_path(g))
            return usage_error(args, "--set %s is given twice; list its values with commas",
                               g->axes[g->axis_count - 1].path);
        drop_overridden(g, args);
        if (count_combinations(g) > rules.combinations_max) /* before the product can overflow */
            return usage_error(args, "--set: at most %zu combinations of values",
                               rules.combinations_max);
    }
    return 0;
}
