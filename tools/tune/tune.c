#include "tools/tune/tune.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"
#include "adapters/base/shell_word.h"
#include "adapters/yaml/yaml_out.h"
#include "tools/whatif/first_errors.h"
#include "tools/whatif/healthy_release.h"

/* ---- the patch ---- */

/*
 * Copy the field at axis->path into `patch` from `whole`, the Canary with all settings applied. A
 * list is copied whole, as a merge patch needs. An annotation gets the value `set` instead, and
 * "alpha" is left to patch_annotations(). Returns NULL, or an error message.
 */
static const char *patch_field(cJSON *patch, const cJSON *whole, struct arena *arena,
                               const struct whatif_axis *axis, const cJSON *set)
{
    const char *bracket = strchr(axis->path, '[');
    const char *head =
        bracket ? arena_strndup(arena, axis->path, (size_t)(bracket - axis->path)) : axis->path;
    const cJSON *value = json_get(whole, "spec");

    if (whatif_is_annotation(axis->path))
        return whatif_set(patch, arena, axis->path, set);
    if (strcmp(axis->path, "alpha") == 0)
        return NULL; /* patch_annotations() */
    for (const char *word = head; value && word && *word;) {
        size_t len = strcspn(word, ".");

        value = json_get(value, arena_strndup(arena, word, len));
        word += len + (word[len] == '.');
    }
    return head && value ? whatif_set(patch, arena, head, value) : "out of memory";
}

/*
 * Make `patch` delete the fields of the analysis that the settings have removed. Otherwise the
 * server would find two strategies.
 */
static void patch_excluded(cJSON *patch, const cJSON *before, const cJSON *whole)
{
    const cJSON *old = json_get(json_get(before, "spec"), "analysis");
    const cJSON *made = json_get(json_get(whole, "spec"), "analysis"), *member;

    cJSON_ArrayForEach(member, old)
    {
        if (!json_get(made, member->string))
            json_set(json_child_object(json_child_object(patch, "spec"), "analysis"),
                     member->string, cJSON_CreateNull());
    }
}

static void patch_annotations(cJSON *patch, const cJSON *before, const cJSON *whole)
{
    const cJSON *old = json_at(before, "metadata", "annotations", NULL), *member;
    const cJSON *made = json_at(whole, "metadata", "annotations", NULL);

    cJSON_ArrayForEach(member, made)
    {
        if (!json_equal(json_get(old, member->string), member))
            json_set(json_child_object(json_child_object(patch, "metadata"), "annotations"),
                     member->string, json_copy(member));
    }
}

/* What a setting changes, as a merge patch; NULL when memory is out. */
static cJSON *make_patch(const struct tuning *t, const struct candidate *c, size_t member)
{
    const cJSON *before = whatif_member(&t->setup->source, member)->object;
    size_t axes[WHATIF_AXES_MAX], rps, error;
    struct arena *arena = t->setup->arena;
    const char *wrong = NULL, *path;
    cJSON *whole, *patch = cJSON_CreateObject();
    struct whatif_plan plan = t->setup->plan;

    if (t->keeps_canary)
        return patch;
    plan.grid = &t->grid;
    whole = whatif_member_object(&plan, member, c->first, arena, &wrong, &path);
    if (!whole || !patch)
        wrong = "out of memory";
    whatif_cell_place(&t->grid, c->first, axes, &rps, &error);
    for (size_t i = 0; i < t->grid.axis_count && !wrong; i++) {
        struct whatif_axis axis = t->grid.axes[i];

        axis.path = whatif_member_path(&t->setup->source, member, whole, arena, axis.path);
        wrong = axis.path ? patch_field(patch, whole, arena, &axis, axis.values[axes[i]]) : NULL;
    }
    if (!wrong) {
        patch_excluded(patch, before, whole);
        patch_annotations(patch, before, whole);
    }
    if (!wrong && cJSON_GetArraySize(json_get(patch, "spec")) == 0)
        json_remove(patch, "spec"); /* annotations alone */
    json_free(whole);
    if (!wrong)
        return patch;
    json_free(patch);
    return NULL;
}

