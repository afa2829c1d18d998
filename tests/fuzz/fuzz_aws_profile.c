/* Any bytes as a shared file of Amazon's programs. The first byte picks the profile and the file.
 */
#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "adapters/metrics/providers/aws_profile.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const names[] = {"default", "ci", ""};
    struct arena *a = arena_new(0);
    struct aws_profile p = {0};
    const char *text;
    bool found;

    if (size > 0) {
        text = arena_strndup(a, (const char *)data + 1, size - 1);
        assert(text);
        found = aws_profile_read(a, text, names[data[0] % 3], data[0] & 128, &p);
        assert(found || (!p.id && !p.secret && !p.role && !p.unsupported));
        assert(!p.id || (*p.id && !strpbrk(p.id, "\n")));
    }
    arena_free(a);
    return 0;
}
