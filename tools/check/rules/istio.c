/*
 * What Istio's validating webhook refuses although its resource definitions take it: CM628. Such a
 * Canary never leaves Initializing. tests/mesh has the verdicts that these rules are held to.
 */
#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/check/internal.h"
#include "engine/num.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define ALNUM LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

struct istio {
    struct check *c;
    const struct canary_view *v;
};

/* A JSON value with a link to its parent, from which a finding builds the field's path. */
struct at {
    const cJSON *value;
    const struct at *parent;
    const char *key; /* NULL = an item of a list */
    size_t index;
};

static struct at member(const struct at *parent, const char *key)
{
    return (struct at){json_get(parent->value, key), parent, key, 0};
}

/* The first item of a list, or member of a map; its value is NULL if there is none. */
static struct at first(const struct at *parent)
{
    const cJSON *child = parent->value ? parent->value->child : NULL;

    return (struct at){child, parent, child ? child->string : NULL, 0};
}

static struct at next(struct at at)
{
    const cJSON *value = at.value->next;

    return (struct at){value, at.parent, value ? value->string : NULL, at.index + 1};
}

static const char *text_of(struct at at)
{
    return cJSON_IsString(at.value) ? at.value->valuestring : "";
}

static const char *path_of(struct check *c, const struct at *at)
{
    const char *above = at->parent ? path_of(c, at->parent) : ".spec";

    return at->key ? check_text(c, "%s.%.60s", above, at->key)
                   : check_text(c, "%s[%zu]", above, at->index);
}

static void refuse(const struct istio *s, struct at at, const char *hint, const char *what)
{
    const char *path = path_of(s->c, &at);
    bool known = s->v->provider_given || check_options(s->c)->provider_told; /* or only a guess */

    if (!check_has_variable(text_of(at)))
        check_find_as(s->c, known ? SEVERITY_ERROR : SEVERITY_WARNING, CM628,
                      canary_place(s->v->root, path), path, hint, "Istio refuses %s", what);
}

static void refuse_text(const struct istio *s, struct at at, const char *hint, const char *what)
{
    refuse(s, at, hint, check_text(s->c, "'%.80s' as %s", text_of(at), what));
}

static void duration(const struct istio *s, struct at at, int64_t unit_ns)
{
    const char *text = text_of(at), *unit;
    size_t unit_len;
    int64_t ns;
    /* these have a finding of their own if they are no duration at all */
    bool checked = strcmp(at.key, "timeout") == 0 || strcmp(at.key, "perTryTimeout") == 0;

    if (*text == '\0')
        return;
    if (duration_parse(text, strlen(text), &ns, &unit, &unit_len) != DURATION_OK) {
        if (!checked)
            refuse_text(s, at, "write a number and a unit, such as 60s", "a duration");
    } else if (ns < unit_ns || ns % unit_ns != 0) {
        refuse_text(s, at,
                    unit_ns == NS_PER_S ? "use whole seconds, at least 1s, or leave it out"
                                        : "use whole milliseconds, at least 1ms, or leave it out",
                    "a duration");
    }
}

/* ---- hosts and gateways ---- */

static bool is_label(const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (!is_digit(text[i]) && (lower(text[i]) < 'a' || lower(text[i]) > 'z') && text[i] != '-')
            return false;
    }
    return len > 0 && len <= 63 && text[0] != '-' && text[len - 1] != '-';
}

static bool is_domain(const char *name)
{
    for (size_t len; *name != '\0'; name += len + (name[len] == '.')) {
        len = strcspn(name, ".");
        if (!is_label(name, len))
            return false;
    }
    return true;
}

static bool is_host(const char *host)
{
    if (*host != '*')
        return *host != '\0' && is_domain(host);
    host += strspn(host + 1, "-") + 1;
    return is_domain(*host == '.' ? host + 1 : host);
}

static bool covers(const char *wide, const char *host)
{
    size_t len = strlen(host), tail = *wide ? strlen(wide) - 1 : 0;

    return *wide == '*' ? len >= tail && strcmp(host + len - tail, wide + 1) == 0
                        : strcmp(wide, host) == 0;
}

static void hosts(const struct istio *s, struct at list)
{
    enum { COMPARED_MAX = 256 };

    for (struct at h = first(&list); h.value != NULL; h = next(h)) {
        if (text_of(h)[strspn(text_of(h), ALNUM "-._*")] != '\0')
            return; /* a variable, or what no provider takes: CM621 */
    }
    for (struct at h = first(&list); h.value != NULL && h.index < COMPARED_MAX; h = next(h)) {
        const char *host = text_of(h);
        struct at other = first(&list);

        while (other.index < h.index && !covers(text_of(other), host) &&
               !covers(host, text_of(other)))
            other = next(other);
        if (!is_host(host))
            refuse_text(s, h, "use a DNS name; * may stand at its beginning", "a host");
        else if (other.index < h.index)
            refuse(s, h, "keep the wider one",
                   check_text(s->c, "the hosts '%.80s' and '%.80s' together, since they overlap",
                              text_of(other), host));
    }
}

