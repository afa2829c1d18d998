#include "tools/init/advice/service_rows.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/init/advice/release_time.h"
#include "tools/init/advice/summary.h"
#include "tools/init/policy/forecast.h"

enum column { SERVICE, MODE, STEPS, TRAFFIC, STOPS, TAKES, LONGEST, COLUMNS };

struct row {
    const char *cells[COLUMNS]; /* NULL = not known */
};

static bool have_one_mode(struct apps apps)
{
    for (size_t i = 1; i < apps.count; i++)
        if (!text_is(summary_mode(apps.items[i]), summary_mode(apps.items[0])))
            return false;
    return true;
}

void apps_headline(struct apps apps, struct strbuf *out)
{
    if (apps.count == 0)
        strbuf_adds(out, "Wrote no Canary");
    else
        strbuf_addf(out, "Wrote %zu Canar%s", apps.count, apps.count == 1 ? "y" : "ies");
    if (apps.count > 0 && have_one_mode(apps))
        strbuf_addf(out, ": %s", summary_mode(apps.items[0]));
}

/* ---- the table ---- */

/* The length of a healthy release at the usual traffic, or MS_NEVER if too few requests come. */
static ms_t usual_ms(const struct app *app, struct healthy_release r)
{
    const ms_t ms = forecast_ticks_ms(app, &app->analysis, app->judging.traffic.usual);

    return ms == MS_NEVER ? MS_NEVER : ms + r.pods_ms;
}

/* Move the text into the app's arena. Returns NULL if it is empty. */
static const char *cell_of(const struct app *app, struct strbuf *text)
{
    const char *cell = text->len > 0 ? or_abort(arena_strdup(app->all->arena, text->data)) : NULL;

    strbuf_release(text);
    return cell;
}

static struct row row_of(const struct app *app, bool shows_mode)
{
    const struct healthy_release r = release_time_simulate(app);
    const struct traffic *t = &app->judging.traffic;
    const double rps = traffic_users(t, t->usual);
    const ms_t takes_ms = usual_ms(app, r);
    struct row row = {{[SERVICE] = app->wishes->among_several,
                       [MODE] = shows_mode ? summary_mode(app) : NULL}};
    struct strbuf text = STRBUF_INIT;

    if (app->by_pods || app_has_weights(app))
        summary_add_shares(app, &text);
    row.cells[STEPS] = cell_of(app, &text);
    if (app->judging.tried && t->is_known && !blind_spots_miscount(&app->judging.blind_spots))
        strbuf_addf(&text, "%.*f", rps < 10 ? 2 : 0, rps);
    row.cells[TRAFFIC] = cell_of(app, &text);
    analysis_add_stops(app, &text);
    row.cells[STOPS] = cell_of(app, &text);
    if (!r.misses_deadline && takes_ms != MS_NEVER)
        strbuf_adds(&text, duration_text(takes_ms).text);
    row.cells[TAKES] = cell_of(app, &text);
    strbuf_adds(&text, duration_text(release_time_longest_ms(app, r)).text);
    row.cells[LONGEST] = cell_of(app, &text);
    return row;
}

/* A column with the width 0 is left out. */
static void add_row(const struct row *row, const size_t *widths, struct strbuf *out)
{
    for (int c = 0; c < COLUMNS; c++)
        if (widths[c] > 0)
            strbuf_addf(out, "  %-*s", c + 1 == COLUMNS ? 0 : (int)widths[c],
                        or_default(row->cells[c], "-"));
    strbuf_addc(out, '\n');
}

void apps_summary(struct apps apps, struct strbuf *out)
{
    static const struct row head = {
        {"SERVICE", "MODE", "STEPS", "REQ/S", "STOPS", "TAKES", "WORST CASE"}};
    struct row *rows = or_abort(arena_alloc(apps.items[0]->all->arena, apps.count * sizeof *rows));
    const bool shows_mode = !have_one_mode(apps);
    size_t widths[COLUMNS] = {0};

    for (size_t i = 0; i < apps.count; i++) {
        rows[i] = row_of(apps.items[i], shows_mode);
        for (int c = 0; c < COLUMNS; c++)
            if (rows[i].cells[c])
                widths[c] = (size_t)most((int64_t)widths[c], most((int64_t)strlen(head.cells[c]),
                                                                (int64_t)strlen(rows[i].cells[c])));
    }
    add_row(&head, widths, out);
    for (size_t i = 0; i < apps.count; i++)
        add_row(&rows[i], widths, out);
}

/* ---- what a row cannot hold ---- */

void app_summary_notes(const struct app *app, struct strbuf *out)
{
    struct strbuf rows = STRBUF_INIT;
    bool has_label = false;

    summary_add_caveats(app, &rows);
    for (const char *line = strbuf_str(&rows); *line; line += strcspn(line, "\n") + 1) {
        const size_t len = strcspn(line, "\n"), indent = strspn(line, " ");
        size_t label_end = SUMMARY_INDENT;

        if (indent >= SUMMARY_INDENT) { /* before the first label, it qualifies the column STOPS */
            strbuf_addf(out, "%s%.*s\n", has_label ? "    " : "", (int)(len - indent),
                        line + indent);
            continue;
        }
        while (line[label_end - 1] == ' ')
            label_end--;
        strbuf_addf(out, "%.*s: %.*s\n", (int)(label_end - indent), line + indent,
                    (int)(len - SUMMARY_INDENT), line + SUMMARY_INDENT);
        has_label = true;
    }
    strbuf_release(&rows);
}

void apps_group_advice(struct apps apps, struct strbuf *out)
{
    const struct app *slowest = apps.items[0];
    ms_t slowest_ms = 0, longest_ms = 0;

    if (apps.count < 2 || slowest->tool != TOOL_HELM)
        return;
    for (size_t i = 0; i < apps.count; i++) {
        const struct app *app = apps.items[i];
        const struct healthy_release r = release_time_simulate(app);
        const ms_t ms = usual_ms(app, r);

        longest_ms = most(longest_ms, release_time_longest_ms(app, r));
        if (ms > slowest_ms) {
            slowest = app;
            slowest_ms = ms;
        }
    }
    strbuf_addf(out,
                "For one verdict, give each Canary the annotation `coalmine.dev/group: %s`; %s "
                "would then hold the others for ",
                slowest->as_helm_template ? "'{{ .Release.Name }}'" : "RELEASE",
                slowest->wishes->among_several);
    if (slowest_ms != MS_NEVER)
        strbuf_addf(out, "%s (worst case %s).\n", duration_text(slowest_ms).text,
                    duration_text(longest_ms).text);
    else
        strbuf_addf(out, "up to %s.\n", duration_text(longest_ms).text);
}