bool tune_is_current(const struct tuning *t, const struct candidate *c)
{
    bool same = true;

    for (size_t i = 0; same && i <= c->results->others; i++) {
        const cJSON *before = whatif_member(&t->setup->source, i)->object;
        cJSON *patch = make_patch(t, c, i);
        cJSON *after = patch ? json_merge_patch(json_copy(before), patch) : NULL;

        same = after && json_equal(before, after);
        json_free(after);
        json_free(patch);
    }
    return same;
}

static bool changes_nothing(const struct tuning *t)
{
    return t->found && tune_is_current(t, t->items);
}

/* ---- text ---- */

static void add_share(struct strbuf *out, double value)
{
    whatif_add_number(out, value * 100);
    strbuf_addc(out, '%');
}

static const struct harm *harm_of(const struct tuning *t, const struct candidate *c)
{
    return &t->harms[c->first / (2 * t->grid.rps_count)];
}

static void add_rates(struct strbuf *out, const struct whatif_grid *g)
{
    for (size_t i = 0; i < g->rps_count; i++) {
        strbuf_adds(out, i == 0 ? "" : i + 1 < g->rps_count ? ", " : " and ");
        whatif_add_number(out, g->rps[i]);
    }
}

static void write_objective(struct strbuf *out, const struct tuning *t)
{
    const struct objective *o = &t->objective;
    struct strbuf text = STRBUF_INIT;
    char took[24];

    strbuf_adds(&text, "Objective: at most ");
    add_share(&text, o->false_rollback);
    strbuf_adds(&text, " false rollbacks at ");
    add_share(&text, t->errors[0]);
    strbuf_adds(&text, " errors, ");
    add_share(&text, o->catch_share);
    strbuf_adds(&text, " caught at ");
    if (!tune_is_for_latency(o)) {
        add_share(&text, t->errors[1]);
        strbuf_adds(&text, o->catch_slowdown > 0 ? " errors with " : " errors");
    }
    if (o->catch_slowdown > 0) {
        whatif_add_number(&text, o->catch_slowdown);
        strbuf_adds(&text, "× latency");
    }
    strbuf_addf(&text, ", and a p90 duration within %s.",
                whatif_duration(took, sizeof took, o->duration_s));
    if (o->capacity > 0) {
        strbuf_adds(&text, " The primary must always be able to serve ");
        add_share(&text, o->capacity);
        strbuf_adds(&text, " of its load.");
    }
    whatif_paragraph(out, "# ", &text);
}

/* Append how long a healthy release waits for a release window, if the Canary has any. */
static void add_window_wait(struct strbuf *out, const char *setting, const struct whatif_result *r)
{
    char took[24];

    if (r->wait.known && r->wait.never)
        strbuf_addf(out, "# %s, no release starts, because none fits into the windows.\n", setting);
    else if (r->wait.known)
        strbuf_addf(out, "# %s, a release first waits up to %s (p90) for a window.\n", setting,
                    whatif_duration(took, sizeof took, (double)r->wait.p90_ms / 1000));
}

static void write_assumptions(struct strbuf *out, const struct tuning *t)
{
    const char *profile = whatif_profile(&t->setup->source);
    struct strbuf text = STRBUF_INIT;

    whatif_say_group(&text, &t->setup->source, t->present);
    if (text.len > 0)
        whatif_paragraph(out, "# ", &text);
    whatif_write_notes(out, t->setup->plan.notes, "# ", false);
    if (t->grid.rps_count > 1)
        strbuf_adds(out, "# Each figure is the worst among these request rates.\n");
    strbuf_addf(out, "# %zu setting%s, %llu runs, seed %llu, ", t->count, t->count == 1 ? "" : "s",
                (unsigned long long)(t->count > 0 ? t->items->results : t->present)->runs,
                (unsigned long long)t->setup->plan.seed);
    if (strcmp(profile, "default") != 0)
        strbuf_addf(out, "profile %s, ", profile);
    strbuf_adds(out, "coalmine " COALMINE_VERSION ".\n");
}

static void add_confirmation(struct strbuf *out, const char *lead, const struct confirmation *c)
{
    struct strbuf text = STRBUF_INIT;

    if (!c->known)
        return;
    strbuf_adds(&text, lead);
    tune_say_confirmation(&text, c);
    strbuf_addc(&text, '.');
    whatif_paragraph(out, "# ", &text);
}

