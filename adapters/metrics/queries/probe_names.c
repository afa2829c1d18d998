#include "adapters/metrics/queries/probe_names.h"

#include <string.h>

#include "adapters/base/words.h"

/* Compare only letters and digits, because libraries write /ready-z as "ready_z" or "readyz". */
static bool has_same_letters(const char *a, const char *b)
{
    for (;; a++, b++) {
        a += strcspn(a, ALPHANUMERIC);
        b += strcspn(b, ALPHANUMERIC);
        if (*a != *b || *a == '\0')
            return *a == *b;
    }
}

bool names_path(const char *value, const char *path)
{
    const char *dot = strrchr(value, '.'); /* Django and Flask may write shop.views.healthz */

    return has_same_letters(value, path) ||
           (dot && !strchr(value, '/') && has_same_letters(dot, path));
}

bool is_usual_probe(const char *value)
{
    static const char *const names[] = {"health",
                                        "healthz",
                                        "healthcheck",
                                        "livez",
                                        "liveness",
                                        "ready",
                                        "readyz",
                                        "readiness",
                                        "metrics",
                                        "actuator",
                                        "prometheus-django-metrics"};
    static const char *const prefixes[] = {"/actuator/", "/q/health", "/q/metrics",   "/-/healthy",
                                           "/-/ready",   "/healthz/", "/grpc.health."};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (names_path(value, names[i]))
            return true;
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
        if (strncmp(value, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    return false;
}

bool is_probe_path(const char *path, const char *const *probes)
{
    /* Without the slash, "metrics" or "health" may be the name of a port or a service. */
    if (path[0] != '/' || path[1] == '\0')
        return false;
    return (probes && is_one_of(path, probes)) || is_usual_probe(path);
}
