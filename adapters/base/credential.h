/*
 * adapters/base/credential.h — reads a password, token or address as its author meant it.
 *
 * `echo KEY | base64` and `kubectl create secret --from-file` end a value with a line break, which
 * no header or URL may hold. Trailing spaces stay, because a password may end in one.
 */
#ifndef COALMINE_BASE_CREDENTIAL_H
#define COALMINE_BASE_CREDENTIAL_H

#include <stddef.h>

#include "adapters/base/arena.h"

/* Return the length of `text` without its trailing CR and LF. */
[[nodiscard]] size_t credential_length(const char *text);
/*
 * Return `text` without its trailing CR and LF, as a copy in the arena if it has any. `text` may be
 * NULL. It is returned unchanged if the arena is full.
 */
[[nodiscard]] const char *credential_text(struct arena *arena, const char *text);
/*
 * Like credential_text(), but for an address. The kubelet may have put a Secret into its middle, as
 * in `http://me:$(PASSWORD)@host`, so each part of the address loses its line break.
 */
[[nodiscard]] const char *credential_address(struct arena *arena, const char *address);
/* Apply credential_text() to each variable of an environment, because Secrets often fill them. */
[[nodiscard]] char *const *credential_environment(struct arena *arena, char *const *environment);

#endif
