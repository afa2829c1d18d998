/*
 * tools/report/page.h — one self-contained HTML page of a run or of a sweep.
 *
 * It asks the network for nothing: pictures stand in it as data, there is no script, and its own
 * policy forbids both. The words stand in reports/page-run.html and reports/page-sweep.html.
 */
#ifndef COALMINE_REPORT_PAGE_H
#define COALMINE_REPORT_PAGE_H

#include "tools/report/picture.h"

/* Who draws: the SVG of a picture that was made with PICTURE_SVG and output page_output. Without
 * `draw`, the page says where a picture is missing. */
struct page_artist {
    int (*draw)(void *self, const struct picture *p, struct strbuf *ret_svg); /* 0, or what page_*
                                                                                 returns */
    void *self;
    const char *output;
};

/* Where a page's figures come from. `change` and `command` are NULL except for a recorded release.
 */
struct page_origin {
    const char *file;    /* the database, as the user has named it */
    const char *change;  /* "app:1 → app:2" */
    const char *command; /* that prints the page's figures */
    bool is_chosen;      /* the user asked for this run, so no comparison comes first */
};

/*
 * Append the page to `out`. 0; -ENOENT or -EIO with the reason in `reterr`; -ENOMEM; or what the
 * artist returned, which is above 0.
 */
int page_run(struct strbuf *out, struct sqlite3 *db, int64_t run, int64_t canary,
             const struct page_origin *origin, const struct page_artist *artist, char *reterr,
             size_t reterr_size);
int page_sweep(struct strbuf *out, struct sqlite3 *db, const struct sweep_data *sweep,
               const struct sweep_choice *choice, const struct page_origin *origin,
               const struct page_artist *artist, char *reterr, size_t reterr_size);

/* ---- for the pages themselves ---- */

/* Text between tags and in double-quoted attributes; what is no UTF-8 becomes U+FFFD. */
void html_add(struct strbuf *out, const char *text);
/* The same where other text stands beside it, whose direction it must not turn. */
void html_add_own(struct strbuf *out, const char *text);
/* The same in a sentence that html_add will write, or that stands where no tags can. */
void words_add_own(struct strbuf *out, const char *text);

#endif
