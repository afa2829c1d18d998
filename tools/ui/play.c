#include "tools/ui/play.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/check/check.h"
#include "tools/whatif/files.h"
#include "adapters/manifest/canary.h"
#include "adapters/manifest/salvage.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "tools/scenario/output/explain.h"
#include "tools/scenario/trace/show.h"
#include "tools/ui/answer.h"
#include "tools/ui/checked_files.h"
#include "tools/status/outlook.h"
#include "tools/ui/play_parts.h"
#include "tools/ui/play_settings.h"
#include "tools/ui/ui.h"

#define ARENA_BYTES (64u << 20)
#define NODES_MAX 50000 /* aliases make much of little */
#define TEXT_BYTES_MAX (1u << 20)
#define ROWS_MAX 50000 /* of the forecast, which keeps them all in memory */
#define ROWS_OF_TICK 4 /* beside its checks */

/* ---- the question ---- */

bool play_number(const cJSON *body, const char *name, double most, double otherwise, double *ret)
{
    const cJSON *v = json_get(body, name);

    *ret = v && !cJSON_IsNull(v) ? v->valuedouble : otherwise;
    return !v || cJSON_IsNull(v) || (cJSON_IsNumber(v) && *ret >= 0 && *ret <= most);
}

/* Read the request's body into `p`. Returns NULL, or what is wrong with the request. */
static const char *read_question(struct playing *p, const cJSON *body)
{
    const char *wrong = play_settings_read(p, body);

    p->yaml = json_str(body, "yaml");
    p->name = json_str(body, "canary");
    p->base = json_str(body, "base");
    p->file = json_str(body, "file");
    if (!cJSON_IsObject(body) || !p->yaml)
        return "the body must be a JSON object with `yaml`, the text of a Canary without NUL "
               "characters";
    if (wrong)
        return wrong;
    if (!play_number(body, "requests", PLAY_RPS_MAX,
                     p->healthy.rps_from ? p->healthy.rps : HEALTHY_RELEASE_RPS, &p->healthy.rps))
        return "`requests` must be a number from 0 to 1000000, per second";
    p->has_requests = cJSON_IsNumber(json_get(body, "requests"));
    if (p->has_requests) {
        p->healthy.rps_from = "chosen";
        p->healthy.rps_is_of_config = false;
    }
    if (!play_number(body, "errors", 1, PLAY_GOOD_ERRORS, &p->errors))
        return "`errors` must be a share from 0 to 1";
    if (!play_number(body, "latencyMs", 600000, 0, &p->p99_ms) ||
        (p->p99_ms < 1 && cJSON_IsNumber(json_get(body, "latencyMs"))))
        return "`latencyMs` must be a number from 1 to 600000";
    return NULL;
}

/* ---- the answer ---- */

static bool is_taken_from(const struct playing *p, const struct ui_file *f)
{
    return p->file ? is_same_text(p->file, f->name) : is_same_text(p->yaml, f->yaml);
}

/* The namespace of objects that name none, or NULL. */
static const char *namespace_of(const struct playing *p)
{
    const char *ns = p->options ? p->options->ns : NULL;

    for (size_t i = 0; p->options && i < p->options->file_count; i++)
        if (p->options->files[i].ns && is_taken_from(p, &p->options->files[i]))
            ns = p->options->files[i].ns;
    ns = p->ns ? p->ns : ns;
    return is_same_text(ns, "default") ? NULL : ns;
}

/*
 * Find the file on the command line that the editor's text came from, or return NULL. The text ends
 * with the objects that its Canaries need from other files. If the user has edited those, it
 * matches no file, and is checked alone.
 */
static const struct ui_file *file_of(const struct playing *p)
{
    for (size_t i = 0; p->options && p->options->checked && i < p->options->file_count; i++) {
        const struct ui_file *f = &p->options->files[i];

        if (f->companions && ends_with(p->yaml, f->companions) && is_taken_from(p, f))
            return f;
    }
    return NULL;
}

/* Measure all documents as `check` reads them, before anything copies their aliases. */
static bool is_too_large(const char *yaml)
{
    struct arena *arena = or_abort(arena_new(ARENA_BYTES / 4));
    struct documents docs = {0};
    struct diags unused;
    size_t size = 0;
    int rc;

    diags_init(&unused, arena);
    rc = node_parse_all(arena, &unused, PLAY_FILE, yaml, strlen(yaml), NULL, &docs);
    for (size_t i = 0; i < docs.count && size <= TEXT_BYTES_MAX; i++)
        size += manifest_node_size(docs.items[i].root, TEXT_BYTES_MAX);
    diags_release(&unused);
    arena_free(arena);
    return rc == -ENOMEM || size > TEXT_BYTES_MAX;
}

/*
 * Run `check` on the editor's YAML, and append the JSON result without its closing brace. YAML from
 * a file gets the rules about traffic only if the request rate is given, as on the command line.
 */