static void gateways(const struct istio *s, struct at list)
{
    for (struct at g = first(&list); g.value != NULL; g = next(g)) {
        const char *name = text_of(g), *slash = strchr(name, '/');

        if (slash
                ? !is_label(name, (size_t)(slash - name)) || !is_label(slash + 1, strlen(slash + 1))
                : *name == '\0' || !is_domain(name))
            refuse_text(s, g, "write NAMESPACE/NAME", "a gateway");
    }
}

/* ---- requests ---- */

static bool is_header_name(const char *name)
{
    return *name != '\0' && name[strspn(name, ALNUM "!#$%&'*+-.^_`|~")] == '\0';
}

static void matcher(const struct istio *s, struct at m, bool may_be_empty)
{
    static const char *const forms[] = {"regex", "prefix"};

    for (size_t i = 0; i < (may_be_empty ? 1u : 2u); i++) {
        struct at form = member(&m, forms[i]);

        if (cJSON_IsString(form.value) && *text_of(form) == '\0')
            refuse(s, form, "give it a value", check_text(s->c, "an empty %s", forms[i]));
    }
}

static void named_matchers(const struct istio *s, struct at map, bool headers)
{
    for (struct at m = first(&map); m.value != NULL && m.key != NULL; m = next(m)) {
        if (headers && !is_header_name(m.key + (*m.key == ':')) && *m.key != '@')
            refuse(s, m, "write the name without blanks or a colon",
                   check_text(s->c, "'%.80s' as the name of a header", m.key));
        if (strlen(json_text(m.value, "regex")) > 1024)
            refuse(s, m, "shorten it", "a pattern of more than 1024 bytes");
        matcher(s, m, false);
    }
}

static void matches(const struct istio *s, struct at list)
{
    for (struct at m = first(&list); m.value != NULL; m = next(m)) {
        struct at ns = member(&m, "sourceNamespace"), labels = member(&m, "sourceLabels");

        named_matchers(s, member(&m, "headers"), true);
        named_matchers(s, member(&m, "withoutHeaders"), true);
        named_matchers(s, member(&m, "queryParams"), false);
        matcher(s, member(&m, "uri"), true);
        gateways(s, member(&m, "gateways"));
        if (json_int(m.value, "port", 0) > 65535)
            refuse(s, member(&m, "port"), "use 1 to 65535", "this port");
        if (*text_of(ns) != '\0' && !is_label(text_of(ns), strlen(text_of(ns))))
            refuse_text(s, ns, "name one namespace", "a namespace");
        for (struct at l = first(&labels); l.value != NULL; l = next(l)) {
            if (text_of(l)[strspn(text_of(l), ALNUM "-_.")] != '\0')
                refuse_text(s, l, "use letters, digits, '-', '_' and '.'", "the value of a label");
        }
    }
}

static bool is_retry_event(const char *word, size_t len)
{
    static const char events[] =
        " 5xx gateway-error reset reset-before-request connect-failure retriable-4xx "
        "refused-stream retriable-status-codes retriable-headers envoy-ratelimited "
        "http3-post-connect-failure cancelled deadline-exceeded internal resource-exhausted "
        "unavailable ";
    static const char statuses[] =
        " 100 101 102 103 200 201 202 203 204 205 206 207 208 226 300 301 302 303 304 305 307 308 "
        "400 401 402 403 404 405 406 407 408 409 410 411 412 413 414 415 416 417 418 421 422 423 "
        "424 425 426 428 429 431 451 500 501 502 503 504 505 506 507 508 510 511 ";

    return part_is_listed(word, len, events) || part_is_listed(word, len, statuses);
}

static void retries(const struct istio *s, struct at policy)
{
    struct at on = member(&policy, "retryOn"), timeout = member(&policy, "perTryTimeout");
    int64_t attempts = json_int(policy.value, "attempts", 0);

    if (attempts < 0 || (attempts == 0 && (*text_of(on) != '\0' || *text_of(timeout) != '\0')))
        refuse(s, policy,
               "set attempts to 1 or more; to switch retries off, write attempts: 0 alone",
               "a retry policy without attempts");
    duration(s, timeout, NS_PER_MS);
    for (const char *word = text_of(on); *text_of(on) != '\0'; word += strcspn(word, ",") + 1) {
        size_t len = strcspn(word += strspn(word, " "), ", ");

        if (!is_retry_event(word, len) ||
            strchr(",", word[len + strspn(word + len, " ")]) == NULL) {
            refuse_text(s, on, "list events such as 5xx,gateway-error,reset,connect-failure,503",
                        "retryOn");
            break;
        }
        if (strchr(word, ',') == NULL)
            break;
    }
}