/* Append the figures with scrapes: those of the advice, and today's if only scrapes spoil them. */
static void add_confirmations(struct strbuf *out, const struct tuning *t)
{
    if (t->confirmation.fails)
        add_confirmation(out, "The Canary misses the objective now: ", &t->confirmation);
    if (t->found)
        add_confirmation(out, "Also checked: ",
                         t->keeps_canary ? &t->confirmation : &harm_of(t, t->items)->confirmation);
}

/* Append the caveats that the figures of the advice do not show. */
static void add_caveats(struct strbuf *out, const struct tuning *t)
{
    const struct candidate *best = &t->items[0];
    struct strbuf text = STRBUF_INIT;

    if (best->warning)
        strbuf_addf(&text, "coalmine check will warn: %s. ", best->warning);
    if (best->cost > best->bad_requests)
        strbuf_adds(&text, "The lower maxWeight misses faults that need more load; "
                           "--onset-weight tunes for those. ");
    for (const struct candidate *c = best + 1; c < best + t->count; c++)
        if (c->may && !c->meets && !c->avoided && c->cost < best->cost && !harm_of(t, c)->faults &&
            !harm_of(t, c)->scrapes && !harm_of(t, c)->test && !harm_of(t, c)->confirmation.fails) {
            strbuf_addf(&text,
                        "A setting with %.1f %s requests may meet the objective too; more --runs "
                        "would tell.",
                        c->bad_requests, tune_harm_name(&t->objective));
            break;
        }
    if (text.len > 0)
        whatif_paragraph(out, "# ", &text);
}

static void add_command(struct strbuf *out, const struct whatif_source *member)
{
    const cJSON *meta = json_get(member->object, "metadata");

    strbuf_addf(out, "kubectl patch canary %s -n %s --type merge --patch-file=FILE\n",
                shell_word(json_str_or(meta, "name", "NAME")).text,
                shell_word(json_str_or(meta, "namespace", "default")).text);
}

static int recommend_for_others(struct strbuf *out, const struct tuning *t)
{
    for (size_t i = 1; i <= t->items[0].results->others; i++) {
        cJSON *patch = make_patch(t, &t->items[0], i);

        if (!patch)
            return -ENOMEM;
        strbuf_adds(out, "---\n# And: ");
        add_command(out, whatif_member(&t->setup->source, i));
        yaml_write(out, patch);
        json_free(patch);
    }
    return 0;
}

/* Append each field that the merge patch changes below `name`, as in "threshold 5 → 8". */
static void add_changes(struct strbuf *out, struct arena *arena, const char *name,
                        const cJSON *before, const cJSON *patch)
{
    const bool is_list = cJSON_IsArray(patch) && cJSON_IsObject(patch->child);
    const cJSON *item;
    int index = 0;

    if (!name || json_equal(before, patch))
        return;
    if (!cJSON_IsObject(patch) && !is_list) {
        strbuf_addf(out, "%s%s ", out->len > 0 ? ", " : "", name);
        if (before) {
            whatif_add_value(out, before);
            strbuf_adds(out, " → ");
        }
        whatif_add_value(out, patch);
        return;
    }
    cJSON_ArrayForEach(item, patch)
    {
        const char *path = item->string; /* only the fields of a list's item need a whole path */

        if (is_list)
            path = arena_printf(arena, "%s[%d]", name, index);
        else if (strchr(name, '['))
            path = arena_printf(arena, "%s.%s", name, item->string);
        add_changes(out, arena, path,
                    is_list ? cJSON_GetArrayItem(before, index) : json_get(before, item->string),
                    item);
        index++;
    }
}

/*
 * Append what the Deployment's pods, which the search does not have, add to a healthy release. That
 * release has the advised setting, whose `patch` is NULL if nothing changes, or else today's.
 */
