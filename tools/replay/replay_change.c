#include "tools/replay/replay_change.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sqlite3.h>

#include "tools/args/profile.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/time.h"
#include "tools/files/inputs.h"
#include "tools/whatif/set_path.h"
#include "tools/whatif/whatif.h"
#include "adapters/yaml/node.h"
#include "engine/duration.h"

#define ERROR_MAX 600
#define SETS_MAX 16

/* What the user asked for, and what has come out so far. */
struct job {
    const struct args *args;
    struct arena *arena;
    bool json, quiet;
    /* --spec and --set */
    cJSON *spec;
    struct whatif_axis sets[SETS_MAX];
    size_t set_count;
    struct deviations deviations;
    bool has_deviations;
    /* of the Canary at hand: its releases that would have gone another way */
    const char *group; /* of the Canary that is being played, or NULL */
    struct strbuf lines;
    cJSON *releases;
    /* of all */
    uint64_t canaries, undecided;
    struct replay_outcome all; /* only its counts of releases */
};

/* ---- the changed Canary ---- */

/* Apply --spec and then each --set to a recorded Canary. Returns NULL, or an error message. */
static const char *change_canary(void *ctx, cJSON *canary, struct arena *arena)
{
    const struct job *j = ctx;
    const char *why = NULL;

    if (j->spec)
        replay_take_policy(canary, j->spec);
    for (size_t i = 0; !why && i < j->set_count; i++) {
        const struct whatif_axis *set = &j->sets[i];
        const char *example = set_path_hint(canary, arena, set->path, set->values[0]);

        why = example ? arena_printf(arena, ".spec.%s: unknown field; %s", set->path, example)
                      : whatif_set(canary, arena, set->path, set->values[0]);
    }
    return why;
}

/* ---- output ---- */

static void on_line(void *ctx, char side, int64_t at_ms, const char *phase, const char *message)
{
    const struct job *j = ctx;
    struct strbuf line = STRBUF_INIT;
    char at[KUBE_TIME_MAX];

    if (j->json) {
        strbuf_addf(&line, "{\"at\":\"%s\",\"side\":\"%s\",\"phase\":\"%s\",\"message\":",
                    kube_time_format(at, at_ms),
                    side == ' '   ? "both"
                    : side == '-' ? "recorded"
                                  : "changed",
                    phase);
        strbuf_add_json(&line, message, strlen(message));
        strbuf_addc(&line, '}');
    } else if (!j->quiet) {
        strbuf_addf(&line, "%c %s  %-16s ", side, kube_time_format(at, at_ms), phase);
        quote_line(&line, message); /* words of webhooks and metric servers among them */
    }
    if (line.len > 0)
        puts(strbuf_str(&line));
    strbuf_release(&line);
}

static cJSON *end_json(const struct replay_end *e)
{
    char at[KUBE_TIME_MAX];

    return build_object("phase", build_str(phase_name(e->phase)), "canaryWeight",
                        build_int(e->weight), "failedChecks", build_int(e->failed_checks), "at",
                        build_str(kube_time_format(at, e->at_ms)), NULL);
}

static void on_release(void *ctx, const struct replay_release *r)
{
    struct job *j = ctx;
    char began[KUBE_TIME_MAX], was[KUBE_TIME_MAX], would[KUBE_TIME_MAX];

    kube_time_format(began, r->began_ms);
    if (j->json) {
        build_append(j->releases,
                     build_object("began", build_str(began), "recorded",
                                  build_str(ending_name(r->was)), "changed",
                                  build_str(ending_name(r->would)), "flipped",
                                  build_bool(r->is_flipped), "recordedEnd", end_json(&r->recorded),
                                  "changedEnd", end_json(&r->changed), "undecided",
                                  build_str(r->undecided), "notComparable",
                                  build_str(r->not_comparable), "group", build_str(r->group),
                                  NULL));
        return;
    }
    if (r->not_comparable) {
        strbuf_addf(&j->lines, "  %s  %s at %.8s, not comparable: ", began,
                    ending_text(r->was, r->recorded.is_late),
                    kube_time_format(was, r->recorded.at_ms) + 11);
        quote_line(&j->lines, r->not_comparable);
        strbuf_addc(&j->lines, '\n');
        return;
    }
    if (r->group)
        j->group = arena_strdup(j->arena, r->group);
    if (r->was == r->would && r->recorded.at_ms == r->changed.at_ms)
        return;
    strbuf_addf(
        &j->lines, "  %s  %s at %.8s → %s at %.8s", began, ending_text(r->was, r->recorded.is_late),
        kube_time_format(was, r->recorded.at_ms) + 11,
        r->would == ENDING_UNKNOWN ? "not known" : ending_text(r->would, r->changed.is_late),
        kube_time_format(would, r->changed.at_ms) + 11);
    if (r->undecided) {
        if (r->pod_share)
            strbuf_addf(&j->lines, ": it goes on to %s and asks for ", r->pod_share);
        else
            strbuf_addf(&j->lines, ": it goes on to %d%% and asks for ", r->changed.weight);
        quote_line(&j->lines, r->undecided);
        strbuf_adds(&j->lines, ", which the record lacks");
    }
    strbuf_addc(&j->lines, '\n');
}

