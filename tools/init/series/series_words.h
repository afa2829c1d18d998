/*
 * tools/init/series/series_words.h — the series that init has found, as words of
 * coalmine.dev/series.
 */
#ifndef COALMINE_INIT_SERIES_WORDS_H
#define COALMINE_INIT_SERIES_WORDS_H

#include "tools/init/app.h"

/*
 * Return `words` plus the words of `more` that it lacks; both are parts of coalmine.dev/series. The
 * values of ignore.LABEL words with the same label are merged. NULL in either gives NULL.
 */
const char *series_words_join(struct arena *arena, const char *words, const char *more);
/*
 * Build the setting NAME=VALUE of coalmine.dev/series that names a label, such as "status=code".
 * Returns "" if `value` equals `name`, which is the default.
 */
const char *series_label_word(struct arena *arena, const char *name, const char *value);
/* Return the label filters in coalmine.dev/series of the existing Canary, separated by blanks. */
const char *series_filter_words(const struct app *app);
/*
 * Build the text of coalmine.dev/series. Returns NULL if the Canary needs no series, if the user
 * wants the queries written out, or if the annotation cannot express them.
 */
const char *series_words(const struct app *app);
/*
 * Copy `r` as the Canary will read it. The operator does not compare the unanswered requests of a
 * query that is written out, so there they stay failures.
 */
struct requests series_as_written(const struct app *app, const struct requests *r);

#endif