/*
 * Report a header value with a line break or an unpaired percent sign. Envoy reads %NAME% as a
 * variable, and %% as the sign itself.
 */
static void header_value(const struct istio *s, struct at value)
{
    size_t signs = 0;

    for (const char *at = text_of(value); *at != '\0'; at++)
        signs += *at == '%';
    if (strpbrk(text_of(value), "\r\n") != NULL)
        refuse(s, value, "write it on one line", "a line break in the value of a header");
    else if (signs % 2 == 1)
        refuse_text(s, value, "write %% for a percent sign", "the value of a header");
}

static void changed_headers(const struct istio *s, struct at side, bool request)
{
    for (struct at op = first(&side); op.value != NULL && op.key != NULL; op = next(op)) {
        for (struct at h = first(&op); h.value != NULL; h = next(h)) {
            const char *name = h.key ? h.key : text_of(h);
            bool host = strcasecmp(name, "host") == 0 || strcasecmp(name, ":authority") == 0;

            if (host ? !request || h.key == NULL : *name == ':' || *name == '\0')
                refuse(s, h, "leave it out",
                       check_text(s->c, "to change the header '%.80s' here", name));
            else if (host && json_str(s->v->said.objects.service.rewrite, "authority"))
                refuse(s, h, "keep one of them", "a Host header beside rewrite.authority");
            else if (h.key != NULL)
                header_value(s, h);
        }
    }
}

static void cors(const struct istio *s, struct at policy)
{
    static const char *const lists[] = {"allowHeaders", "exposeHeaders"};
    struct at methods = member(&policy, "allowMethods"), origins = member(&policy, "allowOrigins");

    for (struct at m = first(&methods); m.value != NULL; m = next(m)) {
        if (!part_is_listed(text_of(m), strlen(text_of(m)),
                            "* GET HEAD POST PUT PATCH DELETE CONNECT OPTIONS TRACE"))
            refuse_text(s, m, "write one method in capitals in each entry", "a method");
    }
    for (struct at o = first(&origins); o.value != NULL; o = next(o)) {
        if (*text_of(first(&o)) == '\0' || json_get(o.value, "suffix") != NULL)
            refuse(s, o, "give it exact, prefix or regex", "this origin");
    }
    for (size_t i = 0; i < 2; i++) {
        struct at list = member(&policy, lists[i]);

        for (struct at h = first(&list); h.value != NULL; h = next(h)) {
            if (!is_header_name(text_of(h)))
                refuse_text(s, h, "write one name in each entry", "the name of a header");
        }
    }
    duration(s, member(&policy, "maxAge"), NS_PER_S);
}

/* ---- trafficPolicy ---- */

static void not_negative(const struct istio *s, struct at settings)
{
    for (struct at m = first(&settings); m.value != NULL && m.key != NULL; m = next(m)) {
        int64_t number = json_int(settings.value, m.key, 0);

        if (number < 0 || (number > 100 && strstr(m.key, "Percent") != NULL))
            refuse(s, m, number < 0 ? "use 0 or more" : "use 100 or less",
                   check_text(s->c, "%lld as %s", (long long)number, m.key));
    }
}

static void locality(const struct istio *s, struct at setting)
{
    struct at shares = member(&setting, "distribute"), failover = member(&setting, "failover");

    if (!json_is_empty(shares.value) && !json_is_empty(failover.value))
        refuse(s, failover, "keep one of them", "failover beside distribute");
    for (struct at d = first(&shares); d.value != NULL; d = next(d)) {
        struct at to = member(&d, "to");
        int64_t sum = 0;

        for (struct at w = first(&to); w.value != NULL && w.key != NULL; w = next(w))
            sum += json_int(to.value, w.key, 0) % 1000;
        if (sum != 100)
            refuse(s, d, "make them add up to 100", "these shares");
    }
    for (struct at f = first(&failover); f.value != NULL; f = next(f)) {
        const char *from = json_text(f.value, "from"), *to = json_text(f.value, "to");

        if (strcmp(from, to) == 0 || strpbrk(from, "/*") || strpbrk(to, "/*"))
            refuse(s, f, "name two regions, without zones", "this failover");
    }
}

