#include "adapters/router/limits.h"

#include <string.h>
#include <strings.h>

#include "adapters/base/json_build.h"
#include "adapters/base/re2_syntax.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/annotations.h"
#include "adapters/router/features.h"
#include "adapters/router/istio_ports.h"
#include "adapters/router/nginx_pattern.h"

struct search {
    bool by_pods, has_testers;
    const char *provider;
    const struct provider_features *features;
    const struct analysis_spec *analysis;
    const struct service_spec *service;
    const cJSON *match; /* NULL unless it has entries */
    bool tcp;           /* no route can tell the requests to its port apart */
    limit_found *found;
    void *ctx;
};

static void say(const struct search *s, enum limit_kind kind, bool harms, const char *path,
                const char *instead, const char *format, ...) __attribute__((format(printf, 6, 7)));

static void say(const struct search *s, enum limit_kind kind, bool harms, const char *path,
                const char *instead, const char *format, ...)
{
    struct strbuf what = STRBUF_INIT;
    struct limit limit = {kind, harms, path, "", instead};
    va_list args;

    va_start(args, format);
    strbuf_addv(&what, format, args);
    va_end(args);
    limit.what = strbuf_str(&what);
    s->found(s->ctx, &limit);
    strbuf_release(&what);
}

/* ---- the strategy ---- */

static void strategy(const struct search *s)
{
    const struct provider_features *f = s->features;
    bool step = s->analysis->step_weight != 0, steps = s->analysis->step_weight_count > 0;

    if (f->forced_blue_green && (step || steps) && !s->by_pods)
        say(s, LIMIT_SPLIT, false,
            step ? ".spec.analysis.stepWeight" : ".spec.analysis.stepWeights",
            "add the annotation coalmine.dev/weight-by: pods (Flagger lacks that), or use iterations",
            "provider %s cannot split traffic: this becomes blue/green with 10 iterations",
            s->provider);
    if (f->forced_blue_green && s->match)
        say(s, LIMIT_SPLIT, true, ".spec.analysis.match", "remove it, or use a provider that can",
            "provider %s cannot do A/B testing: match is dropped", s->provider);
}

static void impossible_strategy(const struct search *s)
{
    const struct provider_features *f = s->features;

    if (s->match && s->analysis->iterations > 0 && f->ab == MATCH_LOGIC_NONE &&
        !f->forced_blue_green)
        say(s, LIMIT_AB, true, ".spec.analysis.match",
            "replace match and iterations with stepWeights, or use another provider",
            "provider %s cannot do A/B testing: every user, not only the matching ones, gets the "
            "new version",
            s->provider);
    if (s->tcp && s->match)
        say(s, LIMIT_TCP, true, ".spec.analysis.match", "remove match, or name an HTTP protocol",
            "TCP traffic cannot do A/B testing: its connections have no headers to match");
    if (s->tcp && s->has_testers)
        say(s, LIMIT_TCP, true, ".spec.service",
            "remove the annotation " TESTERS_ANNOTATION ", or name an HTTP protocol",
            "TCP traffic cannot tell testers apart: its connections have no headers to match");
    if (s->tcp && s->analysis->mirror)
        say(s, LIMIT_TCP, false, ".spec.analysis.mirror", "remove it, or name an HTTP protocol",
            "TCP traffic cannot be mirrored: the new version would get no copy");
}

static void bypassed(const struct search *s, bool tls, bool headless)
{
    const struct service_spec *v = s->service;
    const char *root = cJSON_GetStringValue(cJSON_GetArrayItem(v->hosts, 0));

    /* Linkerd appends the namespace and the cluster's domain to a TrafficSplit's root Service. */
    if (s->features == &features_linkerd && root != NULL && strpbrk(root, ".*") != NULL)
        say(s, LIMIT_BYPASSED, false, ".spec.service.hosts", "remove hosts",
            "Linkerd takes the first host for the name of a Service, so '%.80s' splits no traffic",
            root);
    if (s->features->tcp && (tls || istio_is_tls(v->app_protocol, v->port_name)) &&
        !v->delegation && istio_serves(v->gateways, true))
        say(s, LIMIT_BYPASSED, false,
            *v->app_protocol ? ".spec.service.appProtocol" : ".spec.service.portName",
            LIMIT_TLS_INSTEAD, LIMIT_TLS_WHAT);
    if (s->features->tcp && (headless || v->headless) && istio_serves(v->gateways, true))
        say(s, LIMIT_BYPASSED, false, ".spec.service.headless", LIMIT_HEADLESS_INSTEAD,
            LIMIT_HEADLESS_WHAT);
}

