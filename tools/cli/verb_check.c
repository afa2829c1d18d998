/* coalmine check, coalmine schema. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/args/profile.h"
#include "tools/cli/verbs.h"
#include "tools/client/check_cluster.h"
#include "tools/files/scenario_inputs.h"
#include "tools/scenario/read/named_paths.h"
#include "adapters/manifest/spelling.h"
#include "engine/num.h"

static void on_patch(void *ctx, const char *text)
{
    check_patch(ctx, text);
}

/* A copy of what comes through a pipe, so that it can be read again; the pipe itself where no file
 * can be made; NULL when the file has no room. */
static FILE *again(FILE *pipe)
{
    char chunk[65536];
    FILE *copy = fseek(pipe, 0, SEEK_SET) == 0 ? NULL : tmpfile();
    size_t n;

    if (copy == NULL)
        return pipe;
    while ((n = fread(chunk, 1, sizeof chunk, pipe)) > 0)
        if (fwrite(chunk, 1, n, copy) != n)
            break;
    if (fflush(copy) != 0 || ferror(copy) || fseek(copy, 0, SEEK_SET) != 0) {
        fclose(copy);
        return NULL;
    }
    return copy;
}

/* A pipe is read as a stream, unless a scenario may need its objects too. */
static bool shares_pipes(const struct inputs *in)
{
    bool has_pipe = false;

    for (size_t i = 0; i < in->count; i++)
        has_pipe = has_pipe || input_is_piped(in->items[i]);
    for (size_t i = 0; has_pipe && i < in->count; i++)
        if (!input_is_piped(in->items[i]) && strcmp(in->items[i], "-") != 0 &&
            input_kind_of(in->args, in->items[i]) == INPUT_SCENARIO)
            return true;
    return false;
}

static FILE *open_input(const char *path, bool is_shared)
{
    const char *bytes;
    size_t len = 0;

    if (!is_shared || !input_is_piped(path))
        return strcmp(path, "-") == 0 ? again(stdin) : fopen(path, "rb");
    errno = -input_read(NULL, path, &bytes, &len);
    if (errno != 0)
        return NULL;
    return len > 0 ? fmemopen((void *)(uintptr_t)bytes, len, "r") : fopen("/dev/null", "rb");
}

static void check_file(struct check *c, struct inputs *in, const char *path, bool is_shared,
                       FILE **ret_stdin)
{
    const bool is_stdin = strcmp(path, "-") == 0;
    FILE *f = open_input(path, is_shared);
    int rc;

    if (f == NULL) {
        inputs_cannot(in, path, strerror(errno));
        return;
    }
    (void)inputs_tell_file(in, c, path);
    rc = check_add_stream(c, path, f);
    if (rc)
        inputs_cannot(in, path, strerror(-rc));
    else
        inputs_refuse_empty_pipe(in, c, path);
    if (is_stdin)
        *ret_stdin = f;
    else
        fclose(f);
}

static bool read_baseline(struct check *c, const struct args *args, const char *path)
{
    struct arena *arena = arena_new(0);
    const char *text;
    size_t len;
    bool ok = inputs_read(args, arena, path, &text, &len);

    if (ok && check_baseline(c, text, len) != 0) {
        fprintf(stderr, "coalmine check: %s: not a list of findings; make one with --output json\n",
                path);
        ok = false;
    }
    arena_free(arena);
    return ok;
}

/* ---- the verb ---- */

static int explain(const struct args *args, const char *id)
{
    char upper[8] = "";
    const char *page;

    for (size_t i = 0; id[i] && i + 1 < sizeof upper; i++) /* cm204 will do */
        upper[i] = id[i] >= 'a' && id[i] <= 'z' ? (char)(id[i] - 32) : id[i];
    page = check_page(upper);

    if (page == NULL)
        return usage_error(args, "no rule '%s'; --list prints all of them", id);
    fputs(page, stdout);
    return EXIT_YES;
}

static int list_rules(void)
{
    static const char *const severities[] = {"error", "warning", "info"};

    for (size_t i = 0; i < RULE_COUNT; i++)
        printf("%s  %-7s  %s\n", check_rules[i].id, severities[check_rules[i].severity],
               check_rules[i].title);
    return EXIT_YES;
}

/* Check whether an info counts for --fail-on. An unreadable file may be another tool's template. */
static bool has_failing_info(const struct findings *r)
{
    for (size_t i = 0; i < r->count; i++)
        if (r->items[i].severity == SEVERITY_INFO && !r->items[i].known && r->items[i].rule != CM001)
            return true;
    return false;
}

static bool fails(const struct findings *r, const char *fail_on)
{
    if (r->errors)
        return true;
    if (r->warnings && strcmp(fail_on, "error") != 0)
        return true;
    return strcmp(fail_on, "info") == 0 && has_failing_info(r);
}