static void traffic_policy(const struct istio *s, struct at policy)
{
    struct at pool = member(&policy, "connectionPool"), tcp = member(&pool, "tcp"),
              http = member(&pool, "http"), outliers = member(&policy, "outlierDetection"),
              balancer = member(&policy, "loadBalancer"), tls = member(&policy, "tls"),
              hash = member(&balancer, "consistentHash"), cookie = member(&hash, "httpCookie"),
              ports = member(&policy, "portLevelSettings");

    if (policy.value == NULL)
        return;
    if (!pool.value && !outliers.value && !balancer.value && !tls.value && !ports.value)
        refuse(s, policy, "leave it out", "a traffic policy without settings");
    if (policy.key == NULL && json_get(policy.value, "port") == NULL)
        refuse(s, policy, "add port.number", "settings of a port that do not name it");
    if (pool.value != NULL && tcp.value == NULL && http.value == NULL)
        refuse(s, pool, "add tcp or http, or leave it out", "a connection pool without settings");
    not_negative(s, tcp);
    not_negative(s, http);
    not_negative(s, outliers);
    duration(s, member(&tcp, "connectTimeout"), NS_PER_MS);
    duration(s, member(&http, "idleTimeout"), NS_PER_MS);
    duration(s, member(&outliers, "interval"), NS_PER_MS);
    duration(s, member(&outliers, "baseEjectionTime"), NS_PER_MS);
    if (json_int(outliers.value, "consecutiveLocalOriginFailures", 0) > 0 &&
        !json_bool(outliers.value, "splitExternalLocalOriginErrors", false))
        refuse(s, outliers, "add splitExternalLocalOriginErrors: true",
               "consecutiveLocalOriginFailures alone");
    if (cookie.value != NULL && *json_text(cookie.value, "name") == '\0')
        refuse(s, cookie, "add its name", "a cookie without a name");
    if (strcmp(json_text(tls.value, "mode"), "MUTUAL") == 0 &&
        (!*json_text(tls.value, "clientCertificate") || !*json_text(tls.value, "privateKey")))
        refuse(s, tls, "add clientCertificate and privateKey, or use ISTIO_MUTUAL",
               "the mode MUTUAL without a certificate and its key");
    locality(s, member(&balancer, "localityLbSetting"));
    for (struct at p = first(&ports); p.value != NULL; p = next(p))
        traffic_policy(s, p);
}

/* ---- the rules ---- */

static void http_route(const struct istio *s, const struct at *service, const struct at *analysis)
{
    struct at headers = member(service, "headers"), rewrite = member(service, "rewrite");
    struct at affinity = member(analysis, "sessionAffinity");
    int64_t percent = json_int(analysis->value, "mirrorWeight", 0);

    matches(s, member(service, "match"));
    matches(s, member(analysis, "match"));
    duration(s, member(service, "timeout"), NS_PER_MS);
    retries(s, member(service, "retries"));
    cors(s, member(service, "corsPolicy"));
    changed_headers(s, member(&headers, "request"), true);
    changed_headers(s, member(&headers, "response"), false);
    for (struct at part = first(&affinity); part.value != NULL; part = next(part))
        header_value(s, part); /* of Set-Cookie */
    if (rewrite.value && !*json_text(rewrite.value, "uri") &&
        !*json_text(rewrite.value, "authority"))
        refuse(s, rewrite, "add uri or authority, or leave it out",
               "a rewrite that changes nothing");
    if (percent > 100 && json_bool(analysis->value, "mirror", false))
        refuse(s, member(analysis, "mirrorWeight"), "use 100 or less",
               "to mirror more than all requests");
}

void rules_istio(struct check *c, const struct canary_view *v)
{
    const struct istio s = {c, v};
    const struct node *affinity = node_at(v->root, "spec", "analysis", "sessionAffinity", NULL);
    cJSON *given, *split;
    struct at service, analysis;

    if (v->features != &features_istio || v->service == NULL)
        return;
    given = node_to_json(v->service);
    split = build_object("match", v->match ? node_to_json(v->match) : NULL, "mirror",
                         build_bool(v->said.objects.analysis.mirror), "mirrorWeight",
                         build_int(v->said.objects.analysis.mirror_weight), NULL);
    if (affinity != NULL)
        build_set(split, "sessionAffinity", node_to_json(affinity));
    service = (struct at){given, NULL, "service", 0};
    analysis = (struct at){split, NULL, "analysis", 0};
    hosts(&s, member(&service, "hosts"));
    gateways(&s, member(&service, "gateways"));
    traffic_policy(&s, member(&service, "trafficPolicy"));
    if (strcasecmp(v->said.objects.service.app_protocol, "tcp") != 0)
        http_route(&s, &service, &analysis);
    else if (v->said.objects.service.delegation)
        refuse(&s, member(&service, "delegation"), "leave it out", "a TCP route in a delegate");
    json_free(given);
    json_free(split);
}
