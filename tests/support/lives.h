/* tests/support/lives.h — the files of tests/swarm. */
#ifndef COALMINE_TESTS_SUPPORT_LIVES_H
#define COALMINE_TESTS_SUPPORT_LIVES_H

#include <glob.h>

/* List the YAML files of tests/swarm and of all folders below it. The caller calls globfree. */
void lives_list(glob_t *ret);

#endif
