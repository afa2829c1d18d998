/* tools/audit/output/deploys.h — the past deploys and their verdicts, as text and as JSON. */
#ifndef COALMINE_AUDIT_OUTPUT_DEPLOYS_H
#define COALMINE_AUDIT_OUTPUT_DEPLOYS_H

#include "tools/audit/audit.h"

/* Append a sentence such as "You reverted 4 of 22 deploys; this policy stops 3 of them, and …". */
void deploys_add_headline(struct strbuf *out, const struct deploy_counts *c);
/* Add e->deploys to a Canary's result: RESULT_DEPLOYS or RESULT_NO_DEPLOYS, and its JSON. */
void deploys_describe(struct strbuf *texts, const struct audit *a, const struct audit_entry *e,
                      const struct whatif_setup *s);
/* Print each Canary's list, and then why the others have none. */
void deploys_write(FILE *out, const struct audit *a);

#endif
