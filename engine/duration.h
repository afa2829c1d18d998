/*
 * engine/duration.h — the one spelling of a length of time in text that people read. It is the
 * spelling of a manifest, so whatever Coalmine prints can be pasted into one.
 *
 * Events, alerts and golden traces are matched by users' scripts and tests. They keep their own.
 */
#ifndef COALMINE_ENGINE_DURATION_H
#define COALMINE_ENGINE_DURATION_H

#include "engine/units.h"

struct duration_text {
    char text[32];
};

/* `9m`, `1m30s`, `2h5s`, `1.5s`, `230ms`, `0s`. Use it within one statement:
 * `printf("after %s", duration_text(ms).text)`. */
struct duration_text duration_text(ms_t ms);

#endif