/* `piped`: standard input, or NULL. */
static void print_results(struct check *c, const struct args *args, enum check_format format,
                          FILE *piped)
{
    const char *color = args_get(args, "color", "auto");
    bool colored =
        strcmp(color, "always") == 0 ||
        (strcmp(color, "auto") == 0 && isatty(STDOUT_FILENO) && getenv("NO_COLOR") == NULL);
    struct strbuf out = STRBUF_INIT;

    if (format == FORMAT_TEXT)
        inputs_quote(c);
    if (format == FORMAT_TEXT && piped && fseek(piped, 0, SEEK_SET) == 0)
        check_quote(c, "-", piped);
    check_write(c, format, colored, &out);
    fwrite(strbuf_str(&out), 1, out.len, stdout);
    strbuf_clear(&out);
    if (!args_has(args, "quiet")) {
        if (format == FORMAT_TEXT)
            check_counts(c, &out);
        check_summary(c, &out);
        fprintf(format == FORMAT_TEXT || format == FORMAT_GITHUB ? stdout : stderr, "%s\n",
                strbuf_str(&out));
        fflush(stdout);
        strbuf_clear(&out);
        check_baseline_changes(c, &out);
        fputs(strbuf_str(&out), stderr);
    }
    strbuf_release(&out);
}

static bool from_cluster(const struct args *args)
{
    return args_has(args, "cluster") || args_get(args, "kubeconfig", NULL) ||
           args_get(args, "context", NULL);
}

static bool read_options(const struct args *args, struct check_options *o)
{
    const char *rps = args_get(args, "rps", NULL),
               *scrape = args_get(args, "scrape-interval", NULL);

    if (!provider_option_read(args, "provider"))
        return false;
    o->provider = args_get(args, "provider", NULL);
    o->whole_cluster = from_cluster(args) && args_get(args, "namespace", NULL) == NULL;
    o->default_ns = args_get(args, "namespace", NULL);
    o->cluster_ns = from_cluster(args) ? o->default_ns : NULL;
    o->copies_nothing = !profile_has(args, DEV_KEEP_SERVING);
    o->keeps_rates = !profile_has(args, DEV_COUNTED_REQUESTS);
    o->argo = args_has(args, "argo");
    if (o->argo && from_cluster(args)) {
        usage_error(args, "--argo reads files: pipe in 'kubectl get rollouts,analysistemplates,"
                          "clusteranalysistemplates,hpa -A -o yaml'");
        return false;
    }
    o->shared_namespaces = args_get(args, "shared-namespaces", NULL);
    o->cross_refs_blocked = args_has(args, "no-cross-namespace-refs");
    if (rps && (!num_parse(rps, strlen(rps), &o->rps) || !(o->rps > 0))) {
        usage_error(args, "--rps takes a number above 0, not '%s'", rps);
        return false;
    }
    if (scrape && (!spelling_length(scrape, &o->scrape_ms) || o->scrape_ms == 0)) {
        usage_error(args, "--scrape-interval takes a duration such as 15s, not '%s'", scrape);
        return false;
    }
    return true;
}

static bool has_kind(const struct check *c, const char *kind)
{
    const struct kind_count *kinds;

    for (size_t i = check_kinds(c, &kinds); i-- > 0;)
        if (strcmp(kinds[i].kind, kind) == 0)
            return true;
    return false;
}

static bool lacks_canary(const struct check *c)
{
    return has_kind(c, "Deployment") && !has_kind(c, "Canary") && !has_kind(c, "Rollout") &&
           check_findings(c)->charts == 0;
}

static int check_inputs(struct check *c, const struct args *args, struct named_paths *paths)
{
    struct check_config config = {0};
    struct inputs in = {.args = args, .on_patch = on_patch, .ctx = c};
    const char *baseline = args_get(args, "baseline", NULL), *fail_on;
    enum check_format format = FORMAT_TEXT;
    FILE *piped = NULL;
    bool is_shared;
    int rc;

    check_format_find(args_get(args, "output", "text"), &format);
    if (!inputs_configure(c, args, &config) || (baseline && !read_baseline(c, args, baseline)))
        return EXIT_INPUT;
    if (!args_has(args, "config") && !args_has(args, "no-config") &&
        access(".coalmine.yml", F_OK) == 0)
        check_add_unread(c, CM016, ".coalmine.yml", "move its settings to .coalmine.yaml",
                         "no command reads a configuration of this name");
    in.exclude = config.exclude;
    if (args->value_count == 0 && !from_cluster(args))
        inputs_find(&in, (const char *const[]){"-"}, 1);
    else
        inputs_find(&in, args->values, args->value_count);
    inputs_tell(&in, c);
    is_shared = shares_pipes(&in);
    for (size_t i = 0; i < in.count; i++)
        if (is_shared || !input_is_piped(in.items[i]))
            named_paths_give(paths, in.items[i]);
    for (size_t i = 0; i < in.count; i++)
        check_file(c, &in, in.items[i], is_shared, &piped);
    if (from_cluster(args) && !check_cluster(c, args)) {
        inputs_release(&in);
        return EXIT_WORLD;
    }
    if (in.failed)
        check_mark_partial(c);
    check_finish(c);
    print_results(c, args, format, piped);
    fflush(stdout);
    if (check_missed_all_canaries(c)) {
        fprintf(stderr, "coalmine check: a Canary%s was left out, and none was checked\n",
                args_has(args, "argo") ? " or Rollout" : "");
        in.failed = true;
    }
    if (!in.failed && lacks_canary(c) && !from_cluster(args) && !args_has(args, "quiet"))
        inputs_point_to_init(args->values, args->value_count);
    if (!has_kind(c, "Canary") && !args_has(args, "quiet"))
        inputs_point_to_fragment(check_fragment_hint(c));
    if (piped && piped != stdin)
        fclose(piped);
    fail_on = args_get(args, "fail-on", config.fail_on ? config.fail_on : "error");
    rc = in.failed ? EXIT_INPUT : fails(check_findings(c), fail_on) ? EXIT_NO : EXIT_YES;
    inputs_release(&in);
    return rc;
}

