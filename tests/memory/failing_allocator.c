/*
 * A library to preload. It fails allocation number FAIL_AT of those that the binary or cJSON makes,
 * and writes their number to the file `allocations` at the exit. With FAIL_IN, it counts those of
 * the library with that name instead. It needs glibc.
 */
/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): these are glibc's names */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void *__libc_malloc(size_t size);
void *__libc_calloc(size_t nmemb, size_t size);
void *__libc_realloc(void *ptr, size_t size);
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static _Atomic long count;

static bool is_counted(const void *caller)
{
    const char *library = getenv("FAIL_IN");
    Dl_info place;

    if (!dladdr(caller, &place))
        return false;
    if (library)
        return strstr(place.dli_fname, library) != NULL;
    return !strstr(place.dli_fname, ".so") || strstr(place.dli_fname, "libcjson");
}

static bool must_fail(const void *caller)
{
    const char *fail_at = getenv("FAIL_AT");

    if (!fail_at || !is_counted(caller) || ++count != strtol(fail_at, NULL, 10))
        return false;
    errno = ENOMEM;
    return true;
}

void *malloc(size_t size)
{
    return must_fail(__builtin_return_address(0)) ? NULL : __libc_malloc(size);
}

void *calloc(size_t nmemb, size_t size)
{
    return must_fail(__builtin_return_address(0)) ? NULL : __libc_calloc(nmemb, size);
}

void *realloc(void *ptr, size_t size)
{
    return must_fail(__builtin_return_address(0)) ? NULL : __libc_realloc(ptr, size);
}

/* Spare the child processes, whose allocations would fail at the same number. */
__attribute__((constructor)) static void spare_children(void)
{
    (void)unsetenv("LD_PRELOAD");
}

__attribute__((destructor)) static void write_count(void)
{
    FILE *file = fopen("allocations", "w");

    if (file) {
        (void)fprintf(file, "%ld\n", (long)count);
        (void)fclose(file);
    }
}
