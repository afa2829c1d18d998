/* tools/suite/test_coverage.h — what the scenarios of `coalmine test --coverage` would not miss.
 */
#ifndef COALMINE_SUITE_TEST_COVERAGE_H
#define COALMINE_SUITE_TEST_COVERAGE_H

#include "tools/scenario/expect/coverage.h"

struct coverage;
struct test_case;

struct coverage *coverage_new(const struct scenario_options *options); /* NULL when memory is out */
void coverage_free(struct coverage *c);
/* Add the scenario of this case, which must have passed. */
void coverage_add(struct coverage *c, const struct test_case *test);
/*
 * Remove each metric, limit, webhook and phase in turn, and see whether a scenario notices.
 * `threads` is 0 for one thread per core. Returns 0 or -ENOMEM.
 */
int coverage_play(struct coverage *c, size_t threads);

/* Append the coverage report, which is the same for any number of threads. */
void coverage_write_text(struct strbuf *out, const struct coverage *c);
/* Append the JSON member `,"coverage":{…}`. */
void coverage_write_json(struct strbuf *out, const struct coverage *c);

#endif
