/* The text of a saved incident and of its healthy control. */
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/yaml/yaml_out.h"
#include "engine/least.h"
#include "tools/audit/incident/incident_save.h"
#include "tools/paths/folders.h"
#include "tools/scenario/read/approvals.h"
#include "tools/scenario/incident_marks.h"

#define MORE_CHECKS_MAX 5 /* the threshold may double, but not grow by more than this */

static void add_field(struct strbuf *out, const char *start, const char *text)
{
    strbuf_adds(out, start);
    yaml_write_text(out, text);
    strbuf_addc(out, '\n');
}

/* ---- the user's files ---- */

/*
 * Return the folder on the command line that holds `file`. If there is none, return the command's
 * path argument if it has only one, or else `file`.
 */
static const char *word_of(const struct args *args, const char *file)
{
    for (size_t i = 0; i < args->value_count; i++) {
        const char *word = args->values[i];
        const size_t len = strlen(word);

        if (len > 0 && starts_with(file, word) && (word[len - 1] == '/' || file[len] == '/'))
            return word;
    }
    return args->value_count == 1 ? args->values[0] : file;
}

/*
 * Return the command-line path that led to `file`, relative to the scenario's folder. A glob cannot
 * be resolved, so the path of `file` itself is used instead.
 */
static const char *path_of(const struct saved_incident *saved, const char *file)
{
    const char *word = word_of(saved->audit->past.args, file), *path;

    if (strcmp(word, "-") == 0)
        return word;
    path = path_from(saved->setup->arena, saved->folder, word);
    return path ? path : or_default(path_from(saved->setup->arena, saved->folder, file), file);
}

/*
 * Append the scenario's field `manifests`: the paths of the MetricSeries and of the objects that
 * the Canary refers to, which are all that the setup holds. Skip Secrets, and objects that the
 * Canary's own path `from` covers.
 */
static void add_manifests(struct strbuf *out, const struct saved_incident *saved, const char *from)
{
    const struct manifests *m = &saved->setup->manifests;
    const char *start = "manifests:\n  - ";

    for (size_t i = 0; i < m->count; i++) {
        const char *path = path_of(saved, m->items[i].file);
        bool is_needed =
            strcmp(path, from) != 0 && strcmp(document_kind(&m->items[i]), "Secret") != 0;

        for (size_t k = 0; is_needed && k < i; k++)
            is_needed = strcmp(path, path_of(saved, m->items[k].file)) != 0;
        if (is_needed) {
            add_field(out, start, path);
            start = "  - ";
        }
    }
    /* Its folder may be that of the tests. A later command is given what came from a pipe. */
    if (saved->series && strcmp(saved->series, "-") != 0 &&
        strcmp(saved->series, saved->setup->source.doc->file) != 0)
        add_field(out, start,
                  or_default(path_from(saved->setup->arena, saved->folder, saved->series),
                             saved->series));
}

static void add_canary(struct strbuf *out, const struct saved_incident *saved)
{
    const struct document *doc = saved->setup->source.doc;
    const char *from = path_of(saved, doc->file), *ns = document_namespace(doc);

    add_field(out, "canary:\n  from: ", from);
    add_field(out, "  name: ",
              or_no_memory(arena_printf(saved->setup->arena, "%s/%s", ns, document_name(doc))));
    if (args_has(saved->audit->past.args, "namespace") || strcmp(ns, "default") == 0)
        add_field(out, "  namespace: ", ns);
    add_manifests(out, saved, from);
}

static void add_options(struct strbuf *out, const struct audit *a)
{
    static const char *const lists[] = {"deviate", "comply"};
    const struct args *args = a->past.args;

    if (a->options.mesh_provider)
        add_field(out, "provider: ", a->options.mesh_provider);
    if (args_has(args, "profile"))
        add_field(out, "profile: ", args_get(args, "profile", ""));
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        if (args_has(args, lists[i]))
            strbuf_addf(out, "%s:\n", lists[i]);
        for (size_t n = 0; args_nth(args, lists[i], n); n++)
            add_field(out, "  - ", args_nth(args, lists[i], n));
    }
}

/* ---- what a history does not tell ---- */

