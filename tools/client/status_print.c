#include "tools/client/status_print.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/terminal.h"
#include "adapters/base/time.h"
#include "adapters/flight/why.h"
#include "engine/duration.h"

#define NAME_COLUMNS 40u
#define STATE_COLUMNS_MIN 40u /* with less room, what holds a rollout gets lines of its own */
#define MARGIN 4u
#define STEPS_SHOWN 12u
#define LATE_MS 30000 /* a step may ask its webhooks and metrics for so long */

static const char red[] = "\033[31m", green[] = "\033[32m", yellow[] = "\033[33m",
                  plain[] = "\033[0m";

/* ---- words ---- */

/*
 * Append a duration, rounded down to one unit. Use days from two days on, as kubectl does for an
 * age.
 */
static void add_duration(struct strbuf *out, int64_t ms)
{
    const int64_t s = (ms < 0 ? -ms : ms) / 1000;
    const int64_t unit_s = s < 120 ? 1 : s < 7200 ? 60 : 3600;

    if (s < 172800)
        strbuf_adds(out, duration_text(s / unit_s * unit_s * 1000).text);
    else
        strbuf_addf(out, "%dd", (int)(s / 86400));
}

void status_add_sentence(struct strbuf *out, const char *sentence, const char *ns, const char *name)
{
    const char *rest = event_text_after_name(sentence, name, ns);

    strbuf_adds(out, rest ? "it" : "");
    quote_line(out, rest ? rest : sentence);
}

/*
 * Return " of matches" for an A/B test, or else "". Such a test gives the new version a share of
 * the matching requests only.
 */
static const char *of_matches(const cJSON *row)
{
    return json_bool(row, "matched", false) ? " of matches" : "";
}

/* Append `before` and a text like "gates a, b are open for every release", if any gate is open. */
static void add_open_gates(struct strbuf *out, const cJSON *row, const char *before)
{
    const cJSON *gates = json_get(row, "openGates");
    bool one = json_count(gates) == 1;

    if (json_count(gates) == 0)
        return;
    strbuf_addf(out, "%s%s", before, one ? "gate " : "gates ");
    for (const cJSON *gate = gates->child; gate; gate = gate->next) {
        quote_line(out, gate->valuestring);
        strbuf_adds(out, gate->next ? ", " : "");
    }
    strbuf_addf(out, " %s open for every release", one ? "is" : "are");
}

/*
 * Append the description of a change without the images' registries, so that the tags fit in a row.
 */
static void add_short_change(struct strbuf *out, const char *change)
{
    struct strbuf text = STRBUF_INIT;

    while (*change) {
        size_t len = strcspn(change, " "), name = len;

        while (name > 0 && change[name - 1] != '/')
            name--;
        if (name + strcspn(change + name, ":@") >= len)
            name = 0; /* a config, or an image without a tag */
        len += change[len] == ' ';
        strbuf_add(&text, change + name, len - name);
        change += len;
    }
    quote_line(out, strbuf_str(&text));
    strbuf_release(&text);
}

/*
 * Append the new version's share, such as "25%" or "one of four pods (25%)". `step` is the row
 * itself or one of its steps.
 */
static void add_share(struct strbuf *out, const cJSON *row, const cJSON *step)
{
    if (json_str(step, "podShare"))
        quote_line(out, json_text(step, "podShare"));
    else
        strbuf_addf(out, "%d%%%s", (int)json_int(step, "weight", 0), of_matches(row));
}

static void add_when(struct strbuf *out, const cJSON *step, int64_t now_ms)
{
    int64_t at_ms = now_ms;

    (void)kube_time_parse(json_text(step, "at"), &at_ms);
    if (at_ms - now_ms < 1000 && now_ms - at_ms < 1000) {
        strbuf_adds(out, "now");
        return;
    }
    strbuf_adds(out, at_ms > now_ms ? "in " : "due for ");
    add_duration(out, at_ms - now_ms);
}

static bool is_rollback(const cJSON *step)
{
    return strcmp(json_text(step, "phase"), "Failed") == 0;
}

