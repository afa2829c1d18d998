/*
 * tools/diff/diff_omissions.h — what `diff` could not read, such as a chart or a patch. The
 * comment lists it, because the reader of a pull request does not see stderr.
 */
#ifndef COALMINE_COMPARE_DIFF_OMISSIONS_H
#define COALMINE_COMPARE_DIFF_OMISSIONS_H

#include "tools/check/check.h"
#include "tools/diff/diff_inputs.h"

struct diff_omissions {
    const struct diff_inputs *inputs; /* the list is in its arena */
    enum diff_side side;              /* that is being read */
    struct omission *first;           /* NULL = everything was read */
    struct overlay_loss *dropped;     /* the objects that an overlay no longer includes */
};

/* Print the finding to stderr, and add it to the struct diff_omissions `ctx` unless it is there. */
void diff_omissions_note(void *ctx, const struct finding *f);
/* Append the list as Markdown. A file that was left out of both sides comes once. */
void diff_omissions_write(const struct diff_omissions *all, struct strbuf *out);
/* Fill all->dropped, after both sides are read. With --name, other Canaries do not count. */
void diff_omissions_find_dropped(struct diff_omissions *all);
/* Append a "?" line for each of all->dropped. */
void diff_omissions_write_dropped(const struct diff_omissions *all, struct strbuf *out,
                                  bool markdown);

#endif
