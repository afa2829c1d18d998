/* The annotations coalmine.dev/... of a Canary: CM312 and CM22x. */
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/manifest/judge_spec.h"
#include "adapters/yaml/node.h"
#include "engine/judge.h"
#include "tools/check/internal.h"
#include "adapters/manifest/annotations.h"
#include "adapters/manifest/spelling.h"
#include "engine/calendar.h"
#include "engine/duration.h"
#include "engine/pace.h"

static const char *path_of(struct check *c, const struct member *m)
{
    return check_text(c, ".metadata.annotations.%s", m->key);
}

/*
 * Report the errors that the operator's reader of Canaries found in this annotation (CM312).
 * Returns whether there were any.
 */
static bool unreadable(struct check *c, const struct canary_view *v, const struct member *m)
{
    bool found = false;

    for (size_t i = 0; i < v->unreadable.count; i++) {
        const struct diag *d = &v->unreadable.items[i];

        if (d->line != m->value->line || d->col != m->value->col)
            continue;
        check_find(c, CM312, m->value, path_of(c, m), d->hint ? check_text(c, "%s", d->hint) : NULL,
                   "%s", d->what);
        found = true;
    }
    return found;
}

static bool is(const struct member *m, const char *name)
{
    const size_t len = strlen(ANNOTATION_PREFIX);

    return strncmp(m->key, ANNOTATION_PREFIX, len) == 0 && strcmp(m->key + len, name) == 0;
}

/* ---- annotations that are read, and change nothing ---- */

static void idle(struct check *c, const struct member *m, const char *hint, const char *why)
{
    check_find(c, CM221, m->value, path_of(c, m), hint, "%.80s has no effect: %s", m->key, why);
}

/*
 * Check whether the annotation value `text` is a query that its metric's statistical test does not
 * use. The query of judge-requests.NAME is always used, to tell whether low traffic explains an
 * empty result.
 */
static bool feeds_no_judge(const struct analysis_spec *a, const char *text)
{
    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        const unsigned inputs = judge_inputs(&m->judge);

        if ((text == m->judge_errors && !(inputs & INPUT_COUNTS)) ||
            (text == m->judge_primary && !(inputs & INPUT_SAMPLES) &&
             !judge_asks_primary(&m->judge)))
            return true;
    }
    return false;
}

static void idle_route_kind(struct check *c, const struct canary_view *v, const struct member *m)
{
    const bool provider_known = v->provider_given || check_options(c)->provider_told;

    if (!spelling_says(node_text(m->value), "GRPCRoute") &&
        !spelling_says(node_text(m->value), "HTTPRoute"))
        idle(c, m, "write GRPCRoute", "there is no such kind of route");
    else if (provider_known && (strncmp(v->provider, "gatewayapi", strlen("gatewayapi")) != 0 ||
                                strcmp(v->provider, "gatewayapi:v1beta1") == 0))
        idle(c, m, "remove it", "only provider gatewayapi:v1 reads it");
}

static void idle_command(struct check *c, const struct member *m)
{
    cJSON *command = json_parse(m->value->text, m->value->text_len, NULL);

    if (!json_str(command, "command"))
        idle(c, m, "write '{\"command\": \"pause\"}'", "this is not a command in JSON");
    json_free(command);
}

static void idle_option(struct check *c, const struct member *m)
{
    const char *readers = "";
    const char *word = judge_unread_option(check_scratch(c), m->value->text, &readers);

    if (word)
        check_find(c, CM221, m->value, path_of(c, m),
                   check_text(c, "it is an option of %s", readers),
                   "%.60s has no effect: this statistical test does not read it", word);
}

/* Report the annotation `m` if it has no effect (CM221). `all` is the Canary's annotations. */
static void without_effect(struct check *c, const struct canary_view *v, const struct node *all,
                           const struct member *m)
{
    const char *text = node_text(m->value);

    if (m->value->kind != NODE_STRING)
        return; /* the schema has refused it */
    if (is_policy_annotation(m->key) && text[strspn(text, " ,\t\r\n")] == '\0')
        idle(c, m, "give it a value, or remove it", "it is empty");
    else if (is(m, "git-path") && !node_get(all, ANNOTATION_PREFIX "git-secret"))
        idle(c, m, "add the annotation " ANNOTATION_PREFIX "git-secret",
             "a revert also needs the repository and a token");
    else if (is(m, "warm-up") && v->said.spec.warm_up_ms > 0 &&
             pace_warm_up_checks(&v->said.spec) == 0)
        idle(c, m, "name your metric of latency after the time, as in \"1m, latency\"",
             "it excuses only request-duration and the metrics that it names");
    else if (v->unreadable.count == 0 && starts_with(m->key, JUDGE_ANNOTATIONS "."))
        idle_option(c, m);
    else if (is(m, "route-kind"))
        idle_route_kind(c, v, m);
    else if (is(m, "command") && *text)
        idle_command(c, m);
    else if (v->unreadable.count == 0 && feeds_no_judge(&v->said.spec.analysis, text))
        idle(c, m, "remove it, or add a judge that needs it", "no judge of this metric asks it");
}

/* ---- windows ---- */

/*
 * Report a release window that begins before 13:00 and passes midnight (CM222). It was most likely
 * meant to end in the afternoon.
 */
