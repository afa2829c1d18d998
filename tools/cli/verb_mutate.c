/* coalmine mutate: twelve injected faults; which of them would this policy promote? */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/terminal.h"
#include "tools/args/release_args.h"
#include "tools/audit/base/lost_errors.h"
#include "tools/check/blind.h"
#include "tools/cli/verbs.h"
#include "tools/whatif/args.h"
#include "tools/whatif/faults.h"
#include "tools/whatif/first_errors.h"
#include "tools/whatif/usual.h"

static bool is_must(const struct args *args, const struct fault *f)
{
    bool named = args_has(args, "must"), found = false;

    for (size_t i = 0; args_nth(args, "must", i); i++)
        found = found || strcmp(args_nth(args, "must", i), f->name) == 0;
    return named ? found : f->must;
}

static bool names_are_known(const struct args *args)
{
    for (size_t i = 0; args_nth(args, "must", i); i++) {
        const char *name = args_nth(args, "must", i), *near;

        if (fault_find(name, &near) >= 0)
            continue;
        usage_error(args, "--must=%s: no such fault%s%s", name, near ? "; did you mean " : "",
                    near ? near : "");
        return false;
    }
    return true;
}

/* In the order of the table: the worst first. */
enum row_kind { MISSED_REQUIRED, MISSED, UNKNOWN, CAUGHT, ROW_KINDS };

#define ROW "%s %-19s  %-8s  %11s  %15s"
#define WIDE_COLUMNS 102 /* with the longest description of a fault */

/* Check whether the table has room for a last column that describes each fault. */
static bool has_descriptions(void)
{
    return terminal_width(stdout, WIDE_COLUMNS) == WIDE_COLUMNS;
}

/* End a row with the fault's description. A narrow table has it only for a fault not `caught`. */
static void end_row(struct strbuf *out, const struct fault *f, bool caught)
{
    if (has_descriptions())
        strbuf_addf(out, "  %s", f->what);
    else if (!caught)
        strbuf_addf(out, "\n    %s", f->what);
}

/* Append a fault that a metric which is not modelled might catch. */
static void write_unknown(struct strbuf *out, const struct fault *f, bool must, bool json)
{
    if (json) {
        strbuf_addf(out, "%s{\"fault\":\"%s\",\"what\":\"%s\",\"mustCatch\":%s,\"caught\":null}",
                    f == faults ? "" : ",\n", f->name, f->what, must ? "true" : "false");
        return;
    }
    strbuf_addf(out, ROW, "?", f->name, must ? "yes" : "", "unknown", "-");
    end_row(out, f, false);
    strbuf_addc(out, '\n');
}

static void write_text(struct strbuf *out, const struct fault *f, const struct whatif_result *r,
                       bool must, bool caught)
{
    char share[16], failed[32] = "-"; /* a slow version fails no more requests than a healthy one */

    if (f->slowdown <= 1)
        snprintf(failed, sizeof failed, "%.1f", r->bad_mean);
    strbuf_addf(out, ROW, caught ? "✓" : "✗", f->name, must ? "yes" : "",
                whatif_percent(share, sizeof share, (double)r->rolled_back / (double)r->runs),
                failed);
    end_row(out, f, caught);
    if (!caught && r->unfinished > r->promoted)
        strbuf_adds(out, "; the release never ends");
    if (r->capacity.known)
        strbuf_addf(out, "%s capacity %.0f%%", caught && !has_descriptions() ? " " : ";",
                    100 * r->capacity.least);
    strbuf_addc(out, '\n');
}

static void write_json(struct strbuf *out, const struct fault *f, const struct whatif_result *r,
                       bool must, bool caught, bool first)
{
    strbuf_addf(
        out,
        "%s{\"fault\":\"%s\",\"what\":\"%s\",\"mustCatch\":%s,\"caught\":%s,\"promote\":{\"p\":",
        first ? "" : ",\n", f->name, f->what, must ? "true" : "false", caught ? "true" : "false");
    whatif_add_number(out, (double)r->promoted / (double)r->runs);
    strbuf_adds(out, ",\"low\":");
    whatif_add_number(out, r->promote_low);
    strbuf_adds(out, ",\"high\":");
    whatif_add_number(out, r->promote_high);
    strbuf_adds(out, "},\"badRequests\":");
    whatif_add_number(out, r->bad_mean);
    if (r->capacity.known) {
        strbuf_adds(out, ",\"capacity\":");
        whatif_add_number(out, r->capacity.least);
    }
    strbuf_addc(out, '}');
}

struct tally {
    unsigned caught, missed, unknown, unknown_musts;
    struct whatif_result healthy;
    struct first_errors first_errors;
    struct strbuf rows[ROW_KINDS]; /* JSON keeps the order of the faults, all in the first */
};

struct mutation {
    const struct args *args;
    bool json;
    struct strbuf out; /* of one Canary: its text, or the members of its JSON object */
};

