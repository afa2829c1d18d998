/*
 * Reports every failed allocation of our code. The linker sends the calls here (CHECK_ALLOCATORS in
 * the Makefile), and leaves this file out where it has no --wrap, as on macOS.
 */
#include <stdbool.h>
#include <stddef.h>

#include "adapters/base/out_of_memory.h"

/* Return `block`, and report its absence. An empty block may be NULL without a failure. */
static void *checked(void *block, bool is_empty)
{
    if (!block && !is_empty)
        out_of_memory_report();
    return block;
}

/* The linker dictates the names, and the arguments are lists in parentheses. */
/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,bugprone-macro-parentheses) */
#define WRAP(name, parameters, arguments, is_empty)                                                \
    void *__real_##name parameters;                                                                \
    void *__wrap_##name parameters;                                                                \
    void *__wrap_##name parameters                                                                 \
    {                                                                                              \
        return checked(__real_##name arguments, is_empty);                                         \
    }

WRAP(malloc, (size_t size), (size), size == 0)
WRAP(calloc, (size_t count, size_t size), (count, size), count == 0 || size == 0)
WRAP(realloc, (void *block, size_t size), (block, size), size == 0)
WRAP(strdup, (const char *text), (text), false)
WRAP(strndup, (const char *text, size_t len), (text, len), false)
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,bugprone-macro-parentheses) */
