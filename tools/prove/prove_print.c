#include "tools/prove/prove_print.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "tools/args/profile.h"
#include "tools/prove/policy.h"
#include "tools/scenario/read/late.h"
#include "engine/duration.h"
#include "engine/pace.h"
#include "sim/prove/graph.h"

static void add_thousands(struct strbuf *out, uint32_t number)
{
    if (number >= 1000)
        add_thousands(out, number / 1000);
    strbuf_addf(out, number >= 1000 ? ",%03u" : "%u", number % 1000);
}

static void add_mark(struct strbuf *out, enum claim_verdict verdict, bool color)
{
    static const char *const colors[] = {
        [CLAIM_HOLDS] = "\033[32m", [CLAIM_BROKEN] = "\033[31m", [CLAIM_UNDECIDED] = "\033[33m"};

    strbuf_addf(out, "  %s%s%s ", color ? colors[verdict] : "", claim_mark(verdict),
                color ? "\033[0m" : "");
}

/*
 * Check whether a claim is printed only as part of the summary line for the engine's rules. That
 * line covers unbroken rules that state no figure, such as a time or weight, unless `all_rules` is
 * set. An undecided rule is covered only if the proof is incomplete.
 */
static bool is_folded(const struct proof *proof, const struct claim *c, bool all_rules)
{
    return !all_rules && c->is_rule && c->unit == UNIT_NONE &&
           c->verdict == (proof->incomplete ? CLAIM_UNDECIDED : CLAIM_HOLDS);
}

/* Does the line for the folded rules appear? If they hold, only -o wide has it. */
static bool shows_folded(const struct proof *proof, struct proof_style style)
{
    return style.wide || proof->incomplete;
}

/*
 * Append the overall result, such as "all 5 guarantees hold". It counts the printed lines and not
 * the claims, so that the reader can verify the number.
 */
static void add_answer(struct strbuf *out, const struct proof *proof, struct proof_style style)
{
    uint32_t lines = 0, broken = 0, undecided = 0;
    bool folded = false;

    for (uint32_t i = 0; i < proof->claim_count; i++) {
        const struct claim *c = &proof->claims[i];

        folded = folded || is_folded(proof, c, style.all_rules);
        lines += !is_folded(proof, c, style.all_rules);
        broken += c->verdict == CLAIM_BROKEN;
        undecided += c->verdict == CLAIM_UNDECIDED;
    }
    lines += folded && shows_folded(proof, style);
    if (lines == 1)
        strbuf_addf(out, "the guarantee %s",
                    broken      ? "is broken"
                    : undecided ? "is undecided"
                                : "holds");
    else if (broken > 0)
        strbuf_addf(out, "%u of %u guarantees %s broken", broken, lines, broken > 1 ? "are" : "is");
    else if (undecided > 0)
        strbuf_addf(out, "%u of %u guarantees %s undecided", undecided, lines,
                    undecided > 1 ? "are" : "is");
    else
        strbuf_addf(out, "all %u guarantees hold", lines);
}

static bool has_default_profile(const struct spec *spec)
{
    return strcmp(profile_name(spec->deviations), "default") == 0;
}

static void add_head(struct strbuf *out, const struct proof_report *r, struct proof_style style)
{
    quote_line(out, r->spec->ns);
    strbuf_addc(out, '/');
    quote_line(out, r->spec->name);
    if (!has_default_profile(r->spec))
        strbuf_addf(out, ", profile %s", profile_name(r->spec->deviations));
    strbuf_adds(out, ": ");
    if (r->proof.incomplete)
        strbuf_adds(out, "no complete answer");
    else
        add_answer(out, &r->proof, style);
    if (!r->proof.incomplete && !style.wide) {
        strbuf_addc(out, '\n');
        return;
    }
    strbuf_adds(out, " (");
    add_thousands(out, r->proof.states);
    strbuf_adds(out, " states explored");
    if (r->proof.incomplete)
        strbuf_addf(out, "): %s%s%s\n", r->proof.incomplete,
                    r->proof.incomplete == PROVE_TOO_MANY ? " (--max-states)" : "",
                    r->proof.claim_count > 0 ? ". Known so far:" : "");
    else if (r->ended_at_story)
        strbuf_adds(out, ", up to the first ✗)\n");
    else if (r->mishaps == 0)
        strbuf_adds(out, ", without faults)\n");
    else
        strbuf_addf(out, ", %u fault%s at a time)\n", r->mishaps, r->mishaps > 1 ? "s" : "");
}