static void add_assumptions(struct strbuf *out, const struct saved_incident *saved)
{
    const struct analysis_spec *a = &saved->setup->source.canary.spec.analysis;
    const char *heading = "metrics:\n";

    for (uint32_t i = 0; i < a->metric_count; i++) {
        if (!saved->why_good[i])
            continue;
        strbuf_addf(out, "%s  ", heading);
        yaml_write_text(out, a->metrics[i].name);
        strbuf_addf(out, ": good  # %s\n", saved->why_good[i]);
        heading = "";
    }
}

static void add_approvals(struct strbuf *out, const struct spec *spec)
{
    if (spec_has_manual_steps(spec))
        approvals_begin_timeline(out, "");
    approvals_add(out, "", spec, 0, spec->calendar ? WEEK_MS : 0);
}

/* ---- both files ---- */

/*
 * Append the fields that the scenarios of the incident and of the healthy release share. The title
 * consists of `before`, the incident's time and `after`.
 */
static void add_setting(struct strbuf *out, const struct saved_incident *saved, const char *before,
                        const char *after)
{
    const struct incident *x = saved->x;

    strbuf_addf(out, "title: %s ", before);
    incident_time_add(out, x->time, x->time->from_ms);
    strbuf_addf(out, " %s\n", after);
    add_canary(out, saved);
    add_options(out, saved->audit);
    strbuf_adds(out, "limit: 240h  # enough for slow steps and a release window\n");
    add_approvals(out, &saved->setup->source.canary.spec);
    add_assumptions(out, saved);
    incident_add_healthy_model(out, saved);
}

/*
 * Append the expectation of an Event that shows a first step of at most `weight`. The scenario's
 * limit on canaryWeight cannot ensure that, because it is high if the fault begins late.
 */
static void add_first_step(struct strbuf *out, int weight)
{
    strbuf_addf(out, "  events: ['/^Advance .* canary weight ([1-%d]", (int)least(weight, 9));
    for (int tens = 1; tens <= weight / 10; tens++)
        if (10 * tens == weight)
            strbuf_addf(out, "|%d", weight);
        else
            strbuf_addf(out, "|%d[0-%d]", tens, (int)least(weight - 10 * tens, 9));
    strbuf_addf(out, ")( |$)/']  # the first step is at most %d%%\n", weight);
}

void incident_add_scenario(struct strbuf *out, const struct saved_incident *saved)
{
    const struct incident *x = saved->x;
    const int64_t threshold = saved->setup->source.canary.spec.analysis.threshold;
    char chance[16];

    strbuf_adds(out, INCIDENT_COMMENT ". Run it with `coalmine test`.\n"
                                      "# v2 behaves as ");
    incident_add_source(out, x);
    strbuf_addf(out, ".\n# When this was saved, the replay rolled it back with a chance of %s.\n",
                whatif_percent(chance, sizeof chance, x->rollback.share));
    if (!x->is_caught && x->rollback.share > 0)
        strbuf_adds(out,
                    "# A scenario has no chance in it, so a pass does not mean a sure stop.\n");
    add_setting(out, saved, INCIDENT_TITLE, "is rolled back");
    incident_add_bad_version(out, saved);
    strbuf_adds(out, "expect:\n  phase: Failed\n");
    if (saved->limits_weight && saved->first_weight > 0 && saved->first_weight < saved->top_weight)
        add_first_step(out, saved->first_weight);
    strbuf_adds(out, "  never:\n");
    if (saved->limits_weight && saved->top_weight < WEIGHT_TOTAL)
        strbuf_addf(out,
                    "    canaryWeight: {above: %d}  # the highest weight when this was saved\n",
                    (int)saved->top_weight);
    strbuf_addf(out, "    failedChecks: {above: %lld}  # the threshold was %lld\n",
                (long long)threshold + least(threshold, MORE_CHECKS_MAX), (long long)threshold);
}

void incident_add_control(struct strbuf *out, const struct saved_incident *saved)
{
    strbuf_adds(out, INCIDENT_COMMENT ". It fails if the Canary stops "
                                      "healthy releases too.\n");
    add_setting(out, saved, INCIDENT_CONTROL_TITLE, "is promoted");
    strbuf_adds(out, "expect:\n  phase: Succeeded\n");
}