/* A row for each fault. Returns 0 or an error of whatif_run. */
static int play_faults(const struct mutation *m, const struct whatif_setup *s, double miss,
                       struct tally *t)
{
    for (size_t i = 0; i < FAULTS; i++) {
        bool must = is_must(m->args, &faults[i]), caught, is_doubted = false;
        struct whatif_result r;
        int rc = fault_play(&s->plan, 0, 0, &faults[i], &r);

        caught = rc == 0 && fault_is_caught(&r, miss);
        if (caught)
            rc = fault_needs_mixed_metric(&s->plan, &s->healthy, &faults[i], miss, &is_doubted);
        if (rc != 0)
            return rc;
        if (is_doubted || (!caught && whatif_is_blind(s, faults[i].slowdown > 1))) {
            t->unknown++;
            t->unknown_musts += must;
            write_unknown(&t->rows[m->json ? 0 : UNKNOWN], &faults[i], must, m->json);
            continue;
        }
        if (!faults[i].change && faults[i].slowdown <= 1) /* the sentence names an error rate */
            first_errors_try(&t->first_errors, &s->plan, faults[i].errors,
                             (double)r.rolled_back / (double)r.runs);
        t->caught += caught;
        t->missed += must && !caught;
        if (m->json)
            write_json(&t->rows[0], &faults[i], &r, must, caught, i == 0);
        else
            write_text(&t->rows[caught ? CAUGHT : must ? MISSED_REQUIRED : MISSED], &faults[i], &r,
                       must, caught);
    }
    return 0;
}

static void report_json(struct strbuf *out, const struct whatif_setup *s, const struct tally *t)
{
    strbuf_addf(out,
                ",\"caught\":%u,\"of\":%d,\"profile\":\"%s\",\"healthy\":{\"promoted\":%s,\"p\":",
                t->caught, FAULTS, whatif_profile(&s->source),
                control_is_promoted(&t->healthy) ? "true" : "false");
    whatif_add_number(out, (double)t->healthy.promoted / (double)t->healthy.runs);
    strbuf_addf(out, "},\"faults\":[\n%s\n]", strbuf_str(&t->rows[0]));
    whatif_write_not_known_json(out, s->plan.not_known);
    first_errors_write_json(out, &t->first_errors, &s->source);
    whatif_write_notes_json(out, s->plan.notes);
}

static void write_answer(struct strbuf *out, const struct whatif_setup *s, const struct tally *t)
{
    const struct whatif_flaw *flaw = whatif_metric_flaw(&s->metrics, true);

    whatif_add_name(out, &s->source);
    strbuf_addf(out, " catches %u of %d fault types", t->caught, FAULTS);
    if (flaw || !control_is_promoted(&t->healthy))
        strbuf_addf(out, ", but healthy releases are rolled back too%s%s", flaw ? ": " : "",
                    flaw ? flaw->brief : "");
    if (t->missed > 0)
        strbuf_addf(out, ". Required but missed: %u", t->missed);
    else if (t->unknown_musts == 0 && t->caught < FAULTS)
        strbuf_adds(out, ". It catches all required ones");
    if (t->unknown > 0)
        strbuf_addf(out, ". For %u, the answer is unknown", t->unknown);
    strbuf_adds(out, ".\n");
}

static void report_text(struct strbuf *out, const struct whatif_setup *s, const struct tally *t)
{
    struct strbuf caveat = STRBUF_INIT;
    char share[16];

    whatif_write_not_known(out, "", s->plan.not_known);
    write_answer(out, s, t);
    first_errors_say(&caveat, &t->first_errors, &s->source);
    if (t->first_errors.matter)
        whatif_paragraph(out, "", &caveat);
    if (s->metrics.is_blind)
        strbuf_adds(out, "Mistake: " CANARY_BLIND_TEXT ".\n");
    strbuf_addf(out, "\n" ROW "%s\n", " ", "fault", "required", "rolled back", "failed requests",
                has_descriptions() ? "  description" : "");
    for (int i = 0; i < ROW_KINDS; i++)
        strbuf_adds(out, strbuf_str(&t->rows[i]));
    strbuf_addf(
        out, "\nA healthy release is promoted %s of the time",
        whatif_percent(share, sizeof share, (double)t->healthy.promoted / (double)t->healthy.runs));
    if (strcmp(whatif_profile(&s->source), "default") != 0)
        strbuf_addf(out, ", under profile %s", whatif_profile(&s->source));
    strbuf_adds(out, ".\n");
    whatif_write_notes(out, s->plan.notes, "", false);
}

