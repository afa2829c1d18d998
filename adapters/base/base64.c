#include "adapters/base/base64.h"

#include <openssl/evp.h>

/* A multiple of three, so that only the last piece gets padding. */
#define PIECE_BYTES 48

void base64_add(struct strbuf *out, const char *bytes, size_t len)
{
    for (size_t at = 0; at < len; at += PIECE_BYTES) {
        const size_t piece = len - at < PIECE_BYTES ? len - at : PIECE_BYTES;
        char text[PIECE_BYTES / 3 * 4 + 1];

        EVP_EncodeBlock((unsigned char *)text, (const unsigned char *)bytes + at, (int)piece);
        strbuf_adds(out, text);
    }
}