/* Append what happens next, such as "next check in 7s; next: 50%, in 29m". */
static void add_next(struct strbuf *out, const cJSON *row, int64_t now_ms)
{
    const cJSON *step = json_get(row, "next");

    if (json_bool(step, "onlyChecks", false)) {
        strbuf_adds(out, "next check ");
        add_when(out, step, now_ms);
        step = json_get(row, "nextStep");
        strbuf_adds(out, json_str(step, "at") ? "; " : "");
    }
    if (!json_str(step, "at"))
        return;
    if (is_rollback(step)) {
        strbuf_adds(out, "rollback ");
    } else if (json_int(step, "weight", 0) == json_int(row, "weight", 0) && !*of_matches(row)) {
        strbuf_adds(out, "next step ");
    } else {
        strbuf_adds(out, "next: ");
        add_share(out, row, step);
        strbuf_adds(out, ", ");
    }
    add_when(out, step, now_ms);
}

/*
 * Append what blocks the release or what comes next, then the open gates, and then what the release
 * changes, such as an image tag.
 */
static void add_state(struct strbuf *out, const cJSON *row, int64_t now_ms)
{
    const char *waits = json_str(row, "waits");
    size_t before = out->len;

    if (waits)
        status_add_sentence(out, waits, json_text(row, "namespace"), json_text(row, "name"));
    else
        add_next(out, row, now_ms);
    add_open_gates(out, row, out->len > before ? "; " : "");
    if (json_str(row, "change")) {
        strbuf_adds(out, out->len > before ? "; " : "");
        strbuf_adds(out, json_bool(row, "quickRevert", false) ? "quick revert " : "");
        add_short_change(out, json_text(row, "change"));
        strbuf_adds(out, json_bool(row, "cancelled", false) ? " was cancelled" : "");
        strbuf_adds(out, json_bool(row, "byPerson", false) ? ", promoted by a person" : "");
    }
}

static double trouble_of(const cJSON *row)
{
    const cJSON *trouble = json_get(row, "trouble");

    return cJSON_IsNumber(trouble) ? trouble->valuedouble : 0;
}

static const char *color_of(const cJSON *row, const struct status_form *form)
{
    if (!form->color)
        return "";
    if (trouble_of(row) > 0 || strcmp(json_text(row, "phase"), "Failed") == 0)
        return red;
    if (json_bool(row, "needsPerson", false))
        return yellow;
    return strcmp(json_text(row, "phase"), "Succeeded") == 0 ? green : "";
}

/* ---- the order: that of the page ---- */

static int rank(const cJSON *row)
{
    bool person = json_bool(row, "needsPerson", false);

    if (trouble_of(row) > 0)
        return 0;
    if (strcmp(json_text(row, "phase"), "Failed") == 0)
        return person ? 2 : 5;
    if (person) /* a freeze pauses every Canary, also those without a release */
        return json_bool(row, "paused", false) && json_bool(row, "inSync", false) ? 6 : 1;
    if (json_str(row, "waits"))
        return 3;
    if (cJSON_IsObject(json_get(row, "next")))
        return 4;
    return json_count(json_get(row, "openGates")) > 0 ? 6 : 7;
}

static int in_order(const void *left, const void *right)
{
    const cJSON *a = *(const cJSON *const *)left, *b = *(const cJSON *const *)right;
    int order = rank(a) - rank(b);

    if (order == 0)
        order = (trouble_of(a) < trouble_of(b)) - (trouble_of(a) > trouble_of(b));
    if (order == 0)
        order = strcmp(json_text(a, "namespace"), json_text(b, "namespace"));
    return order != 0 ? order : strcmp(json_text(a, "name"), json_text(b, "name"));
}

/* ---- lines ---- */

static void add_wrapped(struct strbuf *out, const struct strbuf *line, const char *color,
                        const struct status_form *form, size_t indent)
{
    strbuf_adds(out, color);
    terminal_wrap(out, strbuf_str(line), form->columns, indent);
    strbuf_adds(out, *color ? plain : "");
    strbuf_addc(out, '\n');
}

