/* adapters/base/thread.h — threads with the same stack on every system. */
#ifndef COALMINE_BASE_THREAD_H
#define COALMINE_BASE_THREAD_H

#include <pthread.h>

/*
 * Start a thread like pthread_create, with glibc's stack size of 8 MiB. The default is only 512 KiB
 * on macOS, and 128 KiB with musl.
 */
int thread_start(pthread_t *ret_thread, void *(*run)(void *arg), void *arg);

#endif
