/* tools/init/advice/merged_notes.h — the notes on several services, each said once. */
#ifndef COALMINE_INIT_MERGED_NOTES_H
#define COALMINE_INIT_MERGED_NOTES_H

#include "adapters/base/strbuf.h"
#include "tools/init/objects/objects.h"

struct merged_notes {
    struct arena *arena; /* owns the notes */
    struct merged_note *first;
};

/* Does this line belong to the note above it? Hints and indented lines do. */
bool note_goes_on(const char *line);
/* Add the notes of `text` for a service, and clear `text`. */
void merged_notes_take(struct merged_notes *notes, const char *service, struct strbuf *text);
/*
 * Append each note after the names of its services. A note that has all `total` services gets no
 * names; pass 0 to name them always.
 */
void merged_notes_write(const struct merged_notes *notes, size_t total, struct strbuf *out);
/* Append `text` unless `out` has it already, and release `text`. */
void merged_text_take(struct strbuf *out, struct strbuf *text);

#endif