static void add_findings(struct strbuf *out, const struct playing *p)
{
    const struct ui_file *file = file_of(p);
    const size_t len = strlen(p->yaml) - (file ? strlen(file->companions) : 0);
    struct check_options options = {.rps = file && !p->has_requests ? 0 : p->healthy.rps,
                                    .scrape_ms = p->healthy.scrape_ms,
                                    .copies_nothing = !deviates(p, KEEP_SERVING),
                                    .keeps_rates = !deviates(p, COUNTED_REQUESTS),
                                    .objects_only = true};
    struct check *check = check_new(&options);

    if (!check)
        return;
    if ((file ? checked_files_add(p->options->checked, check, file->name, p->yaml, len)
              : check_add(check, PLAY_FILE, p->yaml, len)) == 0) {
        struct strbuf all = STRBUF_INIT;

        check_finish(check);
        check_write(check, FORMAT_JSON, false, &all);
        while (all.len > 0 && all.data[all.len - 1] != '}')
            all.len--;
        /* without the last brace: more members follow */
        strbuf_add(out, strbuf_str(&all), all.len > 0 ? all.len - 1 : 0);
        strbuf_release(&all);
    }
    if (file) {
        strbuf_adds(out, ",\"checkedAs\":");
        strbuf_add_json(out, file->name, strlen(file->name));
    }
    check_free(check);
}

static int parse_all(struct arena *arena, struct diags *diags, const char *yaml, const char *ns,
                     struct manifests *ret_all)
{
    const struct node_limits limits = {.nodes_max = NODES_MAX};
    struct documents docs = {0};
    int rc = node_parse_all(arena, diags, PLAY_FILE, yaml, strlen(yaml), &limits, &docs);

    *ret_all = (struct manifests){.arena = arena, .items = docs.items, .objects.arena = arena};
    for (; ret_all->count < docs.count; ret_all->count++) {
        struct document *doc = &docs.items[ret_all->count];

        manifest_settle(arena, doc->root, &(struct file_home){.place = ""}, ns);
        if (!manifest_add(&ret_all->objects, doc, ""))
            return -ENOMEM;
    }
    return rc;
}

int play_parse_objects(struct arena *arena, const char *yaml, struct manifests *ret_all)
{
    struct diags ignored;
    int rc;

    *ret_all = (struct manifests){0};
    if (is_too_large(yaml))
        return -E2BIG;
    diags_init(&ignored, arena);
    rc = parse_all(arena, &ignored, yaml, NULL, ret_all);
    diags_release(&ignored);
    return rc;
}

/* An edit may have renamed or removed the chosen Canary. The first one then takes its place. */
static const struct document *chosen_canary(const struct manifests *all, const char *name)
{
    const struct document *named = manifests_canary(all, name, 0);

    return named ? named : manifests_canary(all, NULL, 0);
}

int play_parse(struct arena *arena, struct diags *diags, const char *yaml, const char *name,
               const struct document **ret_canary)
{
    struct manifests all;
    int rc = parse_all(arena, diags, yaml, NULL, &all);
    const bool fits = !is_too_large(yaml);

    *ret_canary = fits ? chosen_canary(&all, name) : NULL;
    return fits ? rc : -E2BIG;
}

/*
 * Build the simulation's model in `p` for the Canary `doc`, as `coalmine sweep` does. `all` holds
 * the objects in the editor.
 */
static void read_model(struct playing *p, const struct manifests *all, const struct document *doc)
{
    const struct whatif_files files = {p->arena, all, &p->metrics, &p->model, &p->notes,
                                       .assumes_load = true, .healthy = &p->healthy};
    const struct whatif_source source = {.doc = doc, .canary = p->canary};

    p->model = whatif_model_default();
    whatif_files_metrics(&files, &source);
    whatif_files_healthy(&files, &source);
    whatif_note_healthy(&p->notes, p->arena, &p->healthy, NULL);
    p->p99_ms = p->p99_ms > 0 ? p->p99_ms : healthy_latency_ms(&p->healthy, 0.99);
    p->assumes_load = p->healthy.load.reach == LOAD_HAS_NO_RATE;
    (void)whatif_files_load(&files, &source);
    whatif_files_pods(&files, &p->canary.spec);
    whatif_files_cookie(&files, &p->canary);
    if (p->canary.spec.group)
        whatif_note(&p->notes, p->arena, "the rest of its group",
                    "only one Canary is simulated here");
    if (p->canary.spec.calendar)
        whatif_note(&p->notes, p->arena, "the wait for its release window",
                    "a release begins at once here; `coalmine simulate` includes that wait");
}

static int64_t rows_of_forecast(const struct spec *spec)
{
    const struct analysis_spec *a = &spec->analysis;

    return (least(a->iterations, FORECAST_TICKS_MAX) + pace_long_checks(spec)) *
           (ROWS_OF_TICK + a->metric_count + a->hook_count);
}

