/* tools/report/audit.h — the page and the picture of an audit. Results as in picture.h. */
#ifndef COALMINE_REPORT_AUDIT_H
#define COALMINE_REPORT_AUDIT_H

#include "tools/report/page.h"

bool report_has_audit(struct sqlite3 *db);
/*
 * Draw a Canary's traffic history by the hour, and mark where good releases were rolled back. If
 * `name` is NULL, draw the audit's worst ranked Canary that has a history. Returns 0 or -Exxx.
 */
int picture_month(struct sqlite3 *db, const char *name, const struct picture_style *style,
                  struct picture *ret_picture, char *reterr, size_t reterr_size);
/*
 * Append the audit's page: a table of all Canaries, and then details and pictures of the worst
 * ones, or of those called `name`.
 */
int page_audit(struct strbuf *out, struct sqlite3 *db, const char *name,
               const struct page_artist *artist, char *reterr, size_t reterr_size);

#endif