static void outcome_json(struct job *j, const struct replay_outcome *o)
{
    cJSON *object = build_object(
        "namespace", build_str(o->ns), "name", build_str(o->name), "recorded",
        end_json(&o->recorded), "changed", end_json(&o->changed), "answers",
        build_object("recorded", build_int((int64_t)o->as_recorded), "carried",
                     build_int((int64_t)o->carried), "oldest_ms", build_int(o->oldest_ms),
                     "taken_for_done", build_int((int64_t)o->taken_for_done), NULL),
        "undecided", o->undecided ? build_str(o->undecided) : cJSON_CreateNull(), "flipped",
        build_int((int64_t)o->flipped), "notComparable", build_int((int64_t)o->not_comparable),
        "releases", j->releases, NULL);
    char *text = json_print(object);

    j->releases = build_list(NULL);
    puts(text ? text : "");
    free(text);
    json_free(object);
}

static void print_verdict(const char *who, const struct replay_outcome *o)
{
    printf("%s%llu of %llu release%s would have ended differently", who,
           (unsigned long long)o->flipped, (unsigned long long)o->releases,
           o->releases == 1 ? "" : "s");
    if (o->unknown > 0)
        printf("; %llu unknown", (unsigned long long)o->unknown);
    if (o->not_comparable > 0)
        printf("; %llu not comparable", (unsigned long long)o->not_comparable);
    puts("");
}

static void on_outcome(void *ctx, const struct replay_outcome *o)
{
    struct job *j = ctx;
    char who[600];

    j->canaries++;
    j->all.releases += o->releases;
    j->all.flipped += o->flipped;
    j->all.unknown += o->unknown;
    j->all.not_comparable += o->not_comparable;
    j->undecided += o->undecided != NULL;
    if (j->json) {
        outcome_json(j, o);
        return;
    }
    snprintf(who, sizeof(who), "%s/%s: ", o->ns, o->name);
    print_verdict(who, o);
    fputs(strbuf_str(&j->lines), stdout);
    strbuf_clear(&j->lines);
    if (j->group)
        printf("  replayed alone: the other members of group %s may still have rolled it back\n",
               j->group);
    j->group = NULL;
    if (j->quiet)
        return;
    printf("inputs: %llu as recorded, %llu reused from an earlier tick",
           (unsigned long long)o->as_recorded, (unsigned long long)o->carried);
    if (o->oldest_ms)
        printf(" (webhooks and metrics up to %s old)", duration_text(o->oldest_ms).text);
    printf(", %llu writes assumed to succeed\n", (unsigned long long)o->taken_for_done);
}

/* ---- options ---- */

static bool read_sets(struct job *j)
{
    for (size_t i = 0; args_nth(j->args, "set", i); i++) {
        const char *text = args_nth(j->args, "set", i), *why;

        if (i == SETS_MAX) {
            usage_error(j->args, "--set: more than %d", SETS_MAX);
            return false;
        }
        why = whatif_axis_read(&j->sets[i], j->arena, text);
        if (!why && (j->set_count = i + 1) && j->sets[i].count != 1)
            why = "one value is wanted here";
        if (why) {
            usage_error(j->args, "--set %s: %s", text, why);
            return false;
        }
    }
    return true;
}

