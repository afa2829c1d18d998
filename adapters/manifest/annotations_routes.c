/* The annotation about the rules of a route: coalmine.dev/route-filters. */
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"

/* A rule takes 16 filters, and spec.service may need some of them. */
enum { FILTERS_MAX = 10, NAME_LEN_MAX = 253 };

static bool is_made_of(const char *text, const char *letters)
{
    return text[strspn(text, letters)] == '\0' && strlen(text) <= NAME_LEN_MAX;
}

/* The group of Kubernetes' own kinds is empty. */
static bool read_filter(const struct annotation *a, const char *entry, struct route_filter *ret)
{
    char *group = arena_strdup(a->reader->arena, entry);
    char *kind = group ? strchr(group, '/') : NULL;
    char *name = kind ? strchr(kind + 1, '/') : NULL;

    if (name != NULL) {
        *kind++ = '\0';
        *name++ = '\0';
    }
    if (name == NULL || !is_made_of(group, LOWER DIGITS ".-") || strspn(kind, UPPER) == 0 ||
        !is_made_of(kind, UPPER LOWER DIGITS) || *name == '\0' ||
        !is_made_of(name, LOWER DIGITS ".-"))
        return annotation_wrong(a, "write it like traefik.io/Middleware/login, or write none",
                                "'%.200s' is not GROUP/KIND/NAME", entry);
    *ret = (struct route_filter){group, kind, name};
    return true;
}

static bool can_have_filters(const struct annotation *a, const struct spec *s)
{
    if (deviations_decide_alike(s->deviations, PROFILE_FLAGGER_1_44))
        return annotation_wrong(a, "use the default profile, or a policy of the gateway",
                                "the profile flagger-1.44 would write the route without these "
                                "filters");
    return starts_with(s->provider, "gatewayapi") ||
           annotation_wrong(a, "set spec.provider to gatewayapi:v1, or remove the annotation",
                            "only routes of the Gateway API have filters, and the provider is "
                            "%.60s",
                            s->provider);
}

void annotation_read_route_filters(const struct annotation *a, struct spec *s)
{
    static const char separators[] = "," ANNOTATION_BLANKS;
    const char *rest = a->text;
    const char *entry = annotation_next(a, &rest, separators);
    struct route_filter *filters;
    uint32_t count = 0;

    if (entry == NULL || !can_have_filters(a, s))
        return;
    if (strcmp(entry, "none") == 0 && rest[strspn(rest, separators)] == '\0')
        entry = NULL;
    filters = arena_alloc(a->reader->arena, FILTERS_MAX * sizeof *filters);
    for (; filters != NULL && entry != NULL; entry = annotation_next(a, &rest, separators)) {
        if (count == FILTERS_MAX) {
            annotation_wrong(a, NULL, "it names more than %d filters", FILTERS_MAX);
            return;
        }
        if (!read_filter(a, entry, &filters[count++]))
            return;
    }
    s->route_filters = filters;
    s->route_filter_count = count;
}