static void write_pods(struct strbuf *out, const struct tuning *t, const cJSON *patch)
{
    const struct whatif_source *source = &t->setup->source;
    const double limit_s = t->objective.duration_s;
    const double own_s = t->found ? t->items->took_s : (double)NAN;
    cJSON *edited = patch ? json_merge_patch(json_copy(source->object), patch) : NULL;
    const struct healthy_release r =
        healthy_release_of(&t->setup->manifests, source->doc, &source->options, edited);
    struct strbuf text = STRBUF_INIT;

    (void)healthy_release_say(&text, r, own_s);
    if (own_s <= limit_s && own_s + healthy_release_pods_s(r) > limit_s)
        strbuf_addf(&text, "%sWith its pods, a release exceeds --max-duration.",
                    text.len > 0 ? " " : "");
    if (text.len > 0)
        whatif_paragraph(out, "# ", &text);
    json_free(edited);
}

/* Append the answer of a search that has found a setting. `patch` is NULL if nothing changes. */
static void write_recommendation(struct strbuf *out, const struct tuning *t, const cJSON *patch)
{
    struct strbuf changes = STRBUF_INIT, text = STRBUF_INIT;

    strbuf_adds(&text, "Recommended: ");
    if (patch) {
        add_changes(&changes, t->setup->arena, "", t->setup->source.object, patch);
        strbuf_addf(&text, "%s. ", changes.len > 0 ? strbuf_str(&changes) : "the patch below");
        whatif_add_name(&text, &t->setup->source);
        strbuf_adds(&text, " then meets the objective.");
    } else if (t->keeps_canary) {
        strbuf_adds(&text, "change nothing; the Canary already meets the objective.");
    } else {
        strbuf_adds(&text, "change nothing; the Canary already has the best of these settings.");
    }
    if (t->items->harms) {
        strbuf_adds(&text, " But this setting ");
        tune_say_harm(&text, harm_of(t, t->items));
        strbuf_addc(&text, '.');
    }
    whatif_paragraph(out, "# ", &text);
    strbuf_release(&changes);
}

/* Append the answer of a search that has found no setting, with the reason. */
static void add_failure(struct strbuf *out, const struct tuning *t)
{
    struct strbuf reason = STRBUF_INIT;

    if (t->items[0].harms) {
        strbuf_adds(out, "No setting meets the objective without harm: the best one ");
        tune_say_harm(out, harm_of(t, t->items));
        if (harm_of(t, t->items)->faults && !t->items->is_barred)
            strbuf_adds(out, "; --give-up FAULT allows that");
        return;
    }
    if (t->undecided > 0) {
        strbuf_addf(out,
                    "No setting is sure to meet the objective: %llu releases are too few to "
                    "judge %zu of them; raise --runs",
                    (unsigned long long)t->items[0].results->runs, t->undecided);
        return;
    }
    strbuf_adds(out, "No setting of the grid meets the objective");
    if (tune_say_reason(&reason, t)) {
        strbuf_addf(out, ": %s", strbuf_str(&reason));
    } else if (t->setup->plan.model.arrivals.trace) {
        strbuf_adds(out, " with the recorded traffic");
    } else if (t->silent) {
        strbuf_adds(out, ": before its promotion only a load test reaches this canary; describe it "
                         "with --load-rps");
    } else {
        strbuf_adds(out, " at ");
        add_rates(out, &t->grid);
        if (t->least_rps > 0)
            strbuf_addf(out, " req/s; at about %.3g req/s one does", t->least_rps);
        else
            strbuf_addf(out, " req/s, nor at up to %.0f: more traffic does not help", t->rps_max);
    }
    strbuf_release(&reason);
}

/* Name the request rate that the answer rests on, if no option or file has given one. */
static void write_assumed_rate(struct strbuf *out, const struct tuning *t)
{
    if (t->setup->healthy.rps_from)
        return;
    strbuf_adds(out, "# This assumes ");
    add_rates(out, &t->grid);
    strbuf_adds(out, " req/s. Pass --rps for your traffic.\n");
}

/* Find how much the figures of the best setting depend on the errors that rate() misses. */
static struct first_errors first_errors_of_best(const struct tuning *t)
{
    struct whatif_plan plan = t->setup->plan;

    if (t->count == 0 || !t->items->results)
        return (struct first_errors){0};
    plan.grid = &t->grid;
    plan.catch_slowdown = t->objective.catch_slowdown;
    return first_errors_of_rows(&plan, t->items->results, 2 * t->grid.rps_count);
}

