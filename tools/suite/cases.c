/* What `coalmine test` plays: the scenarios among its files, then the Canaries that are left. */
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/pattern.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "adapters/base/workers.h"
#include "tools/check/check.h"
#include "tools/files/scenario_inputs.h"
#include "tools/paths/kustomizations.h"
#include "tools/scenario/known_series.h"
#include "tools/suite/test_suite.h"

struct search {
    struct suite *suite;
    const regex_t *only; /* of --run, or NULL */
    struct inputs in;
    const char **others; /* the files that are no scenarios */
    size_t other_count;
    bool reads_canaries; /* otherwise the objects matter only as far as scenarios name them */
    struct played_canary *played; /* by the scenarios, sorted */
    size_t played_count;
    bool has_errors;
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
        x->reads_canaries = x->reads_canaries || kind == INPUT_CANARIES;
        s->left_out += kind != INPUT_CANARIES;
    }
    x->reads_canaries = x->reads_canaries || x->other_count == x->in.count;
    if (s->count > 0)
        qsort(s->cases, s->count, sizeof *s->cases, by_path);
}

static int by_position(const void *left, const void *right)
{
    const struct played_canary *a = left, *b = right;
    const uint64_t x[] = {a->file.device, a->file.inode, a->line, a->col};
    const uint64_t y[] = {b->file.device, b->file.inode, b->line, b->col};

    return memcmp(x, y, sizeof x); /* any order serves the search */
}

static void list_played(struct search *x)
{
    const struct suite *s = x->suite;
    size_t room = 1;

    for (size_t i = 0; i < s->count; i++)
        room += s->cases[i].played_count;
    x->played = or_abort(calloc(room, sizeof *x->played));
    for (size_t i = 0; i < s->count; i++)
        for (size_t k = 0; k < s->cases[i].played_count; k++)
            x->played[x->played_count++] = s->cases[i].played[k];
    qsort(x->played, x->played_count, sizeof *x->played, by_position);
}

static bool is_played(const struct search *x, const struct document *canary)
{
    const struct played_canary key = {input_id_of(canary->file), canary->root->line,
                                      canary->root->col};

    return bsearch(&key, x->played, x->played_count, sizeof key, by_position) != NULL;
}

static void add_left_out(void *ctx, const struct finding *f)
{
    struct search *x = ctx;
    struct test_case *c = add_case(x, f->file);

    if (!c)
        return;
    c->is_manifest = c->is_left_out = true;
    c->line = f->line;
    strbuf_addf(&c->summary, "%s [%s]", f->what, check_rules[f->rule].id);
    suite_note(c, "%s", f->hint);
    if (f->severity == SEVERITY_ERROR || (f->severity == SEVERITY_WARNING && x->suite->strict))
        c->outcome = CASE_FAILED;
}

/* The errors of one file come together, and make one case. */
static void add_error(void *ctx, const char *path, const char *text)
{
    struct search *x = ctx;
    struct suite *s = x->suite;
    struct test_case *c = s->count > 0 ? &s->cases[s->count - 1] : NULL;

    if (!x->reads_canaries)
        return;
    if (!c || !c->is_manifest || c->is_left_out || strcmp(c->path, path) != 0)
        c = add_case(x, path);
    if (!c)
        return;
    c->is_manifest = true;
    x->has_errors = true;
    c->outcome = CASE_UNREADABLE;
    strbuf_adds(&c->report, text);
}

/* Returns whether the files have the object. If check has refused it, the Canary is not tested. */
static bool look_for(const struct suite *s, struct test_case *c, const char *kind,
                     const struct node *ref)
{
    const char *name = node_text(node_get(ref, "name"));
    const char *ns =
        or_default(node_str(node_get(ref, "namespace")), document_namespace(c->canary));
    const struct object_query q = {kind, name, ns, NULL,
                                   &s->files.objects.items[c->canary - s->files.items]};
    const struct object_match sound = objects_find(&s->files.objects, q);
    const struct object_match wrong = objects_find(&s->refused.objects, q);
    const bool is_wrong =
        wrong.object && (!sound.object || (sound.is_elsewhere && !wrong.is_elsewhere));

    if (is_wrong && !c->idle) {
        c->idle = "an object that it needs has an error";
        strbuf_addf(&c->summary, "not tested, because %s %s has an error", kind, name);
    }
    return sound.object || wrong.object;
}

