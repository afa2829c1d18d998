#include "tools/init/series/series_words.h"

#include "adapters/base/words.h"

/* Is `value` one of those in `list`, which ends at a blank? */
static bool has_value(const char *list, const char *value, size_t value_len)
{
    for (size_t len; *list != '\0' && *list != ' '; list += len + (list[len] == ',')) {
        len = strcspn(list, ", ");
        if (len == value_len && strncmp(list, value, len) == 0)
            return true;
    }
    return false;
}

/*
 * If `word` is an ignore.LABEL=VALUES setting of coalmine.dev/series, find the setting for the same
 * label in `words`. Returns the start of its values, or NULL.
 */
static const char *values_beside(const char *words, const char *word)
{
    const size_t name_len = strcspn(word, "= ") + 1;

    for (; text_starts(word, "ignore.") && *words != '\0'; words += strspn(words, " ")) {
        if (strncmp(words, word, name_len) == 0)
            return words + name_len;
        words += strcspn(words, " ");
    }
    return NULL;
}

static const char *with_values_of(struct arena *arena, const char *words, const char *word)
{
    const char *value = word + strcspn(word, "="), *known;

    while (words && (*value == '=' || *value == ',') && (known = values_beside(words, word))) {
        const char *end = known + strcspn(known, " ");
        const size_t len = strcspn(++value, ", ");

        if (!has_value(known, value, len))
            words =
                arena_printf(arena, "%.*s,%.*s%s", (int)(end - words), words, (int)len, value, end);
        value += len;
    }
    return words;
}

const char *series_words_join(struct arena *arena, const char *words, const char *more)
{
    if (more == NULL)
        return NULL;
    for (size_t len; words && *more; more += len + strspn(more + len, " ")) {
        len = strcspn(more, " ");
        if (values_beside(words, more))
            words = with_values_of(arena, words, more);
        else if (len > 0 && !part_is_listed(more, len, words))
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

/*
 * Convert the PromQL matcher LABEL="VALUE" to the setting only.LABEL=VALUE of coalmine.dev/series.
 * Returns "" without a matcher, and NULL if it has a blank, because blanks separate the settings.
 */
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

const char *series_filter_words(const struct app *app)
{
    const char *words = "";

    for (const struct series_filter *f = app->filters; f; f = f->next)
        words = series_words_join(app->all->arena, words, f->word);
    return words;
}

const char *series_words(const struct app *app)
{
    struct arena *arena = app->all->arena;
    const struct judging *j = &app->judging;
    const struct requests *r = &j->requests;
    const char *own = r->proxy ? or_default(r->words, "") : r->words;
    const char *words, *probes = own ? strstr(own, " ignore.") : NULL;

    if (j->metrics != METRICS_QUERIES || app->wishes->queries)
        return NULL;
    words = series_words_join(arena, r->proxy ? r->proxy : r->counter, duration_words(arena, r));
    words = series_words_join(arena, words, percentile_word(arena, j));
    /* The team's filters come before those of the probes, so that their values keep their order. */
    words = series_words_join(arena, words,
                              probes ? arena_strndup(arena, own, (size_t)(probes - own)) : own);
    words = series_words_join(arena, words, series_filter_words(app));
    words = series_words_join(arena, words, own);
    return series_words_join(arena, words, cluster_word(arena, j->cluster));
}

struct requests series_as_written(const struct app *app, const struct requests *r)
{
    return app->wishes->queries ? requests_failing_unanswered(r) : *r;
}