static int mutate(struct mutation *m, struct whatif_setup *s)
{
    const char *name = s->source.canary.spec.name, *ns = s->source.canary.spec.ns;
    struct tally t = {0};
    const double *miss;
    size_t count;
    int rc;

    if (s->grid.rps_count > 1)
        return usage_error(m->args, "--rps=%s: one rate", args_get(m->args, "rps", ""));
    if (!whatif_numbers(s, m->args, "miss", "0.05", 0, 1, &miss, &count))
        return EXIT_USAGE;
    usual_note_ignored_errors(s, m->args);
    whatif_tell_metrics(s, m->args);
    if (m->json) {
        strbuf_adds(&m->out, "\"canary\":");
        strbuf_add_json(&m->out, name, strlen(name));
        strbuf_adds(&m->out, ",\"namespace\":");
        strbuf_add_json(&m->out, ns, strlen(ns));
    }
    if (whatif_is_blind(s, false) && whatif_is_blind(s, true)) {
        if (m->json) {
            whatif_write_notes_json(&m->out, s->plan.notes);
        } else {
            whatif_add_name(&m->out, &s->source);
            strbuf_adds(&m->out, " cannot be tested.\n");
            whatif_write_notes(&m->out, s->plan.notes, "", false);
            strbuf_adds(&m->out, WHATIF_NO_FIGURES "\n");
        }
        return EXIT_INPUT;
    }
    s->plan.not_known = lost_errors_doubt(s, "The figures", true);
    rc = control_play(&s->plan, 0, &t.healthy);
    if (rc == 0)
        rc = play_faults(m, s, miss[0], &t);
    if (rc == 0)
        (m->json ? report_json : report_text)(&m->out, s, &t);
    for (int i = 0; i < ROW_KINDS; i++)
        strbuf_release(&t.rows[i]);
    if (rc != 0)
        return whatif_canary_failed(s, "mutate", rc);
    if (t.missed > 0 || !control_is_promoted(&t.healthy) || whatif_metric_flaw(&s->metrics, true))
        return EXIT_NO;
    return t.unknown_musts > 0 ? EXIT_INPUT : EXIT_YES;
}

static int mutate_canary(struct mutation *m, const struct manifests *files,
                         const struct document *canary)
{
    const struct whatif_usual usual = {.rps = "20",
                                       .errors = "0",
                                       .needs_certainty = true,
                                       .provider = files->provider,
                                       .canary = canary,
                                       .files = files};
    struct whatif_setup s;
    int rc = whatif_setup_read(&s, m->args, NULL, 0, &usual);

    strbuf_clear(&m->out);
    if (rc == 0)
        rc = mutate(m, &s);
    whatif_setup_release(&s);
    return rc;
}

/* With several Canaries, JSON has the keys of the first, and all of them under "canaries". */
static int mutate_all(struct mutation *m, const struct manifests *files, const char *name)
{
    const bool several = manifests_canary(files, name, 1) != NULL;
    const struct document *canary;
    size_t shown = 0;
    int worst = EXIT_YES;

    for (size_t i = 0; (canary = manifests_canary(files, name, i)) != NULL; i++) {
        int rc = mutate_canary(m, files, canary);
        const char *out = strbuf_str(&m->out);

        if (rc == EXIT_USAGE || rc == EXIT_WORLD)
            return rc;
        if (worst != EXIT_NO && rc != EXIT_YES)
            worst = rc;
        if (!*out)
            continue;
        if (m->json && shown == 0)
            printf("{%s%s", out, several ? ",\"canaries\":[" : "");
        if (m->json && several)
            printf("%s\n{%s}", shown > 0 ? "," : "", out);
        if (!m->json)
            printf("%s%s", shown > 0 ? "\n" : "", out);
        shown++;
    }
    if (m->json && shown > 0)
        puts(several ? "]}" : "}");
    return worst;
}

static int run(const struct args *args)
{
    const struct manifests_want want = {.provider = args_get(args, "mesh-provider", NULL),
                                        .name = args_get(args, "name", NULL),
                                        .keeps_policies = true};
    struct mutation m = {.args = args,
                         .json = strcmp(args_get(args, "output", "text"), "json") == 0,
                         .out = STRBUF_INIT};
    struct manifests files;
    int rc;

    if (!names_are_known(args))
        return EXIT_USAGE;
    share_option_tell_one(args, "miss");
    manifests_read(&files, args, args->values, args->value_count, &want);
    rc = files.code;
    if (manifests_canary(&files, want.name, 0)) {
        const int answer = mutate_all(&m, &files, want.name);

        rc = rc == 0 ? answer : rc;
    } else if (rc == 0) {
        fprintf(stderr, "coalmine mutate: no Canary%s%s (flagger.app/v1beta1) in the files\n",
                want.name ? " " : "", want.name ? want.name : "");
        manifests_point_to_init(&files, args->values, args->value_count);
        rc = EXIT_INPUT;
    }
    manifests_release(&files);
    strbuf_release(&m.out);
    return rc;
}

const struct verb verb_mutate = {
    .name = "mutate",
    .usage = "[OPTION]... FILE|FOLDER|GLOB|-...",
    .options =
        (const struct option_spec[]){
            {.name = "must", .value = "FAULT", .repeats = true},
            {.name = "miss", .value = "SHARE", .fallback = "0.05"},
            {.name = "rps", .value = "R", .fallback = "20"},
            {.name = "errors", .value = "E", .hidden = true, .group = "Faults"},
            OLD_NAME("error-rate", "errors", "E", NULL),
            OUTPUT_OPTION("text|json"),
            WHATIF_OPTIONS,
            PROFILE_OPTIONS,
            {.name = NULL},
        },
    .values_min = 1,
    .values_max = SIZE_MAX,
    .prints = PRINTS_PROSE,
    .run = run,
};
