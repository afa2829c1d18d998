/* tests/support/operator_stack.h — a fuzz target's input, read on a stack of the operator's size. */
#ifndef COALMINE_TEST_OPERATOR_STACK_H
#define COALMINE_TEST_OPERATOR_STACK_H

#include <stddef.h>
#include <stdint.h>

/* Returns what `reader` returns. If the stack is too small, the process ends with SIGSEGV. */
int on_operator_stack(int (*reader)(const uint8_t *data, size_t size), const uint8_t *data,
                      size_t size);

#endif