static void mirroring(const struct search *s)
{
    enum mirror_support can = s->features->mirror;

    if (!s->analysis->mirror)
        return;
    if (can == MIRROR_NONE)
        say(s, LIMIT_MIRROR, false, ".spec.analysis.mirror", "remove it",
            "provider %s cannot mirror traffic", s->provider);
    else if (can == MIRROR_ITERATIONS_ONLY && s->analysis->iterations == 0)
        say(s, LIMIT_MIRROR, false, ".spec.analysis.mirror", "remove it",
            "provider %s mirrors only with iterations", s->provider);
}

/* ---- matches ---- */

static const struct {
    const char *name;
    unsigned form;
} forms[] = {{"exact", MATCH_EXACT},
             {"prefix", MATCH_PREFIX},
             {"suffix", MATCH_SUFFIX},
             {"regex", MATCH_REGEX}};
enum { FORM_COUNT = sizeof forms / sizeof *forms };

static bool is_cookie(const char *name)
{
    return (name[0] == 'c' || name[0] == 'C') && strcmp(name + 1, "ookie") == 0;
}

/*
 * Report each match type (exact, prefix, suffix, regex) in `m` that is not in the provider's mask
 * `allowed`. `m` is one of the headers or queryParams (`kind`) of analysis.match[i].
 */
static void matcher(const struct search *s, const cJSON *m, unsigned allowed, size_t i,
                    const char *kind)
{
    struct strbuf path = STRBUF_INIT, instead = STRBUF_INIT;

    for (size_t k = 0; k < FORM_COUNT; k++)
        if (allowed & forms[k].form)
            strbuf_addf(&instead, "%s%s", instead.len ? " or " : "use ", forms[k].name);
    for (size_t k = 0; k < FORM_COUNT; k++) {
        if (json_get(m, forms[k].name) == NULL || (allowed & forms[k].form))
            continue;
        strbuf_clear(&path);
        strbuf_addf(&path, ".spec.analysis.match[%zu].%s.%.60s.%s", i, kind, m->string,
                    forms[k].name);
        say(s, LIMIT_MATCHER, true, strbuf_str(&path),
            instead.len ? strbuf_str(&instead) : "remove it",
            "provider %s does not understand %s here: the wrong users get the new version",
            s->provider, forms[k].name);
    }
    strbuf_release(&path);
    strbuf_release(&instead);
}

/* Report a matcher of the header `cookie` unless it is a bare cookie name, which nginx requires. */
static void cookie_name(const struct search *s, const cJSON *m, size_t i)
{
    const char *exact = json_text(m, "exact");
    struct strbuf path = STRBUF_INIT;

    strbuf_addf(&path, ".spec.analysis.match[%zu].headers.%.60s%s", i, m->string,
                *exact ? ".exact" : "");
    if (*exact == 0)
        say(s, LIMIT_MATCHER, true, strbuf_str(&path),
            "write exact: NAME-OF-THE-COOKIE; its value must be 'always'",
            "provider %s selects by the name of a cookie only", s->provider);
    else if (strpbrk(exact, "=;* ^$"))
        say(s, LIMIT_MATCHER, true, strbuf_str(&path),
            "write the bare name of the cookie; its value must be 'always'",
            "'%.60s' is not a cookie name, and provider %s selects by name", exact, s->provider);
    strbuf_release(&path);
}

static void source_labels(const struct search *s, const cJSON *entry, size_t i)
{
    const cJSON *gateways = s->service->gateways;
    struct strbuf path = STRBUF_INIT;
    bool mesh = gateways == NULL;

    if (json_is_empty(json_get(entry, "sourceLabels")))
        return;
    for (const cJSON *g = gateways ? gateways->child : NULL; g; g = g->next)
        mesh |= strcmp(g->valuestring, "mesh") == 0;
    strbuf_addf(&path, ".spec.analysis.match[%zu].sourceLabels", i);
    if (!s->features->ab_source_labels)
        say(s, LIMIT_LABELS, false, strbuf_str(&path), "remove it",
            "provider %s does not match by sourceLabels", s->provider);
    else if (!mesh)
        say(s, LIMIT_LABELS, false, strbuf_str(&path), "add mesh to spec.service.gateways",
            "sourceLabels match traffic inside the mesh only, and the route is not for the mesh");
    strbuf_release(&path);
}

static void query_params(const struct search *s, const cJSON *entry, size_t i)
{
    const cJSON *query = json_get(entry, "queryParams");
    struct strbuf path = STRBUF_INIT;

    for (const cJSON *m = build_members(query); m && s->features->ab_query_params; m = m->next)
        matcher(s, m, s->features->ab_query_params, i, "queryParams");
    strbuf_addf(&path, ".spec.analysis.match[%zu].queryParams", i);
    if (!s->features->ab_query_params && !json_is_empty(query))
        say(s, LIMIT_MATCHER, true, strbuf_str(&path), "use headers",
            "provider %s does not match by query parameters", s->provider);
    strbuf_release(&path);
}

