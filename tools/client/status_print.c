/* The table of all Canaries that `coalmine status` prints. */
#include "tools/client/status_print.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/time.h"
#include "tools/client/status_words.h"

#define NAME_COLUMNS 40u
#define STATE_COLUMNS_MIN 40u /* with less room, what holds a rollout gets lines of its own */
#define MARGIN 4u
#define CHECKS_HEADING "FAILED/THRESHOLD"

/* ---- words ---- */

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
        status_add_next(out, row, now_ms);
    if (json_str(row, "waitEndsAt")) {
        strbuf_adds(out, ", ");
        status_add_end_of_wait(out, json_time(row, "waitEndsAt") - now_ms);
    }
    status_add_open_gates(out, row, out->len > before ? "; " : "");
    if (json_str(row, "change")) {
        strbuf_adds(out, out->len > before ? "; " : "");
        strbuf_adds(out, json_bool(row, "quickRevert", false) ? "quick revert " : "");
        add_short_change(out, json_text(row, "change"));
        strbuf_adds(out, json_bool(row, "cancelled", false) ? " was cancelled" : "");
        strbuf_adds(out, json_bool(row, "byPerson", false) ? ", promoted by a person" : "");
        strbuf_adds(out, json_bool(row, "fewRequests", false) ? ", passed on few requests" : "");
    }
}

/* ---- the order: that of the page ---- */

static int rank(const cJSON *row)
{
    bool person = json_bool(row, "needsPerson", false);

    if (status_trouble(row) > 0)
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
        order = (status_trouble(a) < status_trouble(b)) - (status_trouble(a) > status_trouble(b));
    if (order == 0)
        order = strcmp(json_text(a, "namespace"), json_text(b, "namespace"));
    return order != 0 ? order : strcmp(json_text(a, "name"), json_text(b, "name"));
}

/* ---- lines ---- */

/*
 * Append one Canary's row of the table. If `state_column` is 0, the state has no room for a column
 * and gets its own line.
 */
static void add_row(struct strbuf *out, const cJSON *row, int name_columns, int audience_columns,
                    size_t state_column, const struct client_status_form *form)
{
    struct strbuf line = STRBUF_INIT, name = STRBUF_INIT, state = STRBUF_INIT;
    int64_t failed = json_int(row, "checksAtRollback", json_int(row, "failedChecks", 0));
    char checks[48] = "-";

    strbuf_addf(&name, "%s/%s", json_text(row, "namespace"), json_text(row, "name"));
    if (form->columns > 0 && name.len > (size_t)name_columns) {
        strbuf_addf(&line, "%s\n", strbuf_str(&name));
        strbuf_clear(&name);
    }
    if (failed > 0)
        snprintf(checks, sizeof checks, "%d/%d", (int)failed, (int)json_int(row, "threshold", 0));
    strbuf_addf(&line, "%-*s  %-16s  %-*s  %-*s", name_columns, strbuf_str(&name),
                *json_text(row, "phase") ? json_text(row, "phase") : "New", audience_columns,
                json_text(row, "audience"), state_column > 0 ? (int)strlen(CHECKS_HEADING) : 0,
                checks);
    add_state(&state, row, form->now_ms);
    if (state_column > 0)
        strbuf_addf(&line, "  %s", strbuf_str(&state));
    else if (state.len > 0)
        strbuf_addf(&line, "\n%*s%s", (int)MARGIN, "", strbuf_str(&state));
    status_add_line(out, &line, status_color(row, form), form,
                    state_column > 0 ? state_column : MARGIN);
    strbuf_release(&name);
    strbuf_release(&state);
    strbuf_release(&line);
}

void status_print_all(struct strbuf *out, const cJSON *rows, const struct client_status_form *form)
{
    static const char gap[] = "  ", gets[] = "NEW VERSION TRAFFIC";
    size_t widest = strlen(gets);
    size_t count = json_count(rows), longest = strlen("RELEASE"), i = 0, state_column = 0;
    const cJSON **sorted = calloc(count + 1, sizeof *sorted);
    struct strbuf head = STRBUF_INIT;
    bool is_narrow;

    for (const cJSON *row = rows->child; sorted && row; row = row->next) {
        size_t len = strlen(json_text(row, "namespace")) + strlen(json_text(row, "name")) + 1;

        longest = len > longest ? len : longest;
        len = strlen(json_text(row, "audience"));
        widest = len > widest ? len : widest;
        sorted[i++] = row;
    }
    longest = longest < NAME_COLUMNS ? longest : NAME_COLUMNS;
    if (i > 1)
        qsort(sorted, i, sizeof *sorted, in_order);
    strbuf_addf(&head, "%-*s  %-16s  %-*s  ", (int)longest, "RELEASE", "PHASE", (int)widest, gets);
    is_narrow = form->columns > 0 && head.len + strlen(CHECKS_HEADING) > form->columns;
    strbuf_adds(&head, is_narrow ? "FAILED" : CHECKS_HEADING);
    if (form->columns == 0 || head.len + strlen(gap) + STATE_COLUMNS_MIN <= form->columns) {
        state_column = head.len + strlen(gap);
        strbuf_addf(&head, "%sSTATUS", gap);
    }
    status_add_line(out, &head, "", form, MARGIN);
    for (size_t n = 0; n < i; n++)
        add_row(out, sorted[n], (int)longest, (int)widest, state_column, form);
    strbuf_release(&head);
    free(sorted);
}
