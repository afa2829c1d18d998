#include "tools/init/series_words.h"

#include "adapters/base/words.h"

const char *series_words_join(struct arena *arena, const char *words, const char *more)
{
    if (more == NULL)
        return NULL;
    for (size_t len; words && *more; more += len + strspn(more + len, " ")) {
        len = strcspn(more, " ");
        if (len > 0 && !part_is_listed(more, len, words))
            words = arena_printf(arena, "%s%s%.*s", words, *words ? " " : "", (int)len, more);
    }
    return words;
}

const char *series_label_word(struct arena *arena, const char *name, const char *value)
{
    return text_is(name, value) ? "" : arena_printf(arena, "%s=%s", name, value);
}

static const char *duration_words(struct arena *arena, const struct requests *r)
{
    const char *unit = r->in_seconds ? "s" : "ms";
    const char *words = r->duration_is_native ? "histogram=native" : "";

    if (r->proxy || r->duration == NULL)
        return "";
    if (!is_same_text(r->duration, requests_implied_duration(r, arena)))
        words = arena_printf(arena, "duration=%s %s", r->duration, words);
    if (!is_same_text(unit, requests_unit_of(r->duration)))
        words = series_words_join(arena, words, arena_printf(arena, "unit=%s", unit));
    return words;
}

static const char *percentile_word(struct arena *arena, const struct judging *j)
{
    const int percentile = requests_percentile(&j->requests);

    if (j->duration_max_ms <= 0)
        return "";
    if (j->requests.is_mean)
        return "percentile=mean";
    return percentile == 99 ? "" : arena_printf(arena, "percentile=%d", percentile);
}

/* The matcher is LABEL="VALUE". A word cannot hold a blank. */
static const char *cluster_word(struct arena *arena, const char *matcher)
{
    char *word;

    if (matcher == NULL)
        return "";
    word = strchr(matcher, ' ') ? NULL : arena_printf(arena, "only.%s", matcher);
    for (char *quote = word; quote && (quote = strchr(quote, '"')) != NULL;)
        memmove(quote, quote + 1, strlen(quote));
    return word;
}

const char *series_words(const struct app *app)
{
    struct arena *arena = app->all->arena;
    const struct judging *j = &app->judging;
    const struct requests *r = &j->requests;
    const char *words;

    if (j->metrics != METRICS_QUERIES || app->wishes->queries)
        return NULL;
    words = series_words_join(arena, r->proxy ? r->proxy : r->counter, duration_words(arena, r));
    words = series_words_join(arena, words, percentile_word(arena, j));
    words = series_words_join(arena, words, r->proxy ? or_default(r->words, "") : r->words);
    return series_words_join(arena, words, cluster_word(arena, j->cluster));
}
