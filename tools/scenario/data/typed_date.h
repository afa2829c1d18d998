/* tools/scenario/data/typed_date.h — the one reader of dates that people type: `clock` and --incident.
 */
#ifndef COALMINE_SCENARIO_TYPED_DATE_H
#define COALMINE_SCENARIO_TYPED_DATE_H

#include "adapters/base/arena.h"
#include "engine/calendar.h"

#define TYPED_DATE_MAX 200 /* bytes */

struct typed_date {
    const char *text; /* without its zone, and without blanks around it */
    bool has_zone;
    bool may_be_period; /* a dash and a second time of day follow, as in 09:30-10:00 */
    struct zone zone;   /* UTC if none was typed */
};

/*
 * Split the first `len` bytes of `text` into a date and its time zone. The result's text is empty
 * if memory runs out.
 */
struct typed_date typed_date_split(struct arena *arena, const char *text, size_t len);
/* The offset of a zone such as CET. Returns false if the name is unknown or ambiguous. */
bool typed_date_abbreviation(const char *text, ms_t *ret_offset_ms);
ms_t typed_date_to_utc(const struct typed_date *date, ms_t local_ms);
/*
 * Reads a date with a time of day. Without a year it means the last such day, or is refused if
 * `now_ms` is 0. Returns NULL, or what is wrong. `examples` are offered for a text that is no date.
 */
const char *typed_date_read(struct arena *arena, const struct typed_date *date, ms_t now_ms,
                            const char *examples, ms_t *ret_ms);

#endif
