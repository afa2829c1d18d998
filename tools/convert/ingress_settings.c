/*
 * Reports what Ingresses do to requests besides routing them. A conversion carries over hosts,
 * paths and the class, so every other field and every other annotation of a controller is lost.
 */
#include <string.h>

#include "adapters/base/words.h"
#include "tools/convert/ways.h"

#define NGINX_PREFIX "nginx.ingress.kubernetes.io/"
#define CLASS_ANNOTATION "kubernetes.io/ingress.class"

/* Annotations of ingress-nginx, each with advice on what replaces it. */
static const struct {
    const char *name, *hint;
} replacements[] = {
    {"rewrite-target", "write spec.service.rewrite; with the Gateway API, only "
                       "type: ReplacePrefixMatch keeps the rest of the path"},
    {"proxy-read-timeout", "write spec.service.timeout"},
    {"proxy-send-timeout", "write spec.service.timeout"},
    {"enable-cors", "write spec.service.corsPolicy"},
    {"cors-allow-origin", "write spec.service.corsPolicy"},
    {"backend-protocol", "write spec.service.appProtocol"},
    {"affinity", "write spec.analysis.sessionAffinity, or use the Gateway's own policy"},
    {"ssl-redirect", "redirect in a route of the Gateway's HTTP listener"},
    {"force-ssl-redirect", "redirect in a route of the Gateway's HTTP listener"},
};

static const char *replacement_of(const char *name)
{
    for (size_t i = 0; i < sizeof replacements / sizeof *replacements; i++) {
        if (strcmp(name, replacements[i].name) == 0)
            return replacements[i].hint;
    }
    return NULL;
}

/*
 * Is the annotation `key` a setting of an ingress controller? Its prefix usually says so. The
 * prefix of ingress-nginx can be changed, so the names of its settings count under any prefix.
 */
static bool is_controller_annotation(struct arena *arena, const char *key, const char *name)
{
    static const char *const prefixes[] = {
        "ingress", "nginx",   "zalando.org", "skipper",    "haproxy",    "traefik",  "konghq.com",
        "contour", "apisix",  "ambassador",  "higress.io", "gke.io",     "pomerium", "citrix.com",
        "f5.com",  "ngrok",   "tyk.io",      "caddy",      "appscode.com", "ako.vmware.com",
        "router.openshift.io", NULL};
    static const char *const names[] = {
        "auth-",     "cors-",        "proxy-",    "limit-",      "ssl-",          "canary",
        "upstream-", "session-cookie", "mirror-", "modsecurity", "enable-",       "use-regex",
        "app-root",  "server-alias", "satisfy",   "ingress.",    "load-balance",  "x-forwarded-",
        "custom-headers", "custom-http-errors", "default-backend", "service-upstream", NULL};
    static const char *const parts[] = {"-source-range", "-snippet", "-redirect", NULL};
    const char *prefix = arena_strndup(arena, key, (size_t)(name - key));

    for (const char *const *start = names; *start != NULL; start++) {
        if (starts_with(name, *start))
            return true;
    }
    return contains_one_of(name, parts) || replacement_of(name) != NULL ||
           (prefix != NULL && contains_one_of(prefix, prefixes));
}

static void report_annotation(const struct rewriting *r, const struct object *ingress,
                              const struct member *m)
{
    const char *slash = strchr(m->key, '/'), *name = slash ? slash + 1 : m->key;
    const char *hint = r->new->hosts ? replacement_of(name) : NULL;

    if (strcmp(m->key, CLASS_ANNOTATION) != 0 && is_controller_annotation(r->arena, m->key, name))
        convert_say(r->c, LOST, ingress->file, m->line, m->col, m->key,
                    starts_with(m->key, NGINX_PREFIX)
                        ? "only ingress-nginx reads it"
                        : "this setting of an ingress controller is not carried over",
                    or_default(hint, "see whether the new Gateway has a policy for it"));
}

static void report_field(const struct rewriting *r, const struct object *ingress,
                         const struct member *m)
{
    const bool is_tls = strcmp(m->key, "tls") == 0;

    if (part_is_listed(m->key, m->key_len, "ingressClassName rules defaultBackend backend") ||
        m->value->kind == NODE_NULL || (m->value->kind == NODE_LIST && !node_length(m->value)))
        return;
    convert_say(r->c, LOST, ingress->file, m->line, m->col,
                or_no_memory(arena_printf(r->arena, ".spec.%s", m->key)),
                is_tls ? "certificates belong to the listener of a Gateway"
                       : "convert does not know this field",
                is_tls ? "name the Secret there" : NULL);
}

void ingress_report_settings(const struct rewriting *r, const struct object *ingress)
{
    const struct node *annotations = node_at(ingress->root, "metadata", "annotations", NULL);

    for (size_t i = 0; i < node_member_count(annotations); i++)
        report_annotation(r, ingress, &annotations->u.map.members[i]);
    /* Another ingress controller reads the same fields. */
    for (size_t i = 0; !r->new->needs_ingress_ref && i < node_member_count(ingress->spec); i++)
        report_field(r, ingress, &ingress->spec->u.map.members[i]);
}
