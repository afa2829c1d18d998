#include "adapters/base/last_check.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "engine/num.h"

/* ---- what a tick tells ---- */

void tick_news_add(struct tick_news *n, const struct spec *spec, const char *message, bool warning)
{
    struct event_text text = event_text_read(spec, message);
    int32_t weight = event_text_weight(spec, &text);

    if (text.id == EVENT_POST_OK || text.id == EVENT_POST_FAIL)
        return; /* the release was decided before */
    if (!n->message || event_text_is_start(&text))
        n->weight = -1;
    n->begins = n->begins || event_text_is_start(&text);
    n->weight = weight >= 0 ? weight : n->weight;
    n->message = message;
    n->own_bytes = 0;
    n->warning = warning;
}

/* ---- writing ---- */

/*
 * Return the last line of a LastCheck message, or "" if it has only one line. That line holds the
 * course: the release's weights and values over time. An error before it may have several lines.
 */
static const char *last_line(const char *message)
{
    const char *end = strrchr(message, '\n');

    return end ? end + 1 : message + strlen(message);
}

/* Is `list` a non-empty list of whole numbers from 0 to `most`? */
static bool holds_numbers(const cJSON *list, int64_t most)
{
    for (const cJSON *v = list ? list->child : NULL; v; v = v->next) {
        int64_t value = -1;

        if (!json_as_int(v, &value) || value < 0 || value > most)
            return false;
    }
    return json_count(list) > 0;
}

/*
 * Parse the course (the release's weights and values over time) from the condition's message. The
 * caller frees it. Returns NULL if it is missing or not in our format.
 */
static cJSON *course_of(const cJSON *condition)
{
    const char *line = last_line(json_text(condition, "message"));
    cJSON *course = json_parse(line, strlen(line), NULL);
    const cJSON *seconds = json_get(course, "seconds"), *weights = json_get(course, "weight");

    if (json_time(course, "began") > 0 && holds_numbers(seconds, INT32_MAX) &&
        holds_numbers(weights, WEIGHT_TOTAL) && json_count(seconds) == json_count(weights) &&
        json_count(seconds) <= COURSE_POINTS_MAX)
        return course;
    json_free(course);
    return NULL;
}

/* Round off the decimals beyond five significant digits, which is all that a chart can show. */
static double rounded(double value)
{
    double size = value < 0 ? -value : value, scale = 1;

    while (size > 0 && size * scale < 1e4 && scale < 1e12)
        scale *= 10;
    return size < 1e15 ? (double)(int64_t)(value * scale + (value < 0 ? -0.5 : 0.5)) / scale
                       : value;
}

static cJSON *build_value(const cJSON *v)
{
    return cJSON_IsNumber(v) && num_is_finite(v->valuedouble)
               ? cJSON_CreateNumber(rounded(v->valuedouble))
               : cJSON_CreateNull();
}

static cJSON *list_of(cJSON *object, const char *name)
{
    if (!cJSON_IsArray(json_get(object, name)))
        build_set(object, name, build_list(NULL));
    return json_get(object, name);
}

/*
 * Append one tick's `values` to `all`, which has a list for each metric with an item for each of
 * the `points` earlier ticks. An item is null where the metric had no value.
 */
static void add_values(cJSON *all, const cJSON *values, size_t points)
{
    for (const cJSON *v = build_members(values); v; v = v->next) {
        cJSON *list = list_of(all, v->string);

        while (json_count(list) < points)
            build_append(list, cJSON_CreateNull());
    }
    for (cJSON *list = all ? all->child : NULL; list; list = list->next)
        build_append(list, build_value(json_get(values, list->string)));
}

static void add_old_values(cJSON *course, const char *text, size_t points)
{
    cJSON *values = text ? json_parse(text, strlen(text), NULL) : NULL;

    if (values || cJSON_IsObject(json_get(course, "primary")))
        add_values(build_child(course, "primary"), values, points);
    json_free(values);
}

static void drop_values(const cJSON *all, int place)
{
    for (cJSON *list = all ? all->child : NULL; list; list = list->next)
        cJSON_DeleteItemFromArray(list, place);
}

/*
 * Remove the oldest point from `course`, a release's history of weights and metric values that has
 * grown too long. If the weight is constant in the newer half, remove that half's oldest point
 * instead, so that a long wait does not push out the steps before it.
 */
static void drop_point(cJSON *course)
{
    cJSON *weights = json_get(course, "weight");
    int count = (int)json_count(weights), place = count - COURSE_POINTS_MAX / 2;
    const cJSON *same = cJSON_GetArrayItem(weights, place - 1);

    while (same->next && json_equal(same, same->next))
        same = same->next;
    place = same->next ? 0 : place;
    cJSON_DeleteItemFromArray(weights, place);
    cJSON_DeleteItemFromArray(json_get(course, "seconds"), place);
    drop_values(json_get(course, "values"), place);
    drop_values(json_get(course, "primary"), place);
}

static cJSON *course_after(const cJSON *condition, const struct tick_news *news,
                           const cJSON *values, int64_t now_ms)
{
    cJSON *course = news->begins ? NULL : course_of(condition), *seconds, *weights;
    const cJSON *last;
    size_t points;

    if (!course)
        course = build_object("began", kube_time_json(now_ms), NULL);
    seconds = list_of(course, "seconds");
    weights = list_of(course, "weight");
    points = json_count(seconds);
    last = points > 0 ? cJSON_GetArrayItem(weights, (int)points - 1) : NULL;
    build_append(weights, news->message && news->weight >= 0 ? build_int(news->weight)
                          : last                             ? build_copy(last)
                                                             : build_int(0));
    build_append(seconds, build_int((now_ms - json_time(course, "began")) / 1000));
    add_values(build_child(course, "values"), values, points);
    add_old_values(course, news->old_values, points);
    if (json_count(seconds) > COURSE_POINTS_MAX && json_get(course, "values"))
        drop_point(course);
    return course;
}

