#include "tools/whatif/set_options.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

static bool can_remove(const struct whatif_axis *a)
{
    for (size_t i = 0; i < a->count; i++)
        if (cJSON_IsNull(a->values[i]))
            return true;
    return false;
}

/* Check whether `element` names a whole element of a list, into which `path` has an index. */
static bool indexes_list_of(const char *path, const char *element)
{
    const char *bracket = ends_with(element, "]") ? strrchr(element, '[') : NULL;
    const size_t len = bracket ? (size_t)(bracket - element) + 1 : 0;

    return bracket && strncmp(path, element, len) == 0 && is_digit(path[len]);
}

/* Check whether `a` can remove an element from a list, into which `path` has an index. */
static bool shifts_index(const struct whatif_axis *a, const char *path)
{
    return can_remove(a) && indexes_list_of(path, a->path);
}

/*
 * Check whether the overridden axis at `index` may add an element to a list, and a later axis needs
 * that element: to change it, to remove it, or to count it in an index.
 */
static bool adds_needed_element(const struct whatif_grid *g, size_t index)
{
    const struct whatif_axis *a = &g->axes[index], *last = &g->axes[g->axis_count - 1];

    if (!ends_with(a->path, "]"))
        return false;
    for (const struct whatif_axis *later = a + 1; later < last; later++)
        if (starts_with(later->path, a->path) || indexes_list_of(later->path, a->path))
            return true;
    return can_remove(last) && !can_remove(a);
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
 * Remove the axis that the last one overrides, if there is one. An axis stays if a removal has made
 * its index mean another element, or if a later axis needs the element that it adds.
 */
static void drop_overridden(struct whatif_grid *g, const struct args *args)
{
    const char *path = g->axes[g->axis_count - 1].path;

    for (size_t i = g->axis_count - 1; i-- > 0 && !shifts_index(&g->axes[i], path);) {
        if (strcmp(g->axes[i].path, path) != 0)
            continue;
        warn_of_repeat(args, path);
        if (adds_needed_element(g, i))
            return;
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
