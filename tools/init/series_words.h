/* tools/init/series_words.h — the series that init has found, as words of coalmine.dev/series. */
#ifndef COALMINE_INIT_SERIES_WORDS_H
#define COALMINE_INIT_SERIES_WORDS_H

#include "tools/init/app.h"

/*
 * Return `words` plus the words of `more` that it lacks; both are parts of coalmine.dev/series. The
 * values of ignore.LABEL words with the same label are merged. NULL in either gives NULL.
 */
const char *series_words_join(struct arena *arena, const char *words, const char *more);
/* "NAME=VALUE", or "" if the value is the default, which is the name itself. */
const char *series_label_word(struct arena *arena, const char *name, const char *value);
/* Join the filters of the former Canary into one text. */
const char *series_filter_words(const struct app *app);
/*
 * Build the text of coalmine.dev/series. NULL if the Canary has no such series, or has its queries
 * written out.
 */
const char *series_words(const struct app *app);

#endif
