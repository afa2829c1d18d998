/*
 * tools/client/status_words.h — the words and lines that the screens of `coalmine status` share. A
 * `row` is the JSON form of a rollout, as in docs/reference/ui.md.
 */
#ifndef COALMINE_CLIENT_STATUS_WORDS_H
#define COALMINE_CLIENT_STATUS_WORDS_H

#include "tools/client/status_print.h"

#define STATUS_RED "\033[31m"
#define STATUS_GREEN "\033[32m"
#define STATUS_YELLOW "\033[33m"
#define STATUS_PLAIN "\033[0m"

/* Append a duration, rounded down to one unit. Use days from two days on, as kubectl does. */
void status_add_duration(struct strbuf *out, int64_t ms);
/* Append the limit of a wait that the clock ends. The first check after that time ends it. */
void status_add_end_of_wait(struct strbuf *out, int64_t left_ms);
/* Append `before` and a text like "gates a, b are open for every release", if any gate is open. */
void status_add_open_gates(struct strbuf *out, const cJSON *row, const char *before);
/* Append what happens next, such as "next check in 7s; next: 50%, in 29m". */
void status_add_next(struct strbuf *out, const cJSON *row, int64_t now_ms);
/* Append `before` and a check's value if it has one, and then its bounds. */
void status_add_value(struct strbuf *out, const char *before, const cJSON *check);
bool status_is_rollback(const cJSON *step);
/* Return how near the release is to a rollback, from 0 to 1. */
double status_trouble(const cJSON *row);
/* Return the colour for a rollout's line, or "". */
const char *status_color(const cJSON *row, const struct client_status_form *form);
/* Append `line` in `color`, which may be "". If it is wrapped, it continues at column `indent`. */
void status_add_line(struct strbuf *out, const struct strbuf *line, const char *color,
                     const struct client_status_form *form, size_t indent);

/* Lines under one label, such as "Pods". Only the first line shows the label. */
struct status_rows {
    struct strbuf *out;
    const struct client_status_form *form;
    const char *label;
};
/* Append `line` to the rows, unless it is empty, and release it. */
void status_add_row(struct status_rows *rows, struct strbuf *line);
/* status_pods.c: append the pods of both versions, from the member "pods" of a rollout. */
void status_add_pods(struct status_rows *rows, const cJSON *pods);

#endif
