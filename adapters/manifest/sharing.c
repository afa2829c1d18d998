#include "adapters/manifest/sharing.h"

#include <string.h>

#include "adapters/base/words.h"

bool namespace_is_shared(const char *ns, const char *more)
{
    /* Flagger's tutorials keep their templates and AlertProviders in these. */
    static const char *const usual[] = {
        "coalmine-system", "flagger", "flagger-system", "ingress-nginx",
        "istio-system",    "linkerd", "linkerd-viz",    NULL};

    for (const char *at = more ? more : ""; *at != '\0'; at += strspn(at, ", ")) {
        const size_t len = strcspn(at, ", ");

        if (part_is(at, len, ns))
            return true;
        at += len;
    }
    return is_one_of(ns, usual);
}

bool template_has_credentials(bool has_secret, bool has_headers, const char *address)
{
    return has_secret || has_headers || strpbrk(address, "@?") != NULL;
}
