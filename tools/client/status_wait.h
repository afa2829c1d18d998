/* tools/client/status_wait.h — `coalmine status NAME --wait`: a pipeline waits for the verdict. */
#ifndef COALMINE_CLIENT_STATUS_WAIT_H
#define COALMINE_CLIENT_STATUS_WAIT_H

#include "tools/args/args.h"

/* Returns the exit code. Progress goes to stderr, and the verdict to stdout. */
int status_wait(const struct args *args);

#endif
