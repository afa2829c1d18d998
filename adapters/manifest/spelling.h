/*
 * adapters/manifest/spelling.h — lengths of time, days and hours as people write them in
 * annotations. Only spellings with one meaning are accepted.
 */
#ifndef COALMINE_MANIFEST_SPELLING_H
#define COALMINE_MANIFEST_SPELLING_H

#include "adapters/base/arena.h"
#include "engine/units.h"

/*
 * Copy and trim the text. Every dash becomes "-", and every blank except a line break becomes a
 * space. Returns NULL if the arena is full.
 */
char *spelling_plain(struct arena *arena, const char *text);
/*
 * Copy and trim the text, and turn every blank except a line break into a space. Dashes stay as
 * they are, because names that users chose may contain them.
 */
char *spelling_blanks(struct arena *arena, const char *text);
/*
 * Rewrite each range in `text` as one word: "Mon - Fri" becomes "Mon-Fri", and "9 am to 5 pm"
 * becomes "9am-5pm". Only ASCII spaces and dashes are recognised.
 */
void spelling_join_ranges(char *text);

/* Is the text this word, in any case, and with " " or "_" for "-"? */
bool spelling_is(const char *text, const char *word);
/* Is the text this single word, ignoring case and surrounding blanks, and with "_" for "-"? */
bool spelling_says(const char *text, const char *word);
/*
 * Parse a length of time: a Go duration that is not negative, "1d", "10 min" or
 * "1 hour 30 minutes". The result is rounded up to milliseconds.
 */
bool spelling_length(const char *text, ms_t *ret_ms);
/* Parse a weekday. Returns 0 for "Mon" or "monday", up to 6 for Sunday, or -1 for other words. */
int spelling_day(const char *s, size_t len);
/* Parse "9-17", "22:30-06:00" or "9am-5:30pm" into two times since midnight, up to 24:00. */
bool spelling_hours(const char *word, ms_t *ret_from_ms, ms_t *ret_to_ms);

#endif
