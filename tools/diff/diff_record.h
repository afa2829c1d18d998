/* tools/diff/diff_record.h — releases out of flight records: which would have ended differently?
 */
#ifndef COALMINE_COMPARE_DIFF_RECORD_H
#define COALMINE_COMPARE_DIFF_RECORD_H

#include "tools/args/args.h"
#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"

/* How the recorded releases of one Canary would have ended under a new policy. */
struct recorded_change {
    bool asked; /* a record was given */
    uint64_t releases, flipped, unknown, not_comparable;
    struct strbuf markdown, text, json; /* a line for each that ends otherwise */
};

/*
 * Replay the releases of Canary `ns`/`name` in the files of --record with the spec and annotations
 * of `policy`, and add the outcomes to `c`. A record without that Canary adds nothing. Returns 0,
 * or an exit code after printing the error.
 */
int recorded_add(struct recorded_change *c, const struct args *args, const char *ns,
                 const char *name, const cJSON *policy);
void recorded_forget(struct recorded_change *c);

void recorded_write_summary(struct strbuf *out, const struct recorded_change *c, bool markdown);
void recorded_write_markdown(struct strbuf *out, const struct recorded_change *c);
void recorded_write_text(struct strbuf *out, const struct recorded_change *c);
void recorded_write_json(struct strbuf *out,
                         const struct recorded_change *c); /* `,"recorded":{…}` */

#endif
