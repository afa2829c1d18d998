#include "tests/support/lives.h"

#include <check.h>

#include "adapters/base/strbuf.h"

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
