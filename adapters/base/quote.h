/*
 * adapters/base/quote.h — texts of users that stay text in what they are written into. One function
 * for each format; JSON's is strbuf_add_json, YAML's yaml_write_text.
 */
#ifndef COALMINE_BASE_QUOTE_H
#define COALMINE_BASE_QUOTE_H

#include "adapters/base/strbuf.h"

/*
 * A piece of a line for a terminal or a log. Line ends and tabs become blanks; control characters,
 * bytes that are no UTF-8, and the marks that turn the direction of text become `?`. What the
 * runners of GitHub, Azure and TeamCity take for a command (`::error`, `##[…]`) gets a blank.
 */
void quote_line(struct strbuf *b, const char *s);
/* The same as lines of at most `width` bytes, broken at blanks. Each begins with `prefix`. */
void quote_wrapped(struct strbuf *b, const char *prefix, const char *s, size_t width);
/* Does one of Azure or TeamCity stand at `s`, of which at most `max` bytes count? They are obeyed
 * anywhere in a line. */
bool quote_is_command(const char *s, size_t max);
/* The line of a file that a message shows: as quote_line does, but with its tabs. */
void quote_source(struct strbuf *b, const char *s, size_t len);
/* One word of a command that the user may paste into a shell. */
void quote_shell(struct strbuf *b, const char *s);
/* A piece of a line of TAP: the same, and `#` begins no directive. */
void quote_tap(struct strbuf *b, const char *s);
/* A piece of a workflow command of GitHub: of its message, or of a property such as a file's name.
 */
void quote_annotation(struct strbuf *b, const char *s, bool property);
/* A piece of a line, or of a table's cell, in GitHub's Markdown; nobody is mentioned by it. */
void quote_markdown(struct strbuf *b, const char *s);
/* The same between backticks: a name as it is written in a file. */
void quote_markdown_code(struct strbuf *b, const char *s);
/* The same outside of tables, where `|` stands as it is: to be copied. */
void quote_markdown_query(struct strbuf *b, const char *s);
/* Text or an attribute in HTML, SVG and XML 1.0; what these cannot hold becomes U+FFFD. */
void quote_markup(struct strbuf *b, const char *s);
/* A string of a gnuplot script, with its quotes. */
void quote_gnuplot(struct strbuf *b, const char *s);
/* A string of a file of data for gnuplot, with its quotes; at most `len` bytes, whole characters.
 */
void quote_gnuplot_data(struct strbuf *b, const char *s, size_t len);

#endif