static int read_canary(struct playing *p, struct diags *diags)
{
    struct canary_options options = {.deviations = p->deviations};
    const struct document *doc;
    struct manifests all;
    int rc = parse_all(p->arena, diags, p->yaml, namespace_of(p), &all);

    if (rc != 0)
        return rc;
    p->files = all;
    p->doc = doc = chosen_canary(&all, p->name);
    if (!doc) {
        p->why = "there is no Canary of flagger.app/v1beta1 in the text";
        return -ENOENT;
    }
    options.pods = p->pods = manifests_pods(&all, doc);
    options.templates = manifests_template_queries(&all, doc);
    rc = canary_read(p->arena, diags, doc, &options, &p->canary);
    if (rc == -EINVAL && !deviations_decide_alike(p->deviations, PROFILE_DEFAULT))
        p->why =
            canary_first_mistake(p->arena, diags); /* the findings know only the default profile */
    if (rc == 0)
        p->object = node_to_json(doc->root);
    if (rc == 0 && !spec_is_playable(&p->canary.spec)) {
        p->why = "it has too many checks to be simulated while you wait: at most 64 metrics, 64 "
                 "webhooks, and "
                 "200,000 of them in one release";
        return -E2BIG;
    }
    if (rc == 0 && rows_of_forecast(&p->canary.spec) > ROWS_MAX) {
        p->why = PLAY_RUN_TOO_LARGE;
        return -E2BIG;
    }
    if (rc == 0)
        read_model(p, &all, doc);
    return rc != 0 ? rc : p->object ? 0 : -ENOMEM;
}

static void add_forecast(struct strbuf *out, struct playing *p)
{
    struct forecast forecast;

    if (forecast_make(&forecast, &p->canary.spec) != 0)
        return;
    p->ticks = forecast.tick_count;
    strbuf_adds(out, ",\n\"explain\":");
    explain_json(out, &p->canary.spec, &forecast);
    forecast_release(&forecast);
}

/* Simulate the Deployment's pods, and append `"pods":…` if they make a healthy release longer. */
static void add_pods(struct strbuf *out, struct playing *p)
{
    const struct canary_options options = {.deviations = p->deviations};
    cJSON *pods;

    p->with_pods = healthy_release_of(&p->files, p->doc, &options, NULL);
    if (!healthy_release_is_slow(p->with_pods))
        return;
    pods = build_object("count", build_int(p->with_pods.pods), "addedMs",
                        build_int(p->with_pods.pods_ms), NULL);
    strbuf_adds(out, ",\n\"pods\":");
    json_add_to(out, pods);
    json_free(pods);
}

static cJSON *build_canary_name(const struct document *doc)
{
    return build_strf("%s/%s", document_namespace(doc), document_name(doc));
}

/* Append `"canary":…,"canaries":…` if the text has several Canaries to choose from. */
static void add_canaries(struct strbuf *out, const struct playing *p)
{
    cJSON *names, *chosen;

    if (!p->doc || !manifests_canary(&p->files, NULL, 1))
        return;
    names = build_list(NULL);
    for (size_t i = 0; i < p->files.count; i++)
        if (document_is(&p->files.items[i], "Canary"))
            build_append(names, build_canary_name(&p->files.items[i]));
    chosen = build_canary_name(p->doc);
    strbuf_adds(out, ",\n\"canary\":");
    json_add_to(out, chosen);
    strbuf_adds(out, ",\"canaries\":");
    json_add_to(out, names);
    json_free(chosen);
    json_free(names);
}

static void add_all(struct strbuf *out, struct playing *p)
{
    struct diags diags;
    int rc;

    diags_init(&diags, p->arena);
    if (is_too_large(p->yaml)) {
        p->yaml = ""; /* it is not checked either */
        p->why = PLAY_TEXT_TOO_LARGE;
    }
    rc = p->why ? -E2BIG : read_canary(p, &diags);
    add_findings(out, p);
    add_canaries(out, p);
    if (rc == 0) {
        strbuf_adds(out, ",\n\"requests\":");
        whatif_add_number(out, p->healthy.rps);
        strbuf_adds(out, ",\"latencyMs\":");
        whatif_add_number(out, p->p99_ms);
        add_forecast(out, p);
        play_release(out, p);
        add_pods(out, p);
        play_patch(out, p);
        play_chances(out, p);
        whatif_write_notes_json(out, p->notes);
    } else if (!p->why) {
        p->why =
            rc == -ENOMEM ? "it is too large to be simulated" : "fix its errors to simulate it";
    }
    if (p->why) {
        strbuf_adds(out, ",\n\"why\":");
        strbuf_add_json(out, p->why, strlen(p->why));
    }
    json_free(p->object);
    diags_release(&diags);
}

int play_answer(struct strbuf *out, const struct ui_options *options, const char *body, size_t len)
{
    cJSON *question = json_parse(body, len, NULL);
    struct playing p = {.arena = arena_new(ARENA_BYTES),
                        .options = options,
                        .healthy = options && options->service ? *options->service
                                                               : (struct healthy_service){0}};
    const char *wrong = read_question(&p, question);
    int status = 200;

    if (!p.arena) {
        status = answer_problem(out, 500, "out of memory");
    } else if (wrong) {
        status = answer_problem(out, 400, wrong);
    } else {
        add_all(out, &p);
        strbuf_adds(out, "}\n");
    }
    arena_free(p.arena);
    json_free(question);
    return status;
}
