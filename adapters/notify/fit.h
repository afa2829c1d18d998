/* adapters/notify/fit.h — a message of a length that every chat takes. */
#ifndef COALMINE_NOTIFY_FIT_H
#define COALMINE_NOTIFY_FIT_H

#include "adapters/notify/notify.h"

/*
 * Copy a message into `ret_fit`, cut the texts that are too long, and keep at most 20 fields.
 * Allocates from the arena. Discord takes 4,096 characters of text, 1,024 of a field and 6,000 in
 * all. Teams takes 28 KB of JSON, where a character may need six bytes. Returns 0 or -ENOMEM.
 */
int notify_fit(const struct notify_message *m, struct arena *arena, struct notify_message *ret_fit);

#endif
