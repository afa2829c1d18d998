/* tools/client/status_wait.h — `coalmine status --wait`: a pipeline waits for the verdicts. */
#ifndef COALMINE_CLIENT_STATUS_WAIT_H
#define COALMINE_CLIENT_STATUS_WAIT_H

#include "tools/args/args.h"

/*
 * Wait for the verdict on the version of each selected Canary, or for the first rejection. Progress
 * goes to stderr, and the verdicts to stdout. Returns the exit code.
 */
int status_wait(const struct args *args);

#endif