static void add_line(struct strbuf *out, const struct strbuf *line, const char *color,
                     const struct status_form *form)
{
    add_wrapped(out, line, color, form, MARGIN);
}

/*
 * Append one Canary's row of the table. If `state_column` is 0, the state has no room for a column
 * and gets its own line.
 */
static void add_row(struct strbuf *out, const cJSON *row, int name_columns, size_t state_column,
                    const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT, name = STRBUF_INIT, state = STRBUF_INIT;
    int64_t failed = json_int(row, "failedChecks", 0);
    char checks[48] = "-";

    strbuf_addf(&name, "%s/%s", json_text(row, "namespace"), json_text(row, "name"));
    if (form->columns > 0 && name.len > (size_t)name_columns) {
        strbuf_addf(&line, "%s\n", strbuf_str(&name));
        strbuf_clear(&name);
    }
    if (failed > 0)
        snprintf(checks, sizeof checks, "%d of %d", (int)failed,
                 (int)json_int(row, "threshold", 0));
    strbuf_addf(&line, "%-*s  %-16s  %4d%%  %-*s", name_columns, strbuf_str(&name),
                *json_text(row, "phase") ? json_text(row, "phase") : "New",
                (int)json_int(row, "weight", 0), state_column > 0 ? 9 : 0, checks);
    add_state(&state, row, form->now_ms);
    if (state_column > 0)
        strbuf_addf(&line, "  %s", strbuf_str(&state));
    else if (state.len > 0)
        strbuf_addf(&line, "\n%*s%s", (int)MARGIN, "", strbuf_str(&state));
    add_wrapped(out, &line, color_of(row, form), form, state_column > 0 ? state_column : MARGIN);
    strbuf_release(&name);
    strbuf_release(&state);
    strbuf_release(&line);
}

void status_print_all(struct strbuf *out, const cJSON *rows, const struct status_form *form)
{
    static const char gap[] = "     ";
    size_t count = json_count(rows), longest = strlen("RELEASE"), i = 0, state_column = 0;
    const cJSON **sorted = calloc(count + 1, sizeof *sorted);
    struct strbuf head = STRBUF_INIT;

    for (const cJSON *row = rows->child; sorted && row; row = row->next) {
        size_t len = strlen(json_text(row, "namespace")) + strlen(json_text(row, "name")) + 1;

        longest = len > longest ? len : longest;
        sorted[i++] = row;
    }
    longest = longest < NAME_COLUMNS ? longest : NAME_COLUMNS;
    if (i > 1)
        qsort(sorted, i, sizeof *sorted, in_order);
    strbuf_addf(&head, "%-*s  %-16s  %5s  FAILED", (int)longest, "RELEASE", "PHASE", "NEW");
    if (form->columns == 0 || head.len + strlen(gap) + STATE_COLUMNS_MIN <= form->columns) {
        state_column = head.len + strlen(gap);
        strbuf_addf(&head, "%sHELD BY, OR NEXT", gap);
    }
    add_line(out, &head, "", form);
    for (size_t n = 0; n < i; n++)
        add_row(out, sorted[n], (int)longest, state_column, form);
    strbuf_release(&head);
    free(sorted);
}

/* ---- one rollout ---- */

/*
 * Append `before`, the number and the check's unit, as in "at least 99%". Append nothing for NaN,
 * which stands for a number that the check lacks.
 */
static void add_number(struct strbuf *out, const char *before, double number, const cJSON *check)
{
    if (isnan(number))
        return;
    strbuf_adds(out, before);
    strbuf_add_float(out, number);
    strbuf_adds(out, json_text(check, "unit"));
}

void status_add_check(struct strbuf *out, const cJSON *check, bool is_past)
{
    const double value = cJSON_GetNumberValue(json_get(check, "value"));
    const double min = cJSON_GetNumberValue(json_get(check, "min"));
    const double max = cJSON_GetNumberValue(json_get(check, "max"));
    /* Rounding must not carry the value across a bound. */
    const bool rounds_up = value > max || (value >= min && why_round(value, true) < min);

    quote_line(out, json_text(check, "metric"));
    add_number(out, is_past ? " was " : " is ", why_round(value, !rounds_up), check);
    add_number(out, ", must be at least ", min, check);
    add_number(out, isnan(min) ? ", must be at most " : " and at most ", max, check);
}

