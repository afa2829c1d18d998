#include "adapters/router/gateway_server.h"

#include <errno.h>
#include <string.h>

#include "adapters/router/gateway_rules.h"
#include "adapters/router/limits.h"
#include "engine/num.h"

/* ---- durations ---- */

/*
 * Check that backendTimeout, which limits one try, is not longer than timeout, which limits all
 * tries together. 0 means no limit.
 */
static int check_order(struct call *c)
{
    int64_t all = 0, one = 0;

    if (!deviates(c->options, NAME_REFUSAL) || !duration_ms(c->service->timeout, &all) ||
        !duration_ms(c->service->backend_timeout, &one) || all == 0 || one <= all)
        return 0;
    return plan_fail(c->plan, -EINVAL,
                     "HTTPRoute %s.%s: backendTimeout %s is longer than timeout %s, which the API "
                     "server refuses",
                     c->names.apex, c->ns, c->service->backend_timeout, c->service->timeout);
}

int gateway_check_timeouts(struct call *c)
{
    const char *const texts[] = {c->service->timeout, c->service->backend_timeout};
    static const char *const names[] = {"timeout", "backendTimeout"};

    for (size_t i = 0; deviates(c->options, SPELL_TIMEOUT) && i < 2; i++) {
        const char *text = texts[i], *unit;
        int64_t ns = 0;
        size_t unit_len;

        if (text[0] != '\0' &&
            (duration_parse(text, strlen(text), &ns, &unit, &unit_len) != DURATION_OK || ns < 0 ||
             (ns > 0 && ns < NS_PER_MS)))
            return plan_fail(c->plan, -EINVAL,
                             "HTTPRoute %s.%s: %s '%s' is not a duration of the Gateway API, which "
                             "counts in whole milliseconds",
                             c->names.apex, c->ns, names[i], text);
    }
    return check_order(c);
}

/* Is `text` a duration in the Gateway API's form, ([0-9]{1,5}(h|m|s|ms)){1,4}? */
static bool is_spelled(const char *text)
{
    size_t groups = 0;

    for (; *text; groups++) {
        size_t digits = strspn(text, "0123456789");

        text += digits;
        if (digits < 1 || digits > 5 || strchr("hms", *text) == NULL || *text == '\0')
            return false;
        text += text[0] == 'm' && text[1] == 's' ? 2 : 1;
    }
    return groups >= 1 && groups <= 4;
}

cJSON *gateway_duration(const struct call *c, const char *text)
{
    static const struct {
        const char *name;
        int64_t ms;
    } units[] = {{"h", 3600000}, {"m", 60000}, {"s", 1000}, {"ms", 1}};
    struct strbuf b = STRBUF_INIT;
    cJSON *spelled;
    int64_t ms;

    if (text[0] == '\0' || !deviates(c->options, SPELL_TIMEOUT) || is_spelled(text) ||
        !duration_ms(text, &ms))
        return build_given(text);
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
        if (ms >= units[i].ms)
            strbuf_addf(&b, "%lld%s", (long long)(ms / units[i].ms), units[i].name);
        ms %= units[i].ms;
    }
    spelled = build_str(b.len > 0 ? strbuf_str(&b) : "0s");
    strbuf_release(&b);
    return spelled;
}

/* ---- hosts ---- */

cJSON *gateway_hostnames(const struct call *c)
{
    const cJSON *hosts = c->service->hosts;

    for (const cJSON *h = hosts ? hosts->child : NULL; h != NULL; h = h->next) {
        if (strcmp(h->valuestring, "*") == 0 && deviates(c->options, ANY_HOST))
            return NULL;
    }
    return json_is_empty(hosts) ? NULL : build_copy(hosts);
}

/* ---- prefixes ---- */

/* The part of a rule that says how a prefix is replaced, or NULL. */
static cJSON *prefix_replacement(const cJSON *rule)
{
    const cJSON *filters = json_get(rule, "filters");

    for (const cJSON *f = filters ? filters->child : NULL; f != NULL; f = f->next) {
        cJSON *path = json_at(f, "urlRewrite", "path", NULL);

        if (json_get(path, "replacePrefixMatch") != NULL)
            return path;
    }
    return NULL;
}

/*
 * Change a rule's rewrite from ReplacePrefixMatch to ReplaceFullPath. The two mean the same for an
 * exact path, which is its own prefix.
 */
static void replace_whole_path(cJSON *rule)
{
    cJSON *path = prefix_replacement(rule);
    cJSON *text = build_copy(json_get(path, "replacePrefixMatch"));

    json_remove(path, "replacePrefixMatch");
    build_set(path, "type", build_str("ReplaceFullPath"));
    build_set(path, "replaceFullPath", text);
}