static void write_first_errors(struct strbuf *out, const struct tuning *t)
{
    const struct first_errors first = first_errors_of_best(t);
    struct strbuf text = STRBUF_INIT;

    first_errors_say(&text, &first, &t->setup->source);
    if (first.matter)
        whatif_paragraph(out, "# ", &text);
}

/* Everything but the patch is a comment, so that the whole output can be used as the patch file. */
int tune_write_text(struct strbuf *out, const struct tuning *t)
{
    const bool has_patch = t->found && !changes_nothing(t);
    cJSON *patch = has_patch ? make_patch(t, t->items, 0) : NULL;

    if (has_patch && !patch)
        return -ENOMEM;
    if (t->found) {
        write_recommendation(out, t, patch);
    } else {
        struct strbuf failure = STRBUF_INIT;

        add_failure(&failure, t);
        quote_wrapped(out, "# ", strbuf_str(&failure), terminal_width(stdout, SIZE_MAX));
        strbuf_addc(out, '\n');
        strbuf_release(&failure);
    }
    whatif_write_doubt(out, "# ", &t->setup->metrics);
    write_pods(out, t, patch);
    if (has_patch)
        tune_write_cost(out, t);
    write_first_errors(out, t);
    write_assumed_rate(out, t);
    write_objective(out, t);
    tune_write_table(out, t);
    if (t->found)
        add_caveats(out, t);
    add_window_wait(out, "Currently", t->present);
    if (has_patch)
        add_window_wait(out, "With the patch", t->items->results);
    add_confirmations(out, t);
    write_assumptions(out, t);
    if (!has_patch)
        return 0;
    strbuf_adds(out, "#\n# ");
    add_command(out, &t->setup->source);
    yaml_write(out, patch);
    json_free(patch);
    return recommend_for_others(out, t);
}

/* ---- JSON ---- */

static void member(struct strbuf *out, const char *name, double value)
{
    strbuf_addf(out, "\"%s\":", name);
    whatif_add_number(out, value < TUNE_NEVER ? value : (double)NAN);
}

static void add_release(struct strbuf *out, const char *name, const struct whatif_result *r)
{
    strbuf_addf(out, ",\"%s\":{\"rollback\":{", name);
    member(out, "p", (double)r->rolled_back / (double)r->runs);
    strbuf_addc(out, ',');
    member(out, "low", r->rollback_low);
    strbuf_addc(out, ',');
    member(out, "high", r->rollback_high);
    strbuf_adds(out, "},");
    member(out, "badRequests", r->bad_mean);
    strbuf_addc(out, ',');
    member(out, "canaryRequests", r->requests_mean);
    strbuf_addc(out, ',');
    member(out, "detectionSeconds", r->detection.median_s);
    strbuf_addc(out, ',');
    member(out, "promotedSeconds", r->promotion.p90_s);
    whatif_write_wait(out, &r->wait);
    strbuf_addc(out, '}');
}

static void add_results(struct strbuf *out, const struct tuning *t,
                        const struct whatif_result *results)
{
    strbuf_adds(out, "[");
    for (size_t i = 0; i < t->grid.rps_count; i++) {
        strbuf_adds(out, i ? ",{" : "{");
        member(out, "rps", t->grid.rps[i]);
        add_release(out, "healthy", &results[2 * i]);
        add_release(out, "bad", &results[2 * i + 1]);
        strbuf_addc(out, '}');
    }
    strbuf_adds(out, "]");
}

