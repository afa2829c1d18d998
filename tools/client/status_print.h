/* tools/client/status_print.h — rollouts as `coalmine status` shows them: what the page has, in a
 * terminal. */
#ifndef COALMINE_CLIENT_STATUS_PRINT_H
#define COALMINE_CLIENT_STATUS_PRINT_H

#include "adapters/base/json.h"

/* The settings for printing a status to a terminal. */
struct client_status_form {
    size_t columns; /* longer lines are wrapped; 0 = they are not */
    bool color;
    int64_t now_ms;
};
/*
 * Append the table of all Canaries, with those in trouble first. `rows` is a list of rows as in
 * docs/reference/ui.md.
 */
void status_print_all(struct strbuf *out, const cJSON *rows, const struct client_status_form *form);
/* Append the status of one Canary: what serves, what fails or holds it, and what comes next. */
void status_print_one(struct strbuf *out, const cJSON *detail,
                      const struct client_status_form *form);
/*
 * Append a check's value and bounds, as in "request-duration is 900ms, must be at most 500ms". With
 * `is_past`, the text says "was".
 */
void status_add_check(struct strbuf *out, const cJSON *check, bool is_past);
/*
 * Append a sentence about a Canary that the output has already named. A leading NAME.NAMESPACE
 * becomes "it".
 */
void status_add_sentence(struct strbuf *out, const char *sentence, const char *ns,
                         const char *name);

#endif