static void overnight_window(struct check *c, const struct calendar *calendar,
                             const struct member *m)
{
    for (uint32_t i = 0; i < calendar->window_count; i++) {
        const struct weekly_window *w = &calendar->windows[i];
        const int from = (int)(w->from_ms % DAY_MS / MINUTE_MS),
                  length = (int)(w->length_ms / MINUTE_MS), to = from + length - 24 * 60;

        if (from > 12 * 60 + 59 || to <= 0)
            continue;
        check_find(c, CM222, m->value, path_of(c, m),
                   check_text(c, "hours count to 24: for the afternoon, write %02d:%02d-%02d:%02d",
                              from / 60, from % 60, to / 60 % 12 + 12, to % 60),
                   "this window is open from %02d:%02d until %02d:%02d on the next day", from / 60,
                   from % 60, to / 60, to % 60);
        return;
    }
}

/*
 * Report hours in coalmine.dev/window that a semicolon or a line break cuts off from the days
 * before them (CM222). Such hours count on every day.
 */
static void broken_window(struct check *c, const struct member *m)
{
    static const char gaps[] = ";\n\r\t ,";
    const char *part = node_text(m->value);
    bool follows_days = false;

    while (*(part += strspn(part, gaps))) {
        const size_t len = strcspn(part, ";\r\n");

        if (follows_days && is_digit(*part)) {
            check_find(c, CM222, m->value, path_of(c, m),
                       "write the days and their hours on one line, as in Mon-Fri 9-12, 13-17; "
                       "for every day, write Mon-Sun",
                       "a semicolon or a line break ends a window, so %.*s counts on every day",
                       (int)(len < 40 ? len : 40), part);
            return;
        }
        follows_days |= len >= strlen("Mon") && spelling_day(part, strlen("Mon")) >= 0;
        part += len;
    }
}

/* Report days without hours that follow hours without days, as in "9-17; Mon-Fri" (CM222). */
static void days_after_hours(struct check *c, const struct member *m)
{
    const char *text = node_text(m->value), *days = text + strcspn(text, ";\r\n");
    size_t len;

    days += strspn(days, ";\r\n\t ");
    len = strcspn(days, ";\r\n");
    if (is_digit(*text) && len >= strlen("Mon") && spelling_day(days, strlen("Mon")) >= 0 &&
        strcspn(days, "0123456789") >= len)
        check_find(c, CM222, m->value, path_of(c, m),
                   "write the days before their hours, as in Mon-Fri 9-17; for all day, write 0-24",
                   "these are two windows: the hours count on every day, and %.*s is open all day",
                   (int)(len < 40 ? len : 40), days);
}

static bool is_inside_another(const struct calendar *calendar, const struct weekly_window *w)
{
    for (uint32_t i = 0; i < calendar->window_count; i++) {
        const struct weekly_window *other = &calendar->windows[i];

        if (other->length_ms > w->length_ms &&
            (w->from_ms - other->from_ms + WEEK_MS) % WEEK_MS + w->length_ms <= other->length_ms)
            return true;
    }
    return false;
}

/* Report hours that lie inside a longer window on each of their days (CM222). */
static void swallowed_window(struct check *c, const struct calendar *calendar,
                             const struct member *m)
{
    const struct weekly_window *w = calendar->windows, *end = w + calendar->window_count;

    while (w < end) {
        const ms_t from_ms = w->from_ms % DAY_MS, length_ms = w->length_ms;
        const int from = (int)(from_ms / MINUTE_MS),
                  to = (int)((from_ms + length_ms) % DAY_MS / MINUTE_MS);
        bool is_inside = true;

        for (; w < end && w->from_ms % DAY_MS == from_ms && w->length_ms == length_ms; w++)
            is_inside = is_inside && is_inside_another(calendar, w);
        if (is_inside)
            check_find(c, CM222, m->value, path_of(c, m),
                       "take its days out of the longer window, as in Mon-Thu 9-17; Fri 9-12",
                       "windows add up, so %02d:%02d-%02d:%02d does not shorten the one around it",
                       from / 60, from % 60, to / 60, to % 60);
    }
}

static void misleading_zone(struct check *c, const char *zone, const struct member *m)
{
    if (strcmp(zone, "EST") == 0 || strcmp(zone, "MST") == 0)
        check_find(c, CM222, m->value, path_of(c, m),
                   *zone == 'E' ? "name a city, such as America/New_York"
                                : "name a city, such as America/Denver or America/Phoenix",
                   "%s has no daylight saving time: in summer this window opens an hour late",
                   zone);
    else if (strncmp(zone, "Etc/GMT", 7) == 0 && zone[7] && zone[8] && zone[8] != '0')
        check_find(c, CM222, m->value, path_of(c, m), "name a city, such as Europe/Berlin",
                   "%s is UTC%c%s: these names have the opposite sign", zone,
                   zone[7] == '+' ? '-' : '+', zone + 8);
}

static void short_window(struct check *c, const struct spec *s, const struct member *m)
{
    ms_t length_ms = pace_release_ms(s);

    if (calendar_next_start(s->calendar, 0, length_ms) == MS_NEVER)
        check_find(
            c, CM220, m->value, path_of(c, m), "widen a window, or shorten the release",
            "a release takes %s and fits none of these windows, so none starts",
            duration_text(((length_ms - 1) / MINUTE_MS + 1) * MINUTE_MS).text);
}

void rules_annotations(struct check *c, const struct canary_view *v)
{
    const struct node *map = node_get(v->metadata, "annotations");
    const struct spec *s = &v->said.spec;

    for (size_t i = 0; map && map->kind == NODE_MAP && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];

        if (!is_policy_annotation(m->key) || !unreadable(c, v, m))
            without_effect(c, v, map, m);
        if (s->calendar && is(m, "window")) {
            short_window(c, s, m);
            overnight_window(c, s->calendar, m);
            broken_window(c, m);
            days_after_hours(c, m);
            swallowed_window(c, s->calendar, m);
            misleading_zone(c, s->calendar->zone.name, m);
        }
    }
}
