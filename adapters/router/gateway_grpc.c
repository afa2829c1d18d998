#include "adapters/router/gateway_grpc.h"

#include <errno.h>
#include <string.h>

#include "adapters/manifest/spelling.h"
#include "adapters/router/gateway_rules.h"

const struct resource *gateway_route_kind(const char *provider, const cJSON *canary)
{
    const cJSON *annotations = json_at(canary, "metadata", "annotations", NULL);

    if (strncmp(provider, "gatewayapi:v1beta1", strlen("gatewayapi:v1beta1")) == 0)
        return &RESOURCE_GATEWAY_V1BETA1_HTTPROUTE;
    return spelling_says(json_text(annotations, ROUTE_KIND_ANNOTATION), "GRPCRoute")
               ? &RESOURCE_GATEWAY_V1_GRPCROUTE
               : &RESOURCE_GATEWAY_V1_HTTPROUTE;
}

bool gateway_is_grpc(const struct call *c)
{
    return gateway_route_kind(c->provider, c->request->object) == &RESOURCE_GATEWAY_V1_GRPCROUTE;
}

static int refuse(struct call *c, const char *what)
{
    return plan_fail(c->plan, -EINVAL, "GRPCRoute %s.%s: %s", c->names.apex, c->ns, what);
}

/* Is `text` a Protocol Buffers identifier? With `dots`, a name such as shop.v1.Cart counts too. */
static bool is_name(const char *text, size_t len, bool dots)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_";
    bool begins = true;

    for (size_t i = 0; i < len; i++) {
        bool dot = dots && text[i] == '.', digit = text[i] >= '0' && text[i] <= '9';

        if (strchr(letters, text[i]) == NULL && (begins || (!dot && !digit)))
            return false;
        begins = dot;
    }
    return !begins;
}

/*
 * Convert a path match for /SERVICE/METHOD, or for the prefix /SERVICE, to a gRPC method match.
 * Returns NULL for any other path.
 */
static cJSON *method_of(const cJSON *path)
{
    const char *type = json_text(path, "type"), *service = json_text(path, "value") + 1;
    size_t len = strcspn(service, "/");
    const char *method = service[len] == '/' ? service + len + 1 : "";

    if (strcmp(type, "RegularExpression") == 0 || !is_name(service, len, true) ||
        (*method != '\0' ? !is_name(method, strlen(method), false) : strcmp(type, "Exact") == 0))
        return NULL;
    return build_object("type", build_str("Exact"), "service",
                        build_strf("%.*s", (int)len, service), "method", build_given(method), NULL);
}

static int convert_match(struct call *c, cJSON *match)
{
    const cJSON *path = json_get(match, "path");
    bool everything = path == NULL || strcmp(json_text(path, "value"), "/") == 0;
    cJSON *method = everything ? NULL : method_of(path);

    if (!everything && method == NULL)
        return refuse(c, "a match has a path that is not /SERVICE or /SERVICE/METHOD");
    if (json_get(match, "queryParams") != NULL) {
        json_free(method);
        return refuse(c, "calls of gRPC have no query parameters to match");
    }
    json_remove(match, "path");
    json_remove(match, "method"); /* of HTTP, which is always POST */
    build_set(match, "method", method);
    return 0;
}

static int convert_rule(struct call *c, cJSON *rule)
{
    cJSON *matches = json_get(rule, "matches");
    bool everything = false;
    const cJSON *filters = json_get(rule, "filters");

    for (const cJSON *f = filters ? filters->child : NULL; f != NULL; f = f->next) {
        if (strcmp(json_text(f, "type"), "URLRewrite") == 0 ||
            strcmp(json_text(f, "type"), "CORS") == 0)
            return refuse(c, "it takes neither rewrite nor corsPolicy");
    }
    if (json_get(rule, "timeouts") != NULL)
        return refuse(c, "it takes no timeout and no backendTimeout");
    for (cJSON *m = matches ? matches->child : NULL; m != NULL; m = m->next) {
        int code = convert_match(c, m);

        if (code != 0)
            return code;
        everything |= m->child == NULL;
    }
    if (everything || json_is_empty(matches)) /* a rule without matches takes every call */
        json_remove(rule, "matches");
    return 0;
}

int gateway_grpc_rules(struct call *c, cJSON *rules)
{
    int code = 0;

    for (cJSON *rule = rules->child; rule != NULL && code == 0; rule = rule->next)
        code = convert_rule(c, rule);
    return code;
}