static int run(const struct args *args)
{
    struct check_options options = {0};
    struct arena *arena;
    struct check *c;
    int rc = EXIT_WORLD;

    if (args_get(args, "explain", NULL))
        return explain(args, args_get(args, "explain", NULL));
    if (args_has(args, "list"))
        return list_rules();
    if (args->value_count == 0 && isatty(STDIN_FILENO) && !from_cluster(args))
        return usage_error(args, "name files or directories, or - for standard input");
    if (!read_options(args, &options))
        return EXIT_USAGE;
    arena = arena_new(0);
    options.paths = arena ? named_paths_new(arena) : NULL;
    c = options.paths ? check_new(&options) : NULL;
    if (c == NULL)
        fprintf(stderr, "coalmine check: out of memory\n");
    else
        rc = check_inputs(c, args, options.paths);
    check_free(c);
    arena_free(arena);
    return rc;
}

const struct verb verb_check = {
    .name = "check",
    .usage = "[OPTION]... [FILE|FOLDER|GLOB|-]...",
    .options =
        (const struct option_spec[]){
            {.name = "output",
             .letter = 'o',
             .value = "FORMAT",
             .choices = "text|json|sarif|junit|tap|github",
             .fallback = "text",
             .group = "Output"},
            {.name = "color",
             .value = "WHEN",
             .choices = "auto|always|never",
             .fallback = "auto",
             .group = "Output"},
            {.name = "quiet", .letter = 'q', .group = "Output"},
            {.name = "fail-on",
             .value = "SEVERITY",
             .choices = "error|warning|info",
             .fallback = "error",
             .group = "Verdict"},
            {.name = "baseline", .value = "FILE", .group = "Verdict"},
            {.name = "argo", .group = "Input"},
            {.name = "exclude", .value = "GLOB", .group = "Input", .repeats = true},
            {.name = "config",
             .value = "FILE",
             .fallback = ".coalmine.yaml if there is one",
             .group = "Input"},
            {.name = "no-config", .group = "Input"},
            {.name = "cluster", .group = "Cluster"},
            {.name = "kubeconfig", .value = "FILE", .group = "Cluster"},
            {.name = "context", .value = "NAME", .group = "Cluster"},
            {.name = "namespace",
             .letter = 'n',
             .value = "NAME",
             .fallback = "all",
             .group = "Cluster"},
            {.name = "provider", .value = "NAME", .group = "Environment"},
            {.name = "mesh-provider",
             .value = "NAME",
             .same_as = "provider",
             .hidden = true,
             .group = "Environment"},
            {.name = "profile",
             .value = "NAME",
             .choices = "default|flagger-1.44",
             .fallback = "default",
             .group = "Environment"},
            {.name = "rps", .value = "N", .group = "Environment"},
            OLD_NAME("scrape", "scrape-interval", "DURATION", NULL),
            {.name = "scrape-interval",
             .value = "DURATION",
             .fallback = "15s",
             .group = "Environment"},
            {.name = "no-cross-namespace-refs", .group = "Environment"},
            {.name = "shared-namespaces", .value = "LIST", .group = "Environment"},
            {.name = "explain", .value = "ID", .group = "Rules"},
            {.name = "list", .group = "Rules"},
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .prints = PRINTS_PROSE,
    .run = run,
};

static int run_schema(const struct args *args)
{
    struct strbuf out = STRBUF_INIT;
    int rc = check_json_schema(args->values[0], &out);

    if (rc == -ENOENT)
        return usage_error(args,
                           "no schema '%s'; there are canary, metrictemplate and alertprovider",
                           args->values[0]);
    if (rc == 0)
        fwrite(strbuf_str(&out), 1, out.len, stdout);
    else
        fprintf(stderr, "coalmine schema: %s\n", strerror(-rc));
    strbuf_release(&out);
    return rc ? EXIT_WORLD : EXIT_YES;
}

const struct verb verb_schema = {
    .name = "schema",
    .usage = "canary|metrictemplate|alertprovider",
    .options = (const struct option_spec[]){{.name = NULL}},
    .values_min = 1,
    .values_max = 1,
    .run = run_schema,
};
