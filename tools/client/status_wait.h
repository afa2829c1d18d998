/* tools/client/status_wait.h — `coalmine status NAME --wait`: a pipeline waits for the verdict. */
#ifndef COALMINE_CLIENT_STATUS_WAIT_H
#define COALMINE_CLIENT_STATUS_WAIT_H

#include "tools/args/args.h"

/*
 * Wait for the verdict on a version. Progress goes to stderr, and the verdict to stdout. Returns
 * the exit code.
 */
int status_wait(const struct args *args);

#endif