static void conditions(const struct search *s, size_t headers, size_t cookies)
{
    const struct provider_features *f = s->features;
    size_t entries = json_count(s->match);

    if (f->ab == MATCH_LOGIC_NGINX && (headers > 1 || cookies > 1))
        say(s, LIMIT_CONDITIONS, false, ".spec.analysis.match", "keep one header and one cookie",
            "provider %s takes one header and one cookie: only the last of each counts",
            s->provider);
    else if (f->ab == MATCH_LOGIC_ALL_AND && entries > 1)
        say(s, LIMIT_CONDITIONS, false, ".spec.analysis.match",
            "put the conditions into one entry, or keep one",
            "provider %s wants all %zu entries to match at once; elsewhere one is enough",
            s->provider, entries);
}

static void matches(const struct search *s)
{
    const struct provider_features *f = s->features;
    size_t headers = 0, cookies = 0, i = 0;

    if (s->match == NULL || f->forced_blue_green || f->ab == MATCH_LOGIC_NONE)
        return;
    for (const cJSON *entry = s->match->child; entry; entry = entry->next, i++) {
        for (const cJSON *m = build_members(json_get(entry, "headers")); m; m = m->next) {
            bool cookie = is_cookie(m->string);

            cookies += cookie;
            headers += !cookie;
            if (cookie && f->ab_cookie_is_name)
                cookie_name(s, m, i);
            else
                matcher(s, m, f->ab_headers, i, "headers");
        }
        query_params(s, entry, i);
        source_labels(s, entry, i);
    }
    conditions(s, headers, cookies);
}

/* ---- regular expressions ---- */

/*
 * Report the matcher's regex if RE2 cannot compile it. Envoy would reject all routes of the
 * listener, and Contour would drop the HTTPProxy.
 */
static void pattern(const struct search *s, const cJSON *m, const char *list, size_t i,
                    const char *kind, const char *name)
{
    const char *regex = json_str(m, "regex"), *problem = regex ? re2_problem(regex) : NULL;
    struct strbuf path = STRBUF_INIT;

    /* Istio takes this one for any value. */
    if (problem == NULL || (strcmp(kind, "withoutHeaders") == 0 && strcmp(regex, "*") == 0))
        return;
    strbuf_addf(&path, "%s[%zu]%s%s%s%.60s.regex", list, i, *kind ? "." : "", kind,
                *name ? "." : "", name);
    say(s, LIMIT_PATTERN, true, strbuf_str(&path),
        "write it in RE2's syntax (github.com/google/re2/wiki/Syntax)",
        "the proxy cannot compile the pattern '%.80s': %s", regex, problem);
    strbuf_release(&path);
}

static void patterns_in(const struct search *s, const cJSON *entries, const char *list)
{
    size_t i = 0;

    for (const cJSON *entry = entries ? entries->child : NULL; entry; entry = entry->next, i++) {
        for (const cJSON *part = build_members(entry); part != NULL; part = part->next) {
            bool named = strcmp(part->string, "headers") == 0 ||
                         strcmp(part->string, "withoutHeaders") == 0 ||
                         strcmp(part->string, "queryParams") == 0;

            if (!named && strcmp(part->string, "sourceLabels") != 0)
                pattern(s, part, list, i, part->string, "");
            for (const cJSON *m = named ? build_members(part) : NULL; m != NULL; m = m->next)
                pattern(s, m, list, i, part->string, m->string);
        }
    }
}

/*
 * Report a cookie name that makes an invalid regex. A session's route finds its cookie by a pattern
 * that contains the name unescaped.
 */
static void cookie_pattern(const struct search *s, const char *name, const char *path)
{
    struct strbuf regex = STRBUF_INIT;
    const char *problem;

    strbuf_addf(&regex, ".*%s.*", name);
    problem = *name ? re2_problem(strbuf_str(&regex)) : NULL;
    if (problem != NULL)
        say(s, LIMIT_PATTERN, true, path, "use letters, digits, '-' and '_'",
            "the proxy cannot compile the pattern for the cookie '%.60s': %s", name, problem);
    strbuf_release(&regex);
}

