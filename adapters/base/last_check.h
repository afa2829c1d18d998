/*
 * adapters/base/last_check.h — the last check of a release and its course so far, as the status of
 * the Canary carries them. The API server gets few of the Events of a busy Canary; this is always
 * complete. It is a second entry of status.conditions:
 *
 *     type: LastCheck
 *     status: "False"             # "True" when nothing halted the release
 *     reason: Halted              # or Advanced
 *     message: |-
 *       Halt shop.prod advancement success rate 91.00% < 99%
 *       {"began":"2024-05-01T10:00:10Z","seconds":[0,60,120],"weight":[0,10,10],
 *        "values":{"request-success-rate":[null,99.9,91]}}        (in one line)
 *       "primary" is like "values", for the metrics whose judge asks about the old version
 *       "own" is [N, LENGTH]: the first N bytes of the text quote no server
 *     lastUpdateTime, lastTransitionTime: when this was so last, and first
 */
#ifndef COALMINE_BASE_LAST_CHECK_H
#define COALMINE_BASE_LAST_CHECK_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/spec.h"

#define LAST_CHECK_TYPE "LastCheck"
#define COURSE_POINTS_MAX 120 /* of longer releases the oldest are dropped */

/* A summary of the Events that a tick has emitted so far. */
struct tick_news {
    const char *message; /* of its last Event; NULL = none */
    size_t own_bytes;    /* at the start of the message; the rest may quote a server */
    bool warning;
    bool begins;            /* another release has begun, or this one anew */
    int32_t weight;         /* what the new version gets from now on; -1 = as before */
    const char *old_values; /* of the old version: a JSON object of numbers by metric, or NULL */
};
/* Add an Event to `n`, the summary of a tick's Events. `message` is not copied. */
void tick_news_add(struct tick_news *n, const struct spec *spec, const char *message, bool warning);

/*
 * Build the LastCheck condition after a tick. A tick without a message only adds `values` to the
 * history in the existing condition; if there is no condition, the result is NULL. `canary` is the
 * object from before the tick. `values` is what the tick measured: a JSON object of numbers by
 * metric, or NULL.
 */
cJSON *last_check_build(const cJSON *canary, const struct tick_news *news, const cJSON *values,
                        int64_t now_ms);
/* Does the Canary's LastCheck condition already have this message, ignoring numbers? */
bool last_check_says(const cJSON *canary, const char *message);

struct last_check {
    const char *message; /* NULL = the Canary carries none */
    int64_t own_bytes;   /* as in tick_news; -1 = its operator has not recorded that */
    bool warning;
    int64_t at_ms, since_ms;
    int64_t began_ms; /* of the release; 0 = unknown */
    uint32_t point_count;
    struct course_point {
        int64_t at_ms;
        int32_t weight;
    } * points;
    const cJSON *values; /* by metric: a list with a number or null for each point */
    cJSON *course;       /* what `values` is part of */
};
/*
 * Read the Canary's LastCheck condition into `c`. Texts and points are allocated in `arena`. Always
 * call last_check_release() afterwards.
 */
void last_check_read(struct last_check *c, struct arena *arena, const cJSON *canary);
void last_check_release(struct last_check *c);
/*
 * Get the new version's value of `metric` at the time of c->points[point]. Returns false if none
 * was recorded.
 */
bool last_check_value(const struct last_check *c, const char *metric, uint32_t point,
                      double *ret_value);
/*
 * Get the old version's value of `metric` at the time of c->points[point]. Returns false if none
 * was recorded.
 */
bool last_check_old_value(const struct last_check *c, const char *metric, uint32_t point,
                          double *ret_value);

#endif