/* Append what a failing version can do, if the proof has a figure for its traffic and its time. */
static void add_worst_case(struct strbuf *out, const struct proof_report *r)
{
    const struct claim *weight = proof_claim(&r->proof, "max-weight");
    const struct claim *gone = proof_claim(&r->proof, "gone-within");

    if (r->proof.incomplete || !weight || !gone || weight->remarks_at == 0 ||
        weight->verdict == CLAIM_UNDECIDED || gone->verdict == CLAIM_UNDECIDED ||
        gone->value == PROVE_ENDLESS)
        return;
    strbuf_addf(
        out,
        "Worst case: a failing version gets %lld%% of the %s, and keeps it for %s after its "
        "first failed check.",
        (long long)weight->value,
        spec_strategy(r->spec) == STRATEGY_AB ? "matching traffic" : "traffic",
        duration_text(gone->value).text);
    if (!weight->budgeted && !gone->budgeted)
        strbuf_adds(out, " To enforce limits, pass --max-weight or --gone-within.");
    strbuf_adds(out, "\n\n");
}

#define LABEL_WIDTH 37

#define GONE_CONDITION ", if checks keep failing\n      from the first failed check"

/* How a guarantee with a figure is shown in the table. */
struct claim_row {
    const char *id, *label, *condition;
    bool needs_metrics;
};

/* Find the row of a claim. Returns NULL if it needs its whole sentence, as every ✗ and ? does. */
static const struct claim_row *row_of(const struct claim *c, const struct spec *spec)
{
    /* clang-format off */
    static const struct claim_row rows[] = {
        {"max-weight",      "traffic when a check fails",        "",                         false},
        {"gone-within",     "time to rollback",                  GONE_CONDITION,             true},
        {"promotion",       "promotion requires",                "",                         false},
        {"done-within",     "duration of a healthy release",     "",                         true},
        {"ends",            "duration of any release",           ", if gates are open",      true},
        {"judged-or-ended", "traffic without a check result",    ", with readable metrics",  false},
        {"unread",          "traffic with unreadable metrics",   "",                         false},
    };
    /* clang-format on */
    const bool counts_matching = c->unit == UNIT_PERCENT && spec_strategy(spec) == STRATEGY_AB;

    if (c->verdict != CLAIM_HOLDS || c->remarks_at == 0 || counts_matching)
        return NULL;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (strcmp(rows[i].id, c->id) == 0)
            return &rows[i];
    return NULL;
}

/* Append the rest of a claim's sentence. The waits, and each clause, get a line of their own. */
static void add_remarks(struct strbuf *out, const struct claim *c)
{
    struct strbuf text = STRBUF_INIT;
    const char *at, *end;

    quote_line(&text, c->text + strnlen(c->text, c->remarks_at));
    at = strbuf_str(&text);
    if (strncmp(at, " (", 2) == 0 && (end = strchr(at, ')')) != NULL) {
        strbuf_addf(out, "\n      %.*s", (int)(end - at - 2), at + 2);
        at = end + 1;
    }
    for (; (end = strstr(at, "; ")) != NULL; at = end + 2)
        strbuf_addf(out, "%.*s\n      ", (int)(end - at), at);
    strbuf_adds(out, at);
    strbuf_release(&text);
}

static void add_row(struct strbuf *out, const struct claim_row *row, const struct claim *c)
{
    strbuf_addf(out, "%s%-*s", row->label, LABEL_WIDTH - (int)strlen(row->label),
                row->needs_metrics ? " *" : "");
    if (c->unit == UNIT_MS)
        strbuf_addf(out, "at most %s%s", duration_text(c->value).text, row->condition);
    else if (c->unit == UNIT_CHECKS)
        strbuf_addf(out, "%lld passed check%s", (long long)c->value, c->value == 1 ? "" : "s");
    else
        strbuf_addf(out, "%s%lld%%", c->value > 0 ? "at most " : "", (long long)c->value);
    if (c->unit == UNIT_PERCENT && c->percent_if_bad < c->value)
        strbuf_addf(out, " (%lld%% if bad from the start)", (long long)c->percent_if_bad);
    add_remarks(out, c);
}