static void patterns(const struct search *s, const struct affinity_spec *affinity)
{
    const struct provider_features *f = s->features;
    const cJSON *origins = json_get(s->service->cors_policy, "allowOrigins");
    size_t i = 0;

    if (f->service_match)
        patterns_in(s, s->service->match, ".spec.service.match");
    if (f->ab != MATCH_LOGIC_NONE && f->ab != MATCH_LOGIC_NGINX) /* nginx has PCRE */
        patterns_in(s, s->match, ".spec.analysis.match");
    for (const cJSON *o = origins && f->cors_allow_origins ? origins->child : NULL; o; o = o->next)
        pattern(s, o, ".spec.service.corsPolicy.allowOrigins", i++, "", "");
    if (!affinity->given || f->affinity == AFFINITY_NONE)
        return;
    cookie_pattern(s, affinity->cookie_name, ".spec.analysis.sessionAffinity.cookieName");
    cookie_pattern(s, affinity->primary_cookie_name,
                   ".spec.analysis.sessionAffinity.primaryCookieName");
}

/* Report each header pattern that cannot be written into an annotation of ingress-nginx. */
static void nginx_patterns(const struct search *s)
{
    struct strbuf path = STRBUF_INIT;
    size_t i = 0;

    for (const cJSON *entry = s->match->child; entry; entry = entry->next, i++) {
        for (const cJSON *m = build_members(json_get(entry, "headers")); m; m = m->next) {
            const char *refused = nginx_refused_syntax(json_text(m, "regex"));

            if (refused == NULL || is_cookie(m->string))
                continue;
            strbuf_clear(&path);
            strbuf_addf(&path, ".spec.analysis.match[%zu].headers.%.60s.regex", i, m->string);
            say(s, LIMIT_PATTERN, true, strbuf_str(&path),
                *refused == ',' ? "write the repeat without a comma, such as a{2}a?a? for a{2,4}"
                                : "use only plain groups, and match what testers send",
                "ingress-nginx refuses a character that the pattern '%.80s' needs, at position %d, so the testers do not reach the new version",
                json_text(m, "regex"), (int)(refused - json_text(m, "regex")) + 1);
        }
    }
    strbuf_release(&path);
}

/* ---- all of them ---- */

static struct search search_of(const struct canary *canary, bool opaque, limit_found *found,
                               void *ctx)
{
    const char *provider = canary->spec.provider;
    const cJSON *match = canary->objects.analysis.match;
    struct search s = {.provider = provider,
                       .features = provider_features_find(provider),
                       .by_pods = canary->spec.weight_by_pods,
                       .has_testers = canary->spec.tester_header != NULL,
                       .analysis = &canary->spec.analysis,
                       .service = &canary->objects.service,
                       .match = json_is_empty(match) ? NULL : match,
                       .found = found,
                       .ctx = ctx};

    /* Gateways follow HTTP routes, unless appProtocol asks for a TCP route alone. */
    opaque |= istio_is_opaque(s.service->app_protocol, s.service->port_name);
    s.tcp = s.features && s.features->tcp && opaque &&
            (strcasecmp(s.service->app_protocol, "tcp") == 0 ||
             (!s.service->delegation && !istio_serves(s.service->gateways, false)));
    return s;
}

void provider_faults(const struct canary *canary, bool opaque, limit_found *found, void *ctx)
{
    struct search s = search_of(canary, opaque, found, ctx);

    if (s.features == NULL)
        return;
    patterns(&s, &canary->objects.analysis.affinity);
    impossible_strategy(&s);
}

void provider_bypasses(const struct canary *canary, bool tls, bool headless, limit_found *found,
                       void *ctx)
{
    struct search s = search_of(canary, false, found, ctx);

    if (s.features != NULL)
        bypassed(&s, tls, headless);
}

void provider_limits(const struct canary *canary, limit_found *found, void *ctx)
{
    struct search s = search_of(canary, false, found, ctx);

    if (s.features == NULL || !s.analysis->present)
        return;
    provider_faults(canary, false, found, ctx);
    bypassed(&s, false, false);
    strategy(&s);
    matches(&s);
    if (s.match && s.features->ab == MATCH_LOGIC_NGINX && deviates(&canary->spec, SPELL_CHARACTERS))
        nginx_patterns(&s);
    mirroring(&s);
    if (s.analysis->has_session_affinity && s.features->affinity == AFFINITY_NONE)
        say(&s, LIMIT_AFFINITY, false, ".spec.analysis.sessionAffinity",
            "remove it, or use istio or gatewayapi:v1",
            "provider %s has no session affinity: users change versions from request to request",
            s.provider);
    else if (s.analysis->has_session_affinity && s.tcp)
        say(&s, LIMIT_AFFINITY, false, ".spec.analysis.sessionAffinity", "remove it",
            "TCP traffic has no cookies: users change versions from connection to connection");
}
