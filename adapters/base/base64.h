/* adapters/base/base64.h — bytes as Base64, with padding and without line breaks. */
#ifndef COALMINE_BASE_BASE64_H
#define COALMINE_BASE_BASE64_H

#include <stddef.h>

#include "adapters/base/strbuf.h"

void base64_add(struct strbuf *out, const char *bytes, size_t len);

#endif
