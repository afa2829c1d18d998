/*
 * tools/ui/play.h — a Canary played while somebody types: what is wrong with it, what it will
 * do, one release under the traffic asked for, and how often its verdict would be wrong.
 *
 * A pure function of the request and of what was read at the start: it reads no file and calls
 * nobody, whatever the text names. The format is docs/reference/ui.md.
 */
#ifndef COALMINE_UI_PLAY_H
#define COALMINE_UI_PLAY_H

#include "adapters/base/strbuf.h"
#include "engine/engine.h"

struct ui_options;
/*
 * Answer POST /api/v1/play: check and simulate the Canary in the request's YAML. If that YAML came
 * from a file in `options`, it is checked together with the other files. `options` may be NULL.
 * Returns the HTTP status; `out` gets the JSON.
 */
int play_answer(struct strbuf *out, const struct ui_options *options, const char *body, size_t len);

struct scenario;
/*
 * Simulate the first run of a scenario, and append the result as one JSON object. Returns 0,
 * -ENOMEM, or -E2BIG if the result would take more than about `bytes_max`.
 */
int play_scenario(struct strbuf *out, const struct scenario *s, size_t bytes_max,
                  enum phase *ret_verdict);

#endif
