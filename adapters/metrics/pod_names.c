#include "adapters/metrics/pod_names.h"

#include <string.h>

enum { HASH_MIN = 5, HASH_MAX = 10 }; /* as in POD_ANY_HASH */

/* Return how many characters of a pod's prefix may follow "NAME-", or -1 if that is cut. */
static int room_after(size_t name_len)
{
    return name_len < POD_PREFIX_MAX ? POD_PREFIX_MAX - (int)name_len - 1 : -1;
}

void pod_names_add_pattern(struct strbuf *out, const char *name, const struct metric_pods *pods)
{
    const int room = room_after(strlen(name));

    if (pods->naming == PODS_OF_HASH) /* in-place mode refuses a name that would cut the hash */
        strbuf_addf(out, "%s-%s-", name, pods->hash);
    else if (room < 0)
        strbuf_add(out, name, POD_PREFIX_MAX);
    else if (room == 0 || pods->naming == PODS_OF_DAEMONSET)
        strbuf_addf(out, "%s-", name);
    else if (room <= HASH_MIN)
        strbuf_addf(out, "%s-" POD_HASH_CHARACTER "{%d}", name, room);
    else if (room <= HASH_MAX) /* the last character is the dash, or one more of the hash */
        strbuf_addf(out, "%s-" POD_HASH_CHARACTER "{%d,%d}[4-9bcdf-]", name, HASH_MIN, room - 1);
    else
        strbuf_addf(out, "%s-" POD_ANY_HASH "-", name);
    strbuf_adds(out, POD_RANDOM_END);
}

const char *pod_names_template(const char *target)
{
    return room_after(strlen(target) + strlen("-primary")) > HASH_MAX ? "{{ target }}" POD_NAME_END
                                                                      : "{{ pods }}";
}