static void look_for_parts(struct search *x, struct test_case *c)
{
    const struct node *spec = node_get(c->canary->root, "spec"), *metric;
    struct strbuf folder = STRBUF_INIT;
    const char *overlay = NULL;

    (void)look_for(x->suite, c, KNOWN_SERIES_KIND, node_get(spec, "targetRef"));
    for (size_t i = 0; (metric = node_item(node_at(spec, "analysis", "metrics", NULL), i)); i++) {
        const struct node *ref = node_get(metric, "templateRef");

        if (ref && !look_for(x->suite, c, "MetricTemplate", ref) && x->in.kustomizations)
            overlay = kustomizations_overlay(x->in.kustomizations, c->path).folder;
    }
    if (!overlay)
        return;
    quote_shell(&folder, overlay);
    suite_note(
        c, "if Kustomize brings in its MetricTemplates, run: kustomize build %s | coalmine test -",
        strbuf_str(&folder));
    strbuf_release(&folder);
}

static bool has_namesake(const struct objects *all, const struct object *o)
{
    struct object_walk w =
        objects_walk(all, (struct object_query){.kind = o->kind, .name = o->name, .ns = o->ns});

    return objects_next(&w) != o || objects_next(&w) != NULL;
}

static struct test_case *add_object_case(struct search *x, size_t index)
{
    struct suite *s = x->suite;
    struct test_case *c = add_case(x, s->files.items[index].file);

    if (c) {
        c->is_manifest = true;
        c->canary = &s->files.items[index];
        c->line = c->canary->root->line;
        c->has_namesake = has_namesake(&s->files.objects, &s->files.objects.items[index]);
        s->left_out = 0; /* they are the files that it stands on */
    }
    return c;
}

static int add_canaries(struct search *x)
{
    struct suite *s = x->suite;
    const struct manifests_want want = {.provider = s->options.provider,
                                        .name = args_get(s->args, "name", NULL),
                                        .found = &x->in,
                                        .paths = s->options.paths,
                                        .keeps_policies = true,
                                        .refused = &s->refused,
                                        .on_left_out = add_left_out,
                                        .on_error = add_error,
                                        .ctx = x};
    bool is_told;

    list_played(x);
    manifests_read(&s->files, s->args, x->others, x->other_count, &want);
    is_told = x->has_errors || x->only || !x->reads_canaries;
    if (s->files.code != 0 && !(s->files.code == EXIT_INPUT && is_told))
        return s->files.code;
    for (size_t i = 0; i < s->files.count; i++) {
        const struct document *doc = &s->files.items[i];
        struct test_case *c;

        if (want.name && !document_is_named(doc, want.name))
            continue;
        if (x->reads_canaries && document_is(doc, "Canary") && !is_played(x, doc) &&
            (c = add_object_case(x, i)) != NULL)
            look_for_parts(x, c);
    }
    return 0;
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

    if (c->canary && !c->idle)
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
            (struct player){.suite = s, .sim = sim_new(), .checker.schemas = check_new(NULL)};
        record_init(&round.players[i].record);
        rc = round.players[i].sim ? rc : EXIT_WORLD;
    }
    if (rc == 0)
        workers_run(count, s->count - first, play_piece, &round);
    for (size_t i = 0; i < count; i++) {
        sim_free(round.players[i].sim);
        scenario_checker_release(&round.players[i].checker);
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
    if (rc != 0)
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
    free(x.played);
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