/* Grade how well a Canary fits the choice: by its name first, and then by its namespace. */
static int fit_of(const struct document *doc, const struct replay_choice *choice)
{
    const char *ns;

    if (!doc || !choice->name || strcmp(document_name(doc), choice->name) != 0)
        return 0;
    ns = node_scalar(node_at(doc->root, "metadata", "namespace", NULL));
    if (!ns || !choice->ns)
        return 2;
    return strcmp(ns, choice->ns) == 0 ? 3 : 1;
}

/*
 * Read the first Canary that fits `choice` best from the file of --spec into j->spec. Returns
 * an exit code, and prints errors.
 */
static int read_spec(struct job *j, const struct replay_choice *choice)
{
    const char *path = args_get(j->args, "spec", NULL);
    struct documents documents = {NULL, 0};
    const struct document *chosen = NULL;

    if (path == NULL)
        return EXIT_YES;
    if (!inputs_parse(j->args, j->arena, path, &documents))
        return EXIT_INPUT;
    for (size_t i = documents.count; i-- > 0;) {
        const struct document *doc = &documents.items[i];

        if (node_is(node_get(doc->root, "kind"), "Canary") &&
            fit_of(doc, choice) >= fit_of(chosen, choice))
            chosen = doc;
    }
    j->spec = chosen ? node_to_json(chosen->root) : NULL;
    if (j->spec == NULL)
        fprintf(stderr, "%s: error: no Canary in it\n", path);
    return j->spec ? EXIT_YES : EXIT_INPUT;
}

static bool read_deviations(struct job *j)
{
    j->has_deviations = profile_is_given(j->args);
    return profile_of(j->args, PROFILE_DEFAULT, &j->deviations, NULL);
}

bool replay_is_changed(const struct args *args)
{
    return args_has(args, "spec") || args_has(args, "set") || profile_is_given(args);
}

/*
 * Choose the exit code as --fail-on says. By default, a release with an unknown end gives EXIT_NO.
 */
static int verdict(const struct job *j)
{
    const char *fail_on = args_get(j->args, "fail-on", "unknown");
    bool flips = strcmp(fail_on, "unknown") != 0, unknowns = strcmp(fail_on, "flip") != 0;

    return (flips && j->all.flipped > 0) || (unknowns && j->undecided > 0) ? EXIT_NO : EXIT_YES;
}

static int play(struct job *j, const struct flight_args *flight)
{
    struct replay_change change = {.change = change_canary,
                                   .ctx = j,
                                   .has_deviations = j->has_deviations,
                                   .deviations = j->deviations,
                                   .assume_last = args_has(j->args, "assume-last"),
                                   .on_release = on_release};
    char error[ERROR_MAX] = "";
    int rc =
        replay_whatif(flight->db, &flight->choice, &change, j->quiet && !j->json ? NULL : on_line,
                      on_outcome, j, error, sizeof(error));

    if (rc == 0 && j->canaries == 0) {
        rc = -1;
        snprintf(error, sizeof(error), "no release of %s%s%s",
                 flight->choice.ns ? flight->choice.ns : "any Canary", flight->choice.ns ? "/" : "",
                 flight->choice.ns ? flight->choice.name : "");
    }
    if (rc != 0) {
        fflush(stdout);
        fprintf(stderr, "%s: error: %s\n", flight->file, error);
        return EXIT_INPUT;
    }
    if (!j->json && j->canaries > 1)
        print_verdict("all: ", &j->all);
    if (!j->json && !j->quiet)
        puts("Metric values are as recorded, at the original weights.");
    return verdict(j);
}

int replay_changed(const struct args *args, const struct flight_args *flight, struct arena *arena)
{
    struct job j = {.args = args,
                    .arena = arena,
                    .json = strcmp(args_get(args, "output", "text"), "json") == 0,
                    .quiet = args_has(args, "quiet"),
                    .releases = build_list(NULL)};
    int rc = read_sets(&j) && read_deviations(&j) ? read_spec(&j, &flight->choice) : EXIT_USAGE;

    if (rc == EXIT_YES)
        rc = play(&j, flight);
    for (size_t i = 0; i < j.set_count; i++)
        whatif_axis_release(&j.sets[i]);
    strbuf_release(&j.lines);
    json_free(j.releases);
    json_free(j.spec);
    return rc;
}
