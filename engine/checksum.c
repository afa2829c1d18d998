/* Flagger's checksum: FNV-1a over the text that Go's spew prints of a status. */
#include "engine/checksum.h"

#include "engine/hash.h"

void checksum_encode(uint32_t hash, char out[CHECKSUM_SIZE])
{
    static const char safe[] = "456789bcdf";
    char reversed[CHECKSUM_SIZE];
    size_t n = 0;

    do {
        reversed[n++] = safe[hash % 10];
        hash /= 10;
    } while (hash);
    for (size_t i = 0; i < n; i++)
        out[i] = reversed[n - 1 - i];
    out[n] = '\0';
}

void checksum_of_status(const struct checksum_config *configs, size_t count,
                        const char *last_applied_spec, char out[CHECKSUM_SIZE])
{
    uint32_t h = fnv1a_32_text(
        FNV1A_32_INIT, "(struct { TrackedConfigs *map[string]string; LastAppliedSpec string })"
                       "{TrackedConfigs:(*map[string]string)");

    if (!configs) {
        h = fnv1a_32_text(h, "<nil>");
    } else {
        h = fnv1a_32_text(h, "map[");
        for (size_t i = 0; i < count; i++) {
            h = fnv1a_32_text(h, i ? " " : "");
            h = fnv1a_32_text(h, configs[i].key);
            h = fnv1a_32_text(h, ":");
            h = fnv1a_32_text(h, configs[i].hash);
        }
        h = fnv1a_32_text(h, "]");
    }
    h = fnv1a_32_text(h, " LastAppliedSpec:(string)");
    h = fnv1a_32_text(h, last_applied_spec ? last_applied_spec : "");
    h = fnv1a_32_text(h, "}");
    checksum_encode(h, out);
}
