#include "tests/support/lives.h"

#include <check.h>
#include <stdio.h>

#include "adapters/base/strbuf.h"
#include "testbed/swarm/swarm.h"

enum { LIFE_SIZE_MAX = 1 << 16 };

static int glob_in(const struct strbuf *folders, const char *names, int flags, glob_t *ret)
{
    struct strbuf pattern = STRBUF_INIT;
    int rc;

    strbuf_addf(&pattern, "%s%s", strbuf_str(folders), names);
    rc = glob(strbuf_str(&pattern), flags, NULL, ret);
    ck_assert(rc == 0 || rc == GLOB_NOMATCH);
    strbuf_release(&pattern);
    return rc;
}

void lives_list(glob_t *ret)
{
    struct strbuf folders = STRBUF_INIT;
    glob_t entries;

    *ret = (glob_t){0};
    strbuf_adds(&folders, "tests/swarm/");
    while (glob_in(&folders, "*", 0, &entries) == 0) {
        globfree(&entries);
        glob_in(&folders, "*.yaml", ret->gl_pathc > 0 ? GLOB_APPEND : 0, ret);
        strbuf_adds(&folders, "*/");
    }
    strbuf_release(&folders);
}

void life_read(struct arena *arena, const char *path, struct story *ret)
{
    char *source = arena_alloc(arena, LIFE_SIZE_MAX);
    struct swarm_plan *plan = arena_alloc(arena, sizeof *plan);
    FILE *file = fopen(path, "rb");
    struct diags diags;
    size_t len;

    ck_assert(source && plan && file);
    len = fread(source, 1, LIFE_SIZE_MAX, file);
    ck_assert(fclose(file) == 0 && len < LIFE_SIZE_MAX);
    diags_init(&diags, arena);
    if (story_is_one(source, len)) {
        ck_assert_int_eq(story_read(arena, &diags, path, source, len, ret), 0);
    } else {
        ck_assert_int_eq(swarm_plan_read(arena, &diags, path, source, len, plan), 0);
        ck_assert_int_eq(swarm_plan_story(arena, plan, ret), 0);
    }
    diags_release(&diags);
    ret->file = path;
}
