/* tools/client/status_wait.h — `coalmine status --wait`: a pipeline waits for the verdicts. */
#ifndef COALMINE_CLIENT_STATUS_WAIT_H
#define COALMINE_CLIENT_STATUS_WAIT_H

#include "tools/args/args.h"

/* The default of --timeout. It covers the waits of a quiet service for its requests. */
#define STATUS_WAIT_TIMEOUT "4h"

/*
 * Wait for the verdict on the version of each selected Canary, or for the first rejection. Progress
 * goes to stderr, and the verdicts to stdout. Returns the exit code.
 */
int status_wait(const struct args *args);

#endif
