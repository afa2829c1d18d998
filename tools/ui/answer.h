/* tools/ui/answer.h — what the answers of the interface have in common. */
#ifndef COALMINE_UI_ANSWER_H
#define COALMINE_UI_ANSWER_H

#include "adapters/base/strbuf.h"

/* Replace the contents of `out` with `{"error":"…"}`. Returns `status`. */
int answer_problem(struct strbuf *out, int status, const char *what);

#endif
