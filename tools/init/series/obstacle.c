#include "tools/init/series/obstacle.h"

#include <string.h>

static const struct {
    const char *code, *words;
} obstacles[OBSTACLE_COUNT] = {
#define OBSTACLE_TEXTS(name, code, words) {code, words},
    OBSTACLES(OBSTACLE_TEXTS)
#undef OBSTACLE_TEXTS
};

const char *obstacle_code(enum obstacle obstacle)
{
    return obstacles[obstacle].code;
}

const char *obstacle_words(enum obstacle obstacle)
{
    return obstacles[obstacle].words;
}

enum obstacle obstacle_of_code(const char *code)
{
    for (int i = 0; code && i < OBSTACLE_COUNT; i++)
        if (strcmp(code, obstacles[i].code) == 0)
            return (enum obstacle)i;
    return OBSTACLE_OTHER;
}
