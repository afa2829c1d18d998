/*
 * adapters/base/out_of_memory.h — lets a command end at its first failed allocation, so that it
 * never gives a partial answer. Servers set no handler, and their code sees NULL as usual.
 */
#ifndef COALMINE_BASE_OUT_OF_MEMORY_H
#define COALMINE_BASE_OUT_OF_MEMORY_H

/* Set the function that ends the process. Call this before there are threads. */
void out_of_memory_set_handler(void (*end_process)(void));

/* Name the temporary file to remove before the handler runs, or NULL. `path` is not copied. */
void out_of_memory_set_temporary(const char *path);

/* Report a failed allocation. Returns only if there is no handler. */
void out_of_memory_report(void);

#endif
