/* tests/support/lives.h — the files of tests/swarm. */
#ifndef COALMINE_TESTS_SUPPORT_LIVES_H
#define COALMINE_TESTS_SUPPORT_LIVES_H

#include <glob.h>

struct arena;
struct story;

/* List the YAML files of tests/swarm and of all folders below it. The caller calls globfree. */
void lives_list(glob_t *ret);
/* Read a life, or the plan of one, into `arena`. `path` is borrowed. */
void life_read(struct arena *arena, const char *path, struct story *ret);

#endif
