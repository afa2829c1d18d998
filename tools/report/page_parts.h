/*
 * tools/report/page_parts.h — what the pages share: slots of a template, figures, tables.
 * Internal to adapters/store.
 */
#ifndef COALMINE_REPORT_PAGE_PARTS_H
#define COALMINE_REPORT_PAGE_PARTS_H

#include "tools/report/drawing.h"
#include "tools/report/page.h"

#define PAGE_SLOTS_MAX 24

struct page {
    struct drawing d; /* for its queries; the keys are run and Canary, or sweep */
    const struct page_artist *artist;
    struct page_slot {
        const char *name;
        struct strbuf text; /* HTML */
    } slots[PAGE_SLOTS_MAX];
    size_t slot_count;
    int64_t start_ms; /* the date at 0s of a run; 0 = it has none */
    void (*add_settings)(struct page *p, struct strbuf *out, int64_t cell); /* for PAGE_SETTINGS */
    int rc;                                                                 /* of a picture */
};

void page_begin(struct page *p, sqlite3 *db, const struct page_artist *artist, char *reterr,
                size_t reterr_size);
/* A new part of the page, to be filled with HTML. */
struct strbuf *page_slot(struct page *p, const char *name);
/* The template with its slots, inside of reports/page.html. */
int page_end(struct page *p, struct strbuf *out, const char *template);

/* A picture in two widths, with a text for who cannot see it. Nothing where there is none to
 * draw. */
typedef int page_drawing(sqlite3 *db, const void *of, const struct picture_style *style,
                         struct picture *ret_picture, char *reterr, size_t reterr_size);
void page_figure(struct page *p, struct strbuf *out, page_drawing *drawing, const void *of,
                 const char *alt, const char *caption);

/* Fill the footer with the command that prints the page's figures, which `view` has. */
void page_add_command(struct page *p, const struct page_origin *origin, const char *view);

/* Append the time of day at `seconds` of the run, as in " (14:37:00)", if the run has a date. */
void page_add_time_of_day(const struct page *p, struct strbuf *b, double seconds);

/* Below, texts are plain: they are escaped here. */
void page_fact(struct strbuf *out, const char *name, const char *value);

enum page_kind {
    PAGE_TEXT,
    PAGE_WORD,     /* a text that is not broken over lines */
    PAGE_DURATION, /* seconds as 1m30s */
    PAGE_MOMENT,   /* the same since the start, with the time of day if that is known */
    PAGE_PERCENT,  /* a share */
    PAGE_NUMBER,
    PAGE_SETTINGS, /* a cell of a sweep */
};
struct page_column {
    const char *name;
    enum page_kind kind;
};
/* The rows of a statement, which is finalized; nothing where there is none. */
void page_table(struct page *p, struct strbuf *out, sqlite3_stmt *st,
                const struct page_column *columns, int count, const char *caption, int limit);

#endif