/*
 * Check whether this metric's result is an outdated pass: another metric has a newer result that is
 * not a pass. A check ends at the first metric that fails, so later metrics keep their old results.
 */
static bool is_old_pass(const cJSON *check, const cJSON *checks)
{
    for (const cJSON *c = checks->child; c; c = c->next)
        if (strcmp(json_text(c, "verdict"), "pass") != 0 &&
            strcmp(json_text(c, "at"), json_text(check, "at")) > 0)
            return strcmp(json_text(check, "verdict"), "pass") == 0;
    return false;
}

static void add_checks(struct strbuf *out, const cJSON *checks, const struct status_form *form)
{
    if (json_count(checks) > 0)
        strbuf_adds(out, "\nMetrics\n");
    for (const cJSON *c = checks ? checks->child : NULL; c; c = c->next) {
        bool old = is_old_pass(c, checks);
        const char *verdict = old ? "" : json_text(c, "verdict");
        struct strbuf line = STRBUF_INIT;
        int64_t at_ms;

        strbuf_addf(&line, "  %-5s  ", *verdict ? verdict : "-");
        status_add_check(&line, c, old);
        if (kube_time_parse(json_text(c, "at"), &at_ms) && form->now_ms > at_ms) {
            strbuf_adds(&line, " (");
            add_duration(&line, form->now_ms - at_ms);
            strbuf_adds(&line, " ago)");
        }
        if (json_bool(c, "observeOnly", false))
            strbuf_adds(&line, "; only observed, it decides nothing");
        if (strcmp(verdict, "error") == 0 && json_str(c, "error")) {
            strbuf_adds(&line, ": ");
            quote_line(&line, json_text(c, "error"));
        }
        add_line(out, &line,
                 !form->color || !*verdict      ? ""
                 : strcmp(verdict, "pass") == 0 ? green
                 : strcmp(verdict, "wait") == 0 ? yellow
                                                : red,
                 form);
        strbuf_release(&line);
    }
}

static void add_course(struct strbuf *out, const cJSON *course, const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT;
    int64_t last = -1;

    if (json_count(course) == 0)
        return;
    for (const cJSON *point = course->child; point; point = point->next) {
        int64_t weight = json_int(point, "weight", 0);

        if (weight != last)
            strbuf_addf(&line, "%s %d", last < 0 ? "\nSteps so far:" : ",", (int)weight);
        last = weight;
    }
    strbuf_adds(&line, "%");
    add_line(out, &line, "", form);
    strbuf_release(&line);
}

static bool does_the_same(const cJSON *a, const cJSON *b)
{
    return strcmp(json_text(a, "what"), json_text(b, "what")) == 0 &&
           json_bool(a, "onlyChecks", false) == json_bool(b, "onlyChecks", false);
}

/*
 * Append one line for the upcoming step `first` and the steps after it that do the same. Returns
 * the next different step, or NULL.
 */
static const cJSON *add_step(struct strbuf *out, const cJSON *first, const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT, when = STRBUF_INIT;
    int weight = (int)json_int(first, "weight", 0), count = 1;
    const cJSON *last = first;

    for (; last->next && does_the_same(first, last->next); last = last->next)
        count++;
    add_when(&when, first, form->now_ms);
    strbuf_addf(&line, "  %-14s  %4d%%  ", strbuf_str(&when), weight);
    quote_line(&line, json_text(first, "what"));
    if (json_int(last, "weight", 0) != weight)
        strbuf_addf(&line, " (%d steps, to %d%%)", count, (int)json_int(last, "weight", 0));
    else if (count > 1)
        strbuf_addf(&line, " (%d %s)", count,
                    json_bool(first, "onlyChecks", false) ? "checks" : "times");
    add_line(out, &line, "", form);
    strbuf_release(&when);
    strbuf_release(&line);
    return last->next;
}