/*
 * Copy the status condition `before`, and append this tick's metric values to the JSON history in
 * its message. The tick sent no Event, so the rest of the message and the timestamps stay.
 */
static cJSON *with_values(const cJSON *before, const struct tick_news *news, const cJSON *values,
                          int64_t now_ms)
{
    const char *message = json_text(before, "message");
    cJSON *course =
        course_after(before, &(struct tick_news){.old_values = news->old_values}, values, now_ms);
    cJSON *condition = build_copy(before);
    char *text = json_print(course);

    build_set(condition, "message",
              build_strf("%.*s%s", (int)(last_line(message) - message), message, text ? text : ""));
    free(text);
    json_free(course);
    return condition;
}

cJSON *last_check_build(const cJSON *canary, const struct tick_news *news, const cJSON *values,
                        int64_t now_ms)
{
    const cJSON *before = condition_find(json_get(canary, "status"), LAST_CHECK_TYPE);
    cJSON *course, *condition;
    char *text;
    bool same;

    if (news->message == NULL)
        return before ? with_values(before, news, values, now_ms) : NULL;
    same = !news->begins && last_check_says(canary, news->message);
    course = course_after(before, news, values, now_ms);
    build_set(course, "own",
              build_list(build_int((int64_t)news->own_bytes),
                         build_int((int64_t)strlen(news->message)), NULL));
    text = json_print(course);
    condition = build_object(
        "type", build_str(LAST_CHECK_TYPE), "status", build_str(news->warning ? "False" : "True"),
        "reason", build_str(news->warning ? "Halted" : "Advanced"), "message",
        build_strf("%s\n%s", news->message, text ? text : ""), "lastUpdateTime",
        kube_time_json(now_ms), "lastTransitionTime",
        same ? build_copy(json_get(before, "lastTransitionTime")) : kube_time_json(now_ms), NULL);
    free(text);
    json_free(course);
    return condition;
}

static bool is_digit(char c)
{
    return (c >= '0' && c <= '9') || c == '.';
}

bool last_check_says(const cJSON *canary, const char *message)
{
    const char *said = json_text(condition_find(json_get(canary, "status"), LAST_CHECK_TYPE),
                                 "message"),
               *end = last_line(said);

    for (;; said++, message++) {
        while (said < end && is_digit(*said))
            said++;
        while (is_digit(*message))
            message++;
        if (said + 1 >= end || !*message)
            return said + 1 == end && !*message;
        if (*said != *message)
            return false;
    }
}

/* ---- reading ---- */

static void read_points(struct last_check *c, struct arena *arena)
{
    const cJSON *seconds = json_get(c->course, "seconds"), *weights = json_get(c->course, "weight");

    c->points = arena_alloc(arena, (json_count(seconds) + 1) * sizeof *c->points);
    if (!c->course || !c->points)
        return;
    weights = weights->child;
    for (const cJSON *s = seconds->child; s && weights; s = s->next, weights = weights->next) {
        int64_t after_s = 0, weight = 0;

        (void)json_as_int(s, &after_s);
        (void)json_as_int(weights, &weight);
        c->points[c->point_count++] =
            (struct course_point){c->began_ms + after_s * 1000, (int32_t)weight};
    }
}

/* An older operator keeps "own" when it writes another text, so the length must fit. */
static int64_t read_own_bytes(const cJSON *course, int64_t message_len)
{
    const cJSON *own = json_get(course, "own");
    int64_t bytes, len;

    if (!json_as_int(cJSON_GetArrayItem(own, 0), &bytes) ||
        !json_as_int(cJSON_GetArrayItem(own, 1), &len))
        return -1;
    return len == message_len ? bytes : -1;
}

void last_check_read(struct last_check *c, struct arena *arena, const cJSON *canary)
{
    const cJSON *condition = condition_find(json_get(canary, "status"), LAST_CHECK_TYPE);
    const char *message = json_text(condition, "message"), *line = last_line(message);

    memset(c, 0, sizeof *c);
    if (!condition || line == message || !*line)
        return;
    c->message = arena_strndup(arena, message, (size_t)(line - message - 1));
    c->warning = strcmp(json_text(condition, "status"), "False") == 0;
    c->at_ms = json_time(condition, "lastUpdateTime");
    c->since_ms = json_time(condition, "lastTransitionTime");
    c->course = course_of(condition);
    c->own_bytes = read_own_bytes(c->course, line - message - 1);
    c->began_ms = json_time(c->course, "began");
    c->values = json_get(c->course, "values");
    read_points(c, arena);
}

void last_check_release(struct last_check *c)
{
    json_free(c->course);
    memset(c, 0, sizeof *c);
}

static bool value_at(const cJSON *list, uint32_t point, double *ret_value)
{
    const cJSON *v = cJSON_GetArrayItem(list, (int)point);

    if (!cJSON_IsNumber(v))
        return false;
    *ret_value = v->valuedouble;
    return true;
}

bool last_check_value(const struct last_check *c, const char *metric, uint32_t point,
                      double *ret_value)
{
    return point < c->point_count && value_at(json_get(c->values, metric), point, ret_value);
}

bool last_check_old_value(const struct last_check *c, const char *metric, uint32_t point,
                          double *ret_value)
{
    return point < c->point_count &&
           value_at(json_at(c->course, "primary", metric, NULL), point, ret_value);
}