static void add_footnote(struct strbuf *out, const struct proof *proof)
{
    strbuf_adds(out, "\n  * Only while metrics are readable and have enough data.");
    if (proof->unjudged_ms > 0 && proof->unjudged_ms != PROVE_ENDLESS)
        strbuf_addf(out, " Checks without requests can add %s to each attempt.",
                    duration_text(proof->unjudged_ms).text);
    strbuf_addc(out, '\n');
}

/* Append a claim's sentence. Like a row, an undecided claim names minor waits only if `wide`. */
static void add_sentence(struct strbuf *out, const struct claim *c, bool wide)
{
    const size_t end = strnlen(c->text, c->remarks_at);
    const size_t skipped = wide || c->verdict != CLAIM_UNDECIDED ? 0 : c->minor_waits_len;
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text, "%.*s%s", (int)(end - skipped), c->text, c->text + end);
    quote_line(out, strbuf_str(&text));
    strbuf_release(&text);
}

static void add_exception_line(struct strbuf *out, const char *head, uint32_t exceptions)
{
    if (exceptions == 0)
        return;
    strbuf_addf(out, "  %s: ", head);
    strbuf_add_exceptions(out, exceptions);
    strbuf_adds(out, ".\n");
}

/*
 * Append what the proof does not cover, naming each exception once. Claims about weights and checks
 * have far fewer exceptions, so those of the other claims get a second line.
 */
static void add_exceptions(struct strbuf *out, const struct proof *proof)
{
    uint32_t common = 0, all = 0;

    for (uint32_t i = 0; i < proof->claim_count; i++) {
        const struct claim *c = &proof->claims[i];

        all |= c->exceptions;
        if (c->unit == UNIT_PERCENT || c->unit == UNIT_CHECKS)
            common |= c->exceptions;
    }
    common = common != 0 ? common : all;
    add_exception_line(out, "Not covered", common);
    add_exception_line(out, "Not covered by times and rules", all & ~common);
}

/* Append the time that the proof allows for pods to start, if it has a release's duration. */
static void add_allowance(struct strbuf *out, const struct proof_report *r)
{
    if (!proof_claim(&r->proof, "done-within"))
        return;
    strbuf_adds(out,
                r->spec->in_place
                    ? "  Durations allow one interval for the first pods, half of one for each "
                      "later step's, and one for the rolling update.\n"
                    : "  Durations allow one interval for the canary's pods to start, and one "
                      "for the whole rolling update.\n");
    if (r->has_slow_pods)
        strbuf_addf(out,
                    "  The estimate assumes that a pod is ready %s after its probes' delay%s.\n",
                    duration_text(POD_START_MS).text,
                    r->spec->has_autoscaler ? ", and no scaling during the rolling update" : "");
}

/*
 * Append the short form of the proof's assumptions. It names the exceptions that are special to
 * this Canary; those of every proof are left to -o wide.
 */
static void add_assumptions(struct strbuf *out, const struct proof_report *r)
{
    const struct proof *proof = &r->proof;
    const struct claim *gone = proof_claim(proof, "gone-within");
    const uint32_t unusual = EXCEPT(QUICK_REVERT) | EXCEPT(GATE) | EXCEPT(RETRY_AFTER) |
                             EXCEPT(REPLICAS) | EXCEPT(EVENT_HOOKS);
    uint32_t all = 0;

    for (uint32_t i = 0; i < proof->claim_count; i++)
        all |= proof->claims[i].exceptions;
    if (all == 0)
        return;
    strbuf_adds(out, has_default_profile(r->spec) ? "  Assumes the default profile, and "
                                                  : "  Assumes ");
    if (r->mishaps == 0)
        strbuf_adds(out, "no fault.\n");
    else
        strbuf_addf(out, "%u fault%s at a time, such as a crash.\n", r->mishaps,
                    r->mishaps > 1 ? "s" : "");
    strbuf_adds(out, "  Times assume ready pods and no failed API call.\n");
    if (gone && (gone->exceptions & EXCEPT(LATE_STORE)))
        strbuf_adds(out, "  A metric store's delay, such as VictoriaMetrics' 30s, comes before the "
                         "first failed check.\n");
    add_allowance(out, r);
    strbuf_adds(out, "  Not covered, unless a line names it: manual commands, a second deploy");
    strbuf_adds(out, all & unusual ? ", " : "");
    strbuf_add_exceptions(out, all & unusual);
    strbuf_adds(out,
                ".\n  -o wide lists every assumption, and the waits that the times include.\n");
}

