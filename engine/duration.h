/*
 * engine/duration.h — formats a duration as a manifest spells it, so that whatever Coalmine prints
 * can be pasted into a manifest.
 *
 * Events, alerts and golden traces keep their own formats, because users' scripts and tests match
 * them.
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