static void add_steps(struct strbuf *out, const cJSON *steps, const struct status_form *form)
{
    const cJSON *step = steps ? steps->child : NULL;

    if (step)
        strbuf_adds(out, is_rollback(cJSON_GetArrayItem(steps, (int)json_count(steps) - 1))
                             ? "\nNext, the rollback\n"
                             : "\nNext, if all goes well\n");
    for (size_t shown = 0; step && shown < STEPS_SHOWN; shown++)
        step = add_step(out, step, form);
    if (step)
        strbuf_adds(out, "  …\n");
}

/*
 * Append the length, deadline and advice of a wait, such as "for 3m, deadline in 7m; find out why
 * they are not ready".
 */
static void add_wait(struct strbuf *line, const cJSON *holder, int64_t now_ms)
{
    bool window = strcmp(json_text(holder, "kind"), "window") == 0;
    int64_t at_ms;

    if (kube_time_parse(json_text(holder, "since"), &at_ms) && at_ms <= now_ms) {
        strbuf_adds(line, "for ");
        add_duration(line, now_ms - at_ms);
    }
    if (kube_time_parse(json_text(holder, "until"), &at_ms)) {
        strbuf_addf(line, "%s%s %s", line->len ? ", " : "", window ? "opens" : "deadline",
                    at_ms > now_ms ? "in " : "passed ");
        add_duration(line, at_ms - now_ms);
        strbuf_adds(line, at_ms > now_ms ? "" : " ago");
    }
    if (json_str(holder, "advice"))
        strbuf_addf(line, "%s%s", line->len ? "; " : "", json_text(holder, "advice"));
}

/* Append what blocks the release. Say "nothing blocks it" only while its steps come on time. */
static void add_holder(struct strbuf *out, const cJSON *detail, const struct status_form *form)
{
    const cJSON *stay = json_get(detail, "stay");
    struct strbuf line = STRBUF_INIT;
    int64_t next_ms;

    if (json_str(detail, "waits")) {
        status_add_sentence(&line, json_text(detail, "waits"), json_text(detail, "namespace"),
                            json_text(detail, "name"));
        add_wrapped(out, &line, "", form, 0);
        strbuf_clear(&line);
        add_wait(&line, json_get(detail, "holder"), form->now_ms);
    } else if (kube_time_parse(json_text(json_get(detail, "next"), "at"), &next_ms) &&
               form->now_ms - next_ms > LATE_MS) {
        strbuf_addf(&line, "its next %s is late; check that the operator runs",
                    json_bool(json_get(detail, "next"), "onlyChecks", false) ? "check" : "step");
    } else if (is_rollback(json_get(detail, "next"))) {
        add_next(&line, detail, form->now_ms);
    } else if (json_bool(stay, "watch", false)) {
        strbuf_addf(&line, "the old version stands by during the bake time: %d of %d checks passed",
                    (int)json_int(stay, "done", 0), (int)json_int(stay, "of", 0));
    } else if (json_count(json_get(detail, "steps")) > 0) {
        strbuf_adds(out, "nothing blocks it\n");
        add_next(&line, detail, form->now_ms);
    }
    if (line.len > 0)
        add_wrapped(out, &line, "", form, 0);
    strbuf_release(&line);
}

/*
 * If a gate blocks the release, append a line with the gate's answer. Other kinds of wait need no
 * such line, because the sentence that describes them already quotes any answer.
 */
static void add_answer_of_gate(struct strbuf *out, const cJSON *holder,
                               const struct status_form *form)
{
    struct strbuf line = STRBUF_INIT;

    if (strcmp(json_text(holder, "kind"), "gate") != 0 || !json_str(holder, "answer"))
        return;
    strbuf_adds(&line, "the gate answers: ");
    quote_line(&line, json_text(holder, "answer"));
    add_line(out, &line, "", form);
    strbuf_release(&line);
}

