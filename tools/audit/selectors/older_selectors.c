#include "tools/audit/selectors/older_selectors.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/gateways.h"
#include "adapters/metrics/queries/linkerd_probes.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/queries/requests.h"

enum { UNCUT_NAME_MAX = 38 }; /* a pod's prefix had room for "-primary" and the whole hash */

/* Return the older pattern for the pods of the workload `name`, in copy mode. */
static const char *older_pods(struct arena *arena, const struct spec *spec,
                              const struct metric_spec *m, const char *name)
{
    if (!m->series && (metric_is_success_rate(m) || metric_is_duration(m)))
        return arena_printf(arena, "%s-[0-9a-zA-Z]+%s", name,
                            spec->runs_per_node ? "" : "(-[0-9a-zA-Z]+)");
    if (strlen(name) >= POD_PREFIX_MAX)
        return arena_printf(arena, "%.*s[0-9a-z]{5}", POD_PREFIX_MAX, name);
    if (spec->runs_per_node)
        return arena_printf(arena, "%s-[0-9a-z]{5}", name);
    if (m->series && strlen(spec->target_name) <= UNCUT_NAME_MAX)
        return arena_printf(arena, "%s-[^aeiou-]{5,10}-[0-9a-z]{5}", name);
    if (strlen(name) <= UNCUT_NAME_MAX)
        return arena_printf(arena, "%s-[0-9a-z]+-[0-9a-z]+", name);
    return arena_printf(arena, "%s-[4-9bcdf]*-?[0-9a-z]{5}", name);
}

static const char *with_older_pods(struct arena *arena, const struct spec *spec,
                                   const struct metric_spec *m, const char *text)
{
    struct spec with_pods = *spec;

    if (spec->in_place)
        return text_replaced(arena, text, POD_NAME_END, "-[0-9a-z]+-[0-9a-z]+");
    with_pods.lacks_pods = false; /* built-in queries assume a Deployment behind a Service */
    for (int primary = 0; primary <= 1; primary++) {
        const char *name =
            arena_printf(arena, "%s%s", spec->target_name, primary ? "-primary" : "");
        const char *pattern = metric_pods_pattern(arena, &with_pods, primary);

        if (name && pattern)
            text = text_replaced(arena, text, pattern, older_pods(arena, spec, m, name));
    }
    return text;
}

/* Remove the matchers for ingress-nginx's backend, and widen the one for its canary. */
static const char *with_older_nginx(struct arena *arena, const struct spec *spec,
                                    const struct metric_spec *m, const char *text)
{
    static const char last[] = "(-primary)?|\"";
    const char *start = text ? strstr(text, ",service=~\"") : NULL;
    const char *end = start ? strstr(start, last) : NULL;

    if (end)
        return arena_printf(arena, "%.*s%s", (int)(start - text), text, end + strlen(last));
    if (!m->series)
        return text;
    return text_replaced(
        arena, text,
        arena_printf(arena, "canary=~\"%s-%s-canary-.+\"", spec->ns, spec->service_name),
        "canary!=\"\"");
}

/* List the gRPC codes that fail, and not those that succeed. */
static const char *with_older_grpc(struct arena *arena, const struct spec *spec, const char *text)
{
    const struct requests *named = builtin_named_series(spec);

    if (!named)
        return text;
    return text_replaced(arena, text, GRPC_GOOD(""),
                         arena_printf(arena, EXCEPT("", GRPC_FAILURE_NUMBERS "|%s%s"),
                                      GRPC_FAILURE_NAMES, named->counts_missing_status ? "|" : ""));
}

const char *older_selector(struct arena *arena, const struct spec *spec,
                           const struct metric_spec *m, const char *selector)
{
    static const char *const changes[][2] = {
        {"-([0-9a-z]+)@kubernetescrd", "-[0-9a-zA-Z-]+@kubernetescrd"},
        {"-(http-|grpc-)?[0-9]+(-grpc)?@kubernetesgateway", "-[0-9a-z-]+@kubernetesgateway"},
        {TRAEFIK_SERVED, "code!~\"5..|2|4|12|13|14|15\""},
    };

    if (!m || !selector)
        return selector;
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++)
        selector = text_replaced(arena, selector, changes[i][0], changes[i][1]);
    selector = with_older_grpc(arena, spec, selector);
    return with_older_nginx(arena, spec, m, with_older_pods(arena, spec, m, selector));
}

const char *selector_of_skipper_responses(struct arena *arena, const char *selector)
{
    if (!selector || !starts_with(selector, SKIPPER_ANSWERS) || !strstr(selector, SKIPPER_ANSWERED))
        return selector;
    selector = text_replaced(arena, selector, SKIPPER_ANSWERS, SKIPPER_REQUESTS);
    return text_replaced(arena, selector, SKIPPER_ANSWERED, "le=\"+Inf\"");
}

const char *selector_of_0_15(struct arena *arena, const struct spec *spec,
                             const struct metric_spec *m, const char *selector)
{
    if (!m || !selector)
        return selector;
    for (int primary = 0; primary <= 1; primary++)
        selector = text_replaced(arena, selector,
                                 arena_printf(arena, TRAEFIK_OR_SAFE("%s", "%s-%s"), spec->ns,
                                              spec->service_name, primary ? "primary" : "canary"),
                                 "");
    if (m->series || !(metric_is_success_rate(m) || metric_is_duration(m)))
        return selector;
    selector = text_replaced(arena, selector, "," LINKERD_NO_ADMIN, "");
    selector = text_replaced(arena, selector, "," KUMA_INBOUND, ""); /* as 0.16 wrote it too */
    selector = text_replaced(arena, selector, SKIPPER_ANY_INGRESS,
                             deviates(spec, SAFE_SHARING) ? "(_.+)?_canary" : "_canary");
    selector = text_replaced(arena, selector, SKIPPER_OR_PRIMARY, "_primary(_[0-9]+)?");
    return selector_of_skipper_responses(arena, selector);
}