/*
 * Append a note if a release may first wait for the previous version's errors to leave a metric's
 * window, because the prover does not model that wait. This assumes that the first step comes one
 * interval after the previous version has lost its traffic.
 */
static void add_old_errors(struct strbuf *out, const struct spec *spec)
{
    if (pace_sees_old_errors(spec, &(struct status){0}, spec->analysis.interval_ms))
        strbuf_adds(out, "  Not covered by times: soon after another version, a release "
                         "first waits up to a metric's window.\n");
}

/* Append a note that the time to rollback leaves out slow pods, which only matter in place. */
static void add_late_check(struct strbuf *out, const struct proof_report *r)
{
    if (r->has_slow_pods && r->spec->in_place && proof_claim(&r->proof, "gone-within"))
        strbuf_adds(
            out, "  Not covered by the time to rollback: a step's slow pods can delay a check.\n");
}

/* Append the limit of the proof: it has not tried more than `mishaps` overlapping faults. */
static void add_depth(struct strbuf *out, uint32_t mishaps, bool in_place)
{
    if (mishaps == 0)
        strbuf_adds(out, "  Not tried: any fault");
    else
        strbuf_addf(out, "  Not tried: %u faults before the release has recovered from the first",
                    mishaps + 1);
    strbuf_addf(out, " (--mishaps %u).\n", mishaps + 1);
    strbuf_addf(out, "  A fault is a failed call, a crash, a newer version, %s.\n",
                in_place ? "or a command" : "a command, or routes changed by hand");
}

void proof_compare_with_flagger(struct proof_report *r, const struct spec *as_flagger,
                                const struct prove_options *options)
{
    struct proof other;

    prove(as_flagger, options, &other);
    for (uint32_t i = 0; i < r->proof.claim_count; i++) {
        const struct claim *own = &r->proof.claims[i], *c = proof_claim(&other, own->id);

        if (!c || c->verdict == CLAIM_UNDECIDED || own->verdict == CLAIM_UNDECIDED)
            continue;
        if (c->verdict == CLAIM_BROKEN && own->verdict == CLAIM_HOLDS) {
            r->flagger_breaks++;
            r->flagger_breaks_rules += is_folded(&r->proof, own, false);
        } else if (c->verdict != own->verdict || (c->unit != UNIT_NONE && c->value != own->value)) {
            r->flagger_changes++;
        }
    }
    r->knows_flagger = true;
    r->flagger_is_incomplete = other.incomplete != NULL;
    proof_release(&other);
}

/*
 * Append how many guarantees Flagger's behaviour would break, or else change. Unless `all_rules`,
 * the engine's rules that share one summary line get a count of their own.
 */
static void add_flagger(struct strbuf *out, const struct proof_report *r, bool all_rules)
{
    const uint32_t rules = all_rules ? 0 : r->flagger_breaks_rules;
    const uint32_t lines = r->flagger_breaks > 0 ? r->flagger_breaks - rules : r->flagger_changes;

    strbuf_addf(out, "  Flagger 1.44 would %s %s", r->flagger_breaks > 0 ? "break" : "change",
                r->flagger_is_incomplete ? "at least " : "");
    if (lines > 0)
        strbuf_addf(out, "%u of these guarantees%s", lines, rules > 0 ? " and " : "");
    if (rules > 0)
        strbuf_addf(out, "%u other invariant%s", rules, rules > 1 ? "s" : "");
    strbuf_adds(out, " (--profile flagger-1.44).\n");
}

