/* The comments that a refit makes false, or removes with their values. */
#include "tools/init/refit/refit.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

/* Remove `before`, a figure and `after` from a line. */
static void cut(char *line, const char *before, const char *after)
{
    char *at = strstr(line, before), *end = at ? at + strlen(before) : NULL;

    if (at && starts_with(end += strspn(end, "0123456789."), after))
        memmove(at, end + strlen(after), strlen(end) - strlen(after) + 1);
}

void refit_copy_without_outdated(const struct refit *r, const char *old, const char *edited,
                                 struct strbuf *out)
{
    struct arena *arena = r->app->all->arena;
    const struct analysis *a = &r->app->analysis;
    const bool is_fitted = r->app->judging.tried && !text_is(old, edited);
    const char *disaster =
        or_abort(arena_printf(arena, " %d%% ", a->disaster * (100 - a->success_min)));
    const char *percentile =
        or_abort(arena_printf(arena, " %dth ", requests_percentile(&r->app->judging.requests)));

    for (size_t len; *edited; edited += len) {
        char *line;

        len = strcspn(edited, "\n");
        len += edited[len] == '\n';
        line = or_abort(arena_strndup(arena, edited, len));
        if (strstr(line, "# milliseconds; usually ") && !strstr(old, line))
            cut(line, "; usually ", "");
        if (json_count(canary_json_metrics(r->old)) == 0 &&
            json_count(canary_json_metrics(r->canary)) > 0)
            cut(line, "  " NO_METRIC_COMMENT, "");
        if (is_fitted && strstr(line, "# A check waits") && !strstr(line, disaster))
            cut(line, " `disaster` rolls back at once if ", "% of them fail.");
        if (is_fitted && strstr(line, "th percentile of the requests' duration.") &&
            !strstr(line, percentile))
            cut(line + strcspn(line, "0123456789"), "", "th ");
        strbuf_adds(out, line);
    }
}

void refit_add_lost_comments(struct arena *arena, const char *removed, struct strbuf *out)
{
    for (const char *at = removed; (at = strchr(at, '#')) != NULL; at++) {
        const size_t len = strcspn(at, "\r\n");

        if (at > removed && !strchr(" \t\r\n", at[-1]))
            continue;
        if (!app_writes_comment(at, len)) {
            strbuf_adds(out, "  removed     the comment ");
            quote_line(out, or_abort(arena_strndup(arena, at, len)));
            strbuf_addc(out, '\n');
        }
        at += len - 1;
    }
}