static void add_setting(struct strbuf *out, const struct tuning *t, const struct candidate *c)
{
    strbuf_adds(out, "{\"set\":");
    whatif_write_set(out, &t->grid, c->first);
    strbuf_addf(out, ",\"meets\":%s,\"front\":%s,", c->meets ? "true" : "false",
                c->on_front ? "true" : "false");
    if (c->harms) {
        struct strbuf harm = STRBUF_INIT;

        tune_say_harm(&harm, harm_of(t, c));
        strbuf_adds(out, "\"harm\":");
        strbuf_add_json(out, strbuf_str(&harm), harm.len);
        strbuf_addc(out, ',');
        strbuf_release(&harm);
    }
    strbuf_addf(out, "\"runs\":%llu,", (unsigned long long)c->results->runs);
    member(out, "falseRollback", c->false_rollback);
    strbuf_addc(out, ',');
    member(out, "caught", 1 - c->missed);
    strbuf_addc(out, ',');
    member(out, "badRequests", c->bad_requests);
    strbuf_addc(out, ',');
    member(out, "promotedSeconds", c->took_s);
    if (c->results->capacity.known) {
        strbuf_addc(out, ',');
        member(out, "capacity", c->capacity);
    }
    strbuf_adds(out, ",\"rates\":");
    add_results(out, t, c->results);
    strbuf_addc(out, '}');
}

static void add_reason(struct strbuf *out, const struct tuning *t)
{
    struct strbuf reason = STRBUF_INIT;

    if (!t->found && tune_say_reason(&reason, t)) {
        strbuf_adds(out, ",\"reason\":");
        strbuf_add_json(out, strbuf_str(&reason), reason.len);
    }
    strbuf_release(&reason);
}

static void add_group_patches(struct strbuf *out, const struct tuning *t)
{
    size_t count = t->found ? t->items[0].results->others : 0;

    for (size_t i = 1; i <= count; i++) {
        const struct spec *spec = &whatif_member(&t->setup->source, i)->canary.spec;
        cJSON *patch = make_patch(t, &t->items[0], i);

        strbuf_adds(out, i == 1 ? ",\"groupPatches\":[{\"name\":" : ",{\"name\":");
        strbuf_add_json(out, spec->name, strlen(spec->name));
        strbuf_adds(out, ",\"namespace\":");
        strbuf_add_json(out, spec->ns, strlen(spec->ns));
        strbuf_adds(out, ",\"patch\":");
        if (patch)
            json_add_to(out, patch);
        else
            out->failed = true;
        strbuf_adds(out, i == count ? "}]" : "}");
        json_free(patch);
    }
}

int tune_write_json(struct strbuf *out, const struct tuning *t)
{
    const struct objective *o = &t->objective;
    const struct first_errors first = first_errors_of_best(t);
    cJSON *patch = t->found ? make_patch(t, &t->items[0], 0) : NULL;

    if (t->found && !patch)
        return -ENOMEM;
    strbuf_adds(out, "{\"objective\":{");
    member(out, "maxFalseRollback", o->false_rollback);
    strbuf_addc(out, ',');
    member(out, "errorRate", t->errors[0]);
    strbuf_addc(out, ',');
    member(out, "catchErrors", o->catch_errors);
    strbuf_addc(out, ',');
    member(out, "catchSlowdown", o->catch_slowdown > 0 ? o->catch_slowdown : 1);
    strbuf_addc(out, ',');
    member(out, "catchShare", o->catch_share);
    strbuf_addc(out, ',');
    member(out, "maxSeconds", o->duration_s);
    strbuf_addf(out, "},\"found\":%s,\"undecided\":%zu,\"leastRps\":", t->found ? "true" : "false",
                t->undecided);
    whatif_add_number(out, t->least_rps > 0 ? t->least_rps : (double)NAN);
    add_reason(out, t);
    strbuf_addf(out, ",\"profile\":\"%s\"", whatif_profile(&t->setup->source));
    whatif_write_notes_json(out, t->setup->plan.notes);
    first_errors_write_json(out, &first, &t->setup->source);
    strbuf_adds(out, ",\"present\":");
    add_results(out, t, t->present);
    strbuf_adds(out, ",\"patch\":");
    if (patch)
        json_add_to(out, patch);
    else
        strbuf_adds(out, "null");
    strbuf_addf(out, ",\"changesNothing\":%s", changes_nothing(t) ? "true" : "false");
    add_group_patches(out, t);
    strbuf_adds(out, ",\"settings\":[\n"); /* the recommended one first */
    for (size_t i = 0; i < t->count; i++) {
        add_setting(out, t, &t->items[i]);
        strbuf_adds(out, i + 1 < t->count ? ",\n" : "\n");
    }
    strbuf_adds(out, "]}\n");
    json_free(patch);
    return 0;
}