static void append_own_rule(const struct call *c, cJSON *spread, const cJSON *rule,
                            const cJSON *match)
{
    cJSON *own = build_copy(rule);

    build_set(own, "matches", build_list(build_copy(match), NULL));
    if (deviates(c->options, REPLACE_EXACT) &&
        strcmp(json_text(json_get(match, "path"), "type"), "Exact") == 0)
        replace_whole_path(own);
    build_append(spread, own);
}

cJSON *gateway_spread_rules(const struct call *c, cJSON *rules)
{
    cJSON *spread;

    if (!deviates(c->options, RULE_PER_MATCH))
        return rules;
    spread = build_list(NULL);
    for (const cJSON *rule = rules->child; rule != NULL; rule = rule->next) {
        const cJSON *matches = json_get(rule, "matches");

        if (prefix_replacement(rule) == NULL) {
            build_append(spread, build_copy(rule));
            continue;
        }
        for (const cJSON *m = matches ? matches->child : NULL; m != NULL; m = m->next)
            append_own_rule(c, spread, rule, m);
    }
    json_free(rules);
    return spread;
}

/* ---- limits ---- */

/* sigs.k8s.io/gateway-api, apis/v1/httproute_types.go: MaxItems, and the rule on all matches */
enum { RULES_MAX = 16, ALL_MATCHES_MAX = 128 };

static int too_many(struct call *c, size_t count, const char *what, size_t most)
{
    return plan_fail(c->plan, -EINVAL,
                     "HTTPRoute %s.%s would have %zu %s, and the API server takes %zu",
                     c->names.apex, c->ns, count, what, most);
}

/* Return why the API server would refuse an exact path or a prefix, or NULL if it is valid. */
static const char *path_problem(const char *path)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "-/._~!$&'()*+,;=:@";
    const char *last = strrchr(path, '/');

    if (*path != '/')
        return "does not begin with /";
    if (strstr(path, "//") || strstr(path, "/./") || strstr(path, "/../") ||
        strcmp(last, "/.") == 0 || strcmp(last, "/..") == 0)
        return "has an empty part, . or ..";
    if (strstr(path, "%2f") || strstr(path, "%2F"))
        return "has an escaped /";
    while (*(path += strspn(path, plain)) == '%' && strspn(path + 1, "0123456789abcdefABCDEF") >= 2)
        path++;
    return *path ? "has a character that no URL has; use regex for a pattern" : NULL;
}

static int check_paths(struct call *c, const cJSON *matches)
{
    for (const cJSON *m = matches ? matches->child : NULL; m != NULL; m = m->next) {
        const cJSON *path = json_get(m, "path");
        const char *value = json_str_or(path, "value", "/"), *problem = path_problem(value);

        if (problem != NULL && strcmp(json_text(path, "type"), "RegularExpression") != 0)
            return plan_fail(c->plan, -EINVAL,
                             "HTTPRoute %s.%s: the API server refuses the path '%.80s', which %s",
                             c->names.apex, c->ns, value, problem);
    }
    return 0;
}

int gateway_check_rules(struct call *c, const cJSON *rules)
{
    size_t all = 0;

    if (!deviates(c->options, NAME_REFUSAL) || !gateway_is_v1(c))
        return 0; /* servers that know no more than v1beta1 have fewer rules */
    if (json_count(rules) > RULES_MAX)
        return too_many(c, json_count(rules), "rules", RULES_MAX);
    for (const cJSON *rule = rules->child; rule != NULL; rule = rule->next) {
        const cJSON *matches = json_get(rule, "matches");
        const char *type = json_text(json_get(matches ? matches->child : NULL, "path"), "type");

        if (check_paths(c, matches) != 0)
            return c->plan->code;
        all += json_count(matches);
        if (json_count(matches) > GATEWAY_MATCHES_MAX)
            return too_many(c, json_count(matches), "matches in a rule", GATEWAY_MATCHES_MAX);
        if (prefix_replacement(rule) != NULL && strcmp(type, "RegularExpression") == 0)
            return plan_fail(c->plan, -EINVAL,
                             "HTTPRoute %s.%s: rewrite.type ReplacePrefixMatch needs matches by "
                             "prefix, and spec.service.match has one by regex",
                             c->names.apex, c->ns);
    }
    return all > ALL_MATCHES_MAX ? too_many(c, all, "matches", ALL_MATCHES_MAX) : 0;
}
