/* No setting that `coalmine check` calls an error is played or advised. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tools/whatif/args.h"
#include "tools/files/inputs.h"

enum {
    BATCH = 64,  /* settings of one check, which keeps a limited number of findings */
    TOLD_MAX = 8 /* mistakes that are printed; the other settings are counted */
};

struct judging {
    struct whatif_setup *s;
    const struct args *args;
    struct finding *own; /* findings of the Canary as it is: no setting is to blame for them */
    size_t own_count;
    const char *told[TOLD_MAX];
    size_t told_count, refused;
};

static struct check *new_check(const struct judging *j)
{
    const struct check_options options = {
        .provider = j->s->source.options.mesh_provider,
        .keeps_rates = !deviates(&j->s->source.canary.spec, COUNTED_REQUESTS)};
    struct check_config config = {0};
    struct check *c = check_new(&options);

    if (c && !inputs_configure(c, j->args, &config)) {
        check_free(c);
        return NULL;
    }
    return c;
}

static int add(struct check *c, const char *name, const cJSON *object)
{
    char *text = json_print(object);
    int rc = text ? check_add(c, name, text, strlen(text)) : -ENOMEM;

    free(text);
    return rc;
}

/*
 * Can this finding of `check` be blamed on a combination of --set values? Notes cannot. Neither can
 * rules between documents, which would compare the combinations with each other.
 */
static bool counts(const struct finding *f)
{
    return f->severity != SEVERITY_INFO && (f->rule < CM701 || f->rule >= CM801);
}

static int learn_own(struct judging *j)
{
    struct check *c = new_check(j);
    const struct findings *all;
    int rc = c ? add(c, j->s->source.file, j->s->source.object) : -ENOMEM;

    if (rc != 0) {
        check_free(c);
        return rc;
    }
    check_finish(c);
    all = check_findings(c);
    j->own = arena_alloc(j->s->arena, (all->count + 1) * sizeof *j->own);
    for (size_t i = 0; j->own && i < all->count; i++)
        if (counts(&all->items[i])) {
            j->own[j->own_count] = all->items[i];
            j->own[j->own_count++].path = arena_strdup(j->s->arena, all->items[i].path);
        }
    check_free(c);
    return j->own ? 0 : -ENOMEM;
}

static bool is_own(const struct judging *j, const struct finding *f)
{
    for (size_t i = 0; i < j->own_count; i++)
        if (j->own[i].rule == f->rule && j->own[i].severity == f->severity &&
            strcmp(j->own[i].path, f->path) == 0)
            return true;
    return false;
}

static void tell(struct judging *j, const struct finding *f)
{
    struct finding shown = *f;
    struct strbuf text = STRBUF_INIT;

    if (!args_has(j->args, "set"))
        return; /* of a grid that nobody has typed */
    for (size_t i = 0; i < j->told_count; i++)
        if (strcmp(j->told[i], f->what) == 0)
            return;
    if (j->told_count == TOLD_MAX)
        return;
    j->told[j->told_count++] = arena_strdup(j->s->arena, f->what);
    shown.line = 0; /* of JSON that nobody has seen */
    shown.source = NULL;
    check_write_finding(&shown, color_wanted(stderr), &text);
    fwrite(strbuf_str(&text), 1, text.len, stderr);
    strbuf_release(&text);
}

static void blame(struct judging *j, const struct finding *f, size_t setting, bool *refused)
{
    if (f->severity == SEVERITY_ERROR) {
        j->refused += !refused[setting];
        refused[setting] = true;
        tell(j, f);
    } else if (!j->s->warnings[setting]) {
        j->s->warnings[setting] =
            arena_printf(j->s->arena, "%s [%s]", f->what, check_rules[f->rule].id);
    }
}

/*
 * Run `check` on the Canary with each combination of --set values in [first, first + count). Mark
 * in `refused` those with an error that the unchanged Canary does not have. Returns 0 or -Exxx.
 */
static int judge(struct judging *j, size_t first, size_t count, bool *refused)
{
    const struct whatif_grid *g = &j->s->grid;
    size_t step = g->rps_count * g->error_count;
    struct check *c = new_check(j);
    const char *names[BATCH], *wrong, *path;
    const struct findings *all;
    int rc = c ? 0 : -ENOMEM;

    for (size_t i = 0; i < count && rc == 0; i++) {
        cJSON *object =
            whatif_cell_object(&j->s->plan, (first + i) * step, j->s->arena, &wrong, &path);
        struct strbuf name = STRBUF_INIT;

        strbuf_adds(&name, "--set ");
        whatif_write_set(&name, g, (first + i) * step);
        names[i] = arena_strdup(j->s->arena, strbuf_str(&name));
        strbuf_release(&name);
        rc = object && names[i] ? add(c, names[i], object) : -ENOMEM;
        json_free(object);
    }
    if (rc == 0) {
        check_finish(c);
        all = check_findings(c);
        for (size_t i = 0; i < all->count; i++)
            for (size_t k = 0; counts(&all->items[i]) && k < count; k++)
                if (strcmp(names[k], all->items[i].file) == 0 && !is_own(j, &all->items[i])) {
                    blame(j, &all->items[i], first + k, refused);
                    break;
                }
    }
    check_free(c);
    return rc;
}

int whatif_judge(struct whatif_setup *s, const struct args *args, bool **ret_refused,
                 size_t *ret_count)
{
    struct judging j = {.s = s, .args = args};
    size_t settings = whatif_cell_count(&s->grid) / (s->grid.rps_count * s->grid.error_count);
    bool *refused = arena_alloc(s->arena, (settings + 1) * sizeof *refused);
    int rc;

    s->warnings = arena_alloc(s->arena, (settings + 1) * sizeof *s->warnings);
    rc = refused && s->warnings ? 0 : -ENOMEM;
    if (rc == 0 && s->grid.axis_count > 0)
        rc = learn_own(&j);
    for (size_t i = 0; rc == 0 && s->grid.axis_count > 0 && i < settings; i += BATCH)
        rc = judge(&j, i, settings - i < BATCH ? settings - i : BATCH, refused);
    if (rc == 0 && j.refused > 1 && args_has(args, "set"))
        fprintf(stderr, "coalmine %s: %zu of %zu settings are errors for coalmine check\n",
                args->verb->name, j.refused, settings);
    *ret_refused = refused;
    *ret_count = j.refused;
    return rc;
}