static void add_serving(struct strbuf *out, const cJSON *sentences, const struct status_form *form)
{
    const cJSON *sentence;

    if (json_count(sentences) > 0)
        strbuf_adds(out, "\nNow\n");
    cJSON_ArrayForEach(sentence, sentences)
    {
        struct strbuf line = STRBUF_INIT;

        strbuf_adds(&line, "  ");
        quote_line(&line, sentence->valuestring);
        add_line(out, &line, "", form);
        strbuf_release(&line);
    }
}

static void add_earlier(struct strbuf *out, const cJSON *earlier, const struct status_form *form)
{
    const cJSON *release;

    if (json_count(earlier) > 0)
        strbuf_adds(out, "\nEarlier releases\n");
    cJSON_ArrayForEach(release, earlier)
    {
        struct strbuf line = STRBUF_INIT, when = STRBUF_INIT;
        int64_t began_ms = form->now_ms;

        (void)kube_time_parse(json_text(release, "began"), &began_ms);
        add_duration(&when, form->now_ms - began_ms);
        strbuf_adds(&when, " ago");
        strbuf_addf(&line, "  %-8s  ", strbuf_str(&when));
        quote_line(&line, json_text(release, "change"));
        strbuf_adds(&line, ": ");
        quote_line(&line, json_bool(release, "late", false)
                              ? "its promotion was late"
                              : json_str_or(release, "result", "Replaced"));
        strbuf_adds(&line, json_bool(release, "byPerson", false) ? ", promoted by a person" : "");
        add_line(out, &line, "", form);
        strbuf_release(&when);
        strbuf_release(&line);
    }
}

void status_print_one(struct strbuf *out, const cJSON *detail, const struct status_form *form)
{
    int64_t failed = json_int(detail, "failedChecks", 0);
    const cJSON *rounds = json_get(detail, "iterations");
    struct strbuf line = STRBUF_INIT;

    strbuf_addf(&line, "%s/%s: %s%s", json_text(detail, "namespace"), json_text(detail, "name"),
                *json_text(detail, "phase") ? json_text(detail, "phase") : "New",
                json_bool(detail, "rollingBack", false) ? ", rolling back"
                : json_bool(detail, "paused", false)    ? ", paused"
                                                        : "");
    strbuf_adds(&line, ", the new version gets ");
    add_share(&line, detail, detail);
    if (json_int(rounds, "done", 0) > 0 && json_int(rounds, "done", 0) <= json_int(rounds, "of", 0))
        strbuf_addf(&line, ", iteration %d of %d", (int)json_int(rounds, "done", 0),
                    (int)json_int(rounds, "of", 0));
    if (failed > 0)
        strbuf_addf(&line, ", %d of %d checks failed", (int)failed,
                    (int)json_int(detail, "threshold", 0));
    if (json_int(detail, "unreadChecks", 0) > 0)
        strbuf_addf(&line, ", %d of %d checks got no answer",
                    (int)json_int(detail, "unreadChecks", 0),
                    (int)json_int(detail, "unreadThreshold", 0));
    add_line(out, &line, color_of(detail, form), form);
    if (json_str(detail, "change")) {
        strbuf_clear(&line);
        quote_line(&line, json_text(detail, "change"));
        if (json_bool(detail, "cancelled", false))
            strbuf_adds(&line, " was cancelled, because the target went back");
        if (json_bool(detail, "quickRevert", false))
            strbuf_adds(&line, " is a quick revert, and needs no analysis");
        add_line(out, &line, "", form);
    }
    add_holder(out, detail, form);
    add_answer_of_gate(out, json_get(detail, "holder"), form);
    strbuf_clear(&line);
    add_open_gates(&line, detail, "");
    if (line.len > 0)
        add_line(out, &line, "", form);
    if (json_str(detail, "group"))
        strbuf_addf(out, "group %s: its members step and go back together\n",
                    json_text(detail, "group"));
    add_serving(out, json_get(detail, "serving"), form);
    status_print_pods(out, json_get(detail, "pods"), form);
    add_course(out, json_get(detail, "course"), form);
    add_checks(out, json_get(detail, "checks"), form);
    add_steps(out, json_get(detail, "steps"), form);
    add_earlier(out, json_get(detail, "earlier"), form);
    strbuf_release(&line);
}
