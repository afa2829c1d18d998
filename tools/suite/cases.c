/* What `coalmine test` plays: the scenarios among its files, then the Canaries that are left. */
#include <stdlib.h>

#include "adapters/base/pattern.h"
#include "adapters/base/workers.h"
#include "tools/check/check.h"
#include "tools/files/scenario_inputs.h"
#include "tools/suite/test_suite.h"

struct search {
    struct suite *suite;
    const regex_t *only; /* of --run, or NULL */
    struct inputs in;
    const char **others; /* the files that are no scenarios */
    size_t other_count;
    bool has_canaries;
};

/* NULL if --run leaves the path out, or memory is out. */
static struct test_case *add_case(struct search *x, const char *path)
{
    struct suite *s = x->suite;
    char *own;

    if (x->only && regexec(x->only, path, 0, NULL, 0) != 0)
        return NULL;
    if (s->count == s->cap) {
        size_t cap = s->cap ? s->cap * 2 : 64;
        struct test_case *cases = realloc(s->cases, cap * sizeof *cases);

        s->failed = s->failed || !cases;
        if (!cases)
            return NULL;
        s->cases = cases;
        s->cap = cap;
    }
    own = strdup(path);
    s->failed = s->failed || !own;
    if (!own)
        return NULL;
    s->cases[s->count] = (struct test_case){
        .path = own, .report = STRBUF_INIT, .notes = STRBUF_INIT, .summary = STRBUF_INIT};
    return &s->cases[s->count++];
}

static int by_path(const void *a, const void *b)
{
    const struct test_case *x = a, *y = b;

    return strcmp(x->path, y->path);
}

static void add_scenarios(struct search *x)
{
    struct suite *s = x->suite;

    for (size_t i = 0; i < x->in.count; i++) {
        const char *path = x->in.items[i];
        enum input_kind kind = input_kind_of(s->args, path);

        if (kind == INPUT_SCENARIO) {
            (void)add_case(x, path);
            continue;
        }
        x->others[x->other_count++] = path;
        x->has_canaries = x->has_canaries || kind == INPUT_CANARIES;
        s->left_out += kind != INPUT_CANARIES;
    }
    if (s->count > 0)
        qsort(s->cases, s->count, sizeof *s->cases, by_path);
}

static bool is_played(const struct suite *s, const struct document *canary)
{
    const struct input_id file = input_id_of(canary->file);

    for (size_t i = 0; i < s->count; i++)
        for (size_t k = 0; k < s->cases[i].played_count; k++) {
            const struct played_canary *p = &s->cases[i].played[k];

            if (input_id_equal(p->file, file) && p->line == canary->root->line &&
                p->col == canary->root->col)
                return true;
        }
    return false;
}

/* The errors of one file come together, and make one case. */
static void add_error(void *ctx, const char *path, const char *text)
{
    struct search *x = ctx;
    struct suite *s = x->suite;
    struct test_case *c = s->count > 0 ? &s->cases[s->count - 1] : NULL;

    if (!c || !c->is_manifest || strcmp(c->path, path) != 0)
        c = add_case(x, path);
    if (!c)
        return;
    c->is_manifest = true;
    c->outcome = CASE_UNREADABLE;
    strbuf_adds(&c->report, text);
}

static int add_canaries(struct search *x)
{
    struct suite *s = x->suite;
    const struct manifests_want want = {.provider = s->options.provider,
                                        .name = args_get(s->args, "name", NULL),
                                        .on_error = add_error,
                                        .ctx = x};
    const size_t before = s->count;
    const struct document *canary;
    bool is_told;

    manifests_read(&s->files, s->args, x->others, x->other_count, &want);
    is_told = s->count > before || x->only;
    for (size_t i = 0; (canary = manifests_canary(&s->files, want.name, i)) != NULL; i++) {
        struct test_case *c = is_played(s, canary) ? NULL : add_case(x, canary->file);

        if (c) {
            c->is_manifest = true;
            c->canary = canary;
            s->left_out = 0; /* they are the files that it stands on */
        }
    }
    return s->files.code == EXIT_INPUT && is_told ? 0 : s->files.code;
}

struct round {
    struct player players[WORKERS_MAX];
    size_t first; /* case */
};

static void play_piece(void *ctx, size_t worker, size_t piece)
{
    struct round *round = ctx;
    struct player *p = &round->players[worker];
    struct test_case *c = &p->suite->cases[round->first + piece];

    if (c->canary)
        suite_test_canary(p, c);
    else if (!c->is_manifest)
        suite_test_scenario(p, c);
}

/* Cases are taken in turn by as many threads as there are cores. */
static int play_from(struct suite *s, size_t first)
{
    struct round round = {.first = first};
    size_t count = workers_count(s->count - first, s->threads);
    int rc = s->failed ? EXIT_WORLD : 0;

    for (size_t i = 0; i < count; i++) {
        round.players[i] =
            (struct player){.suite = s, .sim = sim_new(), .schemas = check_new(NULL)};
        record_init(&round.players[i].record);
        rc = round.players[i].sim ? rc : EXIT_WORLD;
    }
    if (rc == 0)
        workers_run(count, s->count - first, play_piece, &round);
    for (size_t i = 0; i < count; i++) {
        sim_free(round.players[i].sim);
        check_free(round.players[i].schemas);
        record_release(&round.players[i].record);
    }
    return rc;
}

static int play_files(struct search *x)
{
    struct suite *s = x->suite;
    size_t scenarios;
    int rc;

    add_scenarios(x);
    scenarios = s->count;
    rc = play_from(s, 0);
    if (rc != 0 || (scenarios > 0 && !x->has_canaries))
        return rc;
    rc = add_canaries(x);
    return rc == 0 ? play_from(s, scenarios) : rc;
}

int suite_play_all(struct suite *s)
{
    const char *wanted = args_get(s->args, "run", NULL);
    struct search x = {.suite = s, .in = {.args = s->args, .may_be_empty = true}};
    char why[PATTERN_WHY_MAX];
    regex_t pattern;
    int rc;

    if (wanted && pattern_compile(&pattern, wanted, why) != NULL)
        return usage_error(s->args, "--run=%s: not a regular expression", wanted);
    x.only = wanted ? &pattern : NULL;
    inputs_find(&x.in, s->args->values, s->args->value_count);
    x.others = (const char **)calloc(x.in.count + 1, sizeof *x.others);
    if (x.in.failed)
        rc = EXIT_INPUT;
    else
        rc = x.others ? play_files(&x) : EXIT_WORLD;
    free((void *)x.others);
    inputs_release(&x.in);
    if (wanted)
        regfree(&pattern);
    return rc;
}

void suite_release(struct suite *s)
{
    for (size_t i = 0; i < s->count; i++) {
        free(s->cases[i].path);
        free(s->cases[i].played);
        strbuf_release(&s->cases[i].report);
        strbuf_release(&s->cases[i].notes);
        strbuf_release(&s->cases[i].summary);
    }
    free(s->cases);
    manifests_release(&s->files);
}