void proof_print_text(struct strbuf *out, const struct proof_report *r, struct proof_style style)
{
    enum claim_verdict unbroken = r->proof.incomplete ? CLAIM_UNDECIDED : CLAIM_HOLDS;
    uint32_t kept = 0;
    bool has_footnote = false;

    add_head(out, r, style);
    if (!style.wide)
        add_worst_case(out, r);
    for (uint32_t i = 0; i < r->proof.claim_count; i++) {
        const struct claim *c = &r->proof.claims[i];
        const struct claim_row *row = style.wide ? NULL : row_of(c, r->spec);

        if (is_folded(&r->proof, c, style.all_rules)) {
            kept++;
            continue;
        }
        add_mark(out, c->verdict, style.color);
        if (row)
            add_row(out, row, c);
        else
            add_sentence(out, c, style.wide);
        has_footnote = has_footnote || (row && row->needs_metrics);
        strbuf_adds(out, r->stories[i] ? "   → " : "");
        quote_line(out, r->stories[i] ? r->stories[i] : "");
        if (c->why_no_story)
            strbuf_addf(out, "\n      no counterexample: %s", c->why_no_story);
        strbuf_addc(out, '\n');
    }
    if (kept > 0 && shows_folded(&r->proof, style)) {
        add_mark(out, unbroken, style.color);
        strbuf_adds(out, "the engine's other invariants (--rules lists them)\n");
    }
    if (r->old_story) {
        strbuf_adds(out, "    the same events under the old policy   → ");
        quote_line(out, r->old_story);
        strbuf_addc(out, '\n');
    }
    if (has_footnote)
        add_footnote(out, &r->proof);
    if (r->flagger_breaks + r->flagger_changes > 0)
        add_flagger(out, r, style.all_rules);
    else if (r->knows_flagger && !r->flagger_is_incomplete)
        strbuf_adds(out, "  Flagger 1.44 gives the same answer.\n");
    else if (r->spec->in_place && style.wide)
        strbuf_adds(out, "  Flagger has no releases in place.\n");
    add_old_errors(out, r->spec);
    add_late_check(out, r);
    if (!style.wide) {
        add_assumptions(out, r);
        return;
    }
    add_allowance(out, r);
    add_exceptions(out, &r->proof);
    if (!r->proof.incomplete && !r->ended_at_story)
        add_depth(out, r->mishaps, r->spec->in_place);
}

static cJSON *exception_words(const struct proof *proof)
{
    cJSON *words = build_object(NULL);
    uint32_t all = 0;

    for (uint32_t i = 0; i < proof->claim_count; i++)
        all |= proof->claims[i].exceptions;
    for (unsigned i = 0; i < EXCEPTION_COUNT; i++)
        if (all >> i & 1)
            build_set(words, exception_texts[i].id, build_str(exception_texts[i].words));
    return words;
}

static cJSON *claim_json(const struct claim *c, const char *story)
{
    static const char *const units[] = {
        [UNIT_PERCENT] = "percent", [UNIT_MS] = "ms", [UNIT_CHECKS] = "checks"};
    cJSON *json =
        build_object("id", build_str(c->id), "verdict", build_str(claim_verdict_name(c->verdict)),
                     "text", build_str(c->text), "rule", build_bool(c->is_rule), "overBudget",
                     build_bool(c->over_budget), "story", build_str(story), NULL);

    if (c->value == PROVE_ENDLESS)
        build_set(json, "endless", build_bool(true));
    else if (c->unit != UNIT_NONE)
        build_set(json, units[c->unit], build_int(c->value));
    if (c->clocked_ms > 0)
        build_set(json, "waitMs", build_int(c->clocked_ms));
    if (c->why_no_story)
        build_set(json, "whyNoStory", build_str(c->why_no_story));
    build_set(json, "exceptions", claim_exception_ids(c));
    return json;
}

void proof_print_json(struct strbuf *out, const struct proof_report *r)
{
    cJSON *claims = build_list(NULL), *json;

    for (uint32_t i = 0; i < r->proof.claim_count; i++)
        build_append(claims, claim_json(&r->proof.claims[i], r->stories[i]));
    json = build_object("name", build_str(r->spec->name), "namespace", build_str(r->spec->ns),
                        "file", build_str(r->file), "states", build_int(r->proof.states), "mishaps",
                        build_int(r->mishaps), "complete", build_bool(!r->proof.incomplete),
                        "stopped", build_str(r->proof.incomplete), "claims", claims, "oldStory",
                        build_str(r->old_story), "exceptions", exception_words(&r->proof), NULL);
    build_set(json, "profile", build_str(profile_name(r->spec->deviations)));
    if (r->knows_flagger)
        build_set(json, "underFlagger",
                  build_object("broken", build_int(r->flagger_breaks), "changed",
                               build_int(r->flagger_changes), "complete",
                               build_bool(!r->flagger_is_incomplete), NULL));
    json_add_to(out, json);
    json_free(json);
}
