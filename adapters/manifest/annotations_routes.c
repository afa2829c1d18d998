/* The annotations about the rules of a route: coalmine.dev/route-filters and testers. */
#include <string.h>
#include <strings.h>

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

/* Parse a route filter written as GROUP/KIND/NAME. GROUP is empty for Kubernetes' core kinds. */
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

/* ---- testers ---- */

static bool can_have_testers(const struct annotation *a, const struct spec *s)
{
    const char *field = s->analysis.iterations > 0    ? "iterations"
                        : s->analysis.match_count > 0 ? "match"
                                                      : NULL;

    if (strcmp(s->provider, "nginx") == 0)
        return annotation_wrong(a, "write the header into spec.analysis.match, beside the steps",
                                "provider nginx has no rule for testers");
    if (s->provider_is_kubernetes)
        return annotation_wrong(a, "use provider gatewayapi:v1 or istio, or remove the annotation",
                                "a Service cannot tell testers from other users");
    if (strcmp(s->provider, "istio") != 0 && !starts_with(s->provider, "gatewayapi"))
        return annotation_wrong(a, "use provider gatewayapi:v1 or istio, or remove the annotation",
                                "provider %.60s has no rule for testers", s->provider);
    return !field || annotation_wrong(a, "keep one of the two",
                                      "testers follow the weights of steps, so they do not go "
                                      "with analysis.%s",
                                      field);
}

/*
 * Does spec.service.match have a condition on this header? The route rule for coalmine.dev/testers
 * would replace that condition, and so match requests that are not meant for this Canary.
 */
static bool service_asks_for(const struct annotation *a, const char *header)
{
    const struct node *match = node_at(a->canary, "spec", "service", "match", NULL);

    for (size_t i = 0; i < node_length(match); i++) {
        const struct node *headers = node_get(node_item(match, i), "headers");

        for (size_t k = 0; k < node_member_count(headers); k++) {
            if (strcasecmp(headers->u.map.members[k].key, header) == 0)
                return true;
        }
    }
    return false;
}

bool testers_can_send(const char *header, const char *value)
{
    return *header != '\0' && is_made_of(header, UPPER LOWER DIGITS "-") && *value != '\0' &&
           is_made_of(value, UPPER LOWER DIGITS "-._~:/+=@");
}

void annotation_read_testers(const struct annotation *a, struct spec *s)
{
    const char *rest = a->text;
    char *header = annotation_next(a, &rest, "=");
    const char *value;

    if (header == NULL && *rest == '\0' && strchr(a->text, '=') == NULL)
        return;
    rest += *rest == '=';
    value = annotation_next(a, &rest, "");
    if (header == NULL || value == NULL || !testers_can_send(header, value)) {
        annotation_wrong(a, "write one header and its exact value, such as x-tester=yes",
                         "'%.200s' is not HEADER=VALUE", a->text);
        return;
    }
    for (char *letter = header; *letter != '\0'; letter++) {
        if (strchr(UPPER, *letter) != NULL) /* Istio takes only names in lower case */
            *letter = LOWER[*letter - 'A'];
    }
    if (strcmp(header, "cookie") == 0 || strcmp(header, "host") == 0) {
        annotation_wrong(a, "use a header of its own, such as x-tester",
                         "the header %s cannot mark testers", header);
    } else if (service_asks_for(a, header)) {
        annotation_wrong(a, "use a header of its own, such as x-tester",
                         "spec.service.match already asks for the header %s", header);
    } else if (can_have_testers(a, s)) {
        s->tester_header = header;
        s->tester_value = value;
    }
}
