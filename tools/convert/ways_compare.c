/*
 * Compares where requests go before and after. Each host and path that either side names stands for
 * its requests, and is looked up on both sides, as a proxy would.
 */
#include <string.h>
#include <strings.h>

#include "tools/convert/ways.h"

/* ---- where a request goes ---- */

bool way_takes_host(const char *pattern, const char *host)
{
    size_t len = strlen(pattern), host_len = strlen(host);

    if (*pattern != '*')
        return len == 0 || strcasecmp(pattern, host) == 0;
    return host_len >= len && strcasecmp(host + host_len - len + 1, pattern + 1) == 0;
}

/*
 * Check whether the path of the routing entry `way` matches that of `request`. A regular expression
 * in `way` is not evaluated. It matches only if `request` has a regular expression too, and
 * way->path begins with that text.
 */
static bool takes_path(const struct way *way, const struct way *request)
{
    size_t len = strlen(way->path);

    if (way->form == PATH_REGEX)
        return request->form == PATH_REGEX &&
               strncmp(way->path, request->path, strlen(request->path)) == 0;
    if (way->form == PATH_EXACT)
        return request->form == PATH_EXACT && strcmp(way->path, request->path) == 0;
    len -= way->form == PATH_PREFIX && len > 0 && way->path[len - 1] == '/';
    return strncmp(way->path, request->path, len) == 0 &&
           (way->form == PATH_TEXT_PREFIX || len == 0 || !request->path[len] ||
            request->path[len] == '/');
}

bool way_takes(const struct way *way, const struct way *request)
{
    bool host = way->in_mesh ? strcmp(way->host, request->host) == 0
                             : way_takes_host(way->host, request->host);

    return way->in_mesh == request->in_mesh && host && takes_path(way, request) &&
           (!way->when || request->when);
}

/*
 * Rank a routing entry among those that match a request; the highest number wins. The most specific
 * host ranks highest, then an exact path, then the longest path.
 */
static size_t rank_of(const struct way *way)
{
    size_t host = *way->host == '*' || !*way->host ? strlen(way->host) : 1000;

    return host * 100000 + (way->form == PATH_EXACT ? 50000 : strnlen(way->path, 49999));
}

static const struct way *look_up(const struct ways *w, const struct way *request)
{
    const struct way *best = NULL;

    for (const struct way *way = w->items; way < w->items + w->count; way++) {
        if (way == request && way->when)
            return way;
        if (way_takes(way, request) && (best == NULL || rank_of(way) > rank_of(best)))
            best = way;
    }
    return best;
}

/* ---- what is said ---- */

static void add_request(struct strbuf *out, const struct way *request)
{
    if (request->in_mesh && !*request->host)
        strbuf_addf(out, "%s, called in the mesh,", request->path);
    else if (!*request->host)
        strbuf_addf(out, "%s of any host", request->path);
    else
        strbuf_addf(out, "%s%s", request->host, request->path);
    if (request->when)
        strbuf_adds(out, ", under its conditions,");
}

static void say_about(const struct rewriting *r, const char *kind, const struct way *way,
                      const char *what, const char *hint)
{
    if (way && way->source)
        convert_say(r->c, kind, way->source->file, way->place->line, way->place->col, way->field,
                    what, hint);
    else
        convert_say_at(r, kind, r->service, ".spec.service", what, hint);
}

static const char *hint_for_loss(const struct rewriting *r, const struct way *was, bool unknown)
{
    if (unknown)
        return "the new provider has hosts and paths in an object of your own: write it there";
    if (was->in_mesh)
        return "such callers reach only the primary, or need a route of their own";
    if (r->new == &features_istio && !r->after.objects.service.gateways)
        return "say --gateway NAMESPACE/NAME, or write spec.service.gateways";
    return "give it a route of its own before you remove the old one";
}

/* Report `request` if the conversion changes where it goes. Returns whether it was reported. */
static bool compare_request(const struct rewriting *r, const struct ways *before,
                            const struct ways *after, const struct way *request)
{
    const struct way *was = look_up(before, request), *is = look_up(after, request);
    struct strbuf what = STRBUF_INIT;
    struct way narrower = *request;

    narrower.when = true;
    if (was && is ? strcmp(was->service, is->service) == 0 && strcmp(was->port, is->port) == 0
        : was     ? !was->concerns_canary
                  : is == NULL || is->in_mesh || !is->concerns_canary)
        return false;
    add_request(&what, request);
    if (was)
        strbuf_addf(&what, " led to %s%s%s", was->service, *was->port ? ":" : "", was->port);
    else
        strbuf_adds(&what, look_up(before, &narrower) ? " was served only under conditions"
                                                      : " led nowhere");
    if (is)
        strbuf_addf(&what, ", and now leads to %s%s%s", is->service, *is->port ? ":" : "",
                    is->port);
    else
        strbuf_adds(&what, ", and has no route now");
    say_about(r, is ? CHANGED : LOST, was, strbuf_str(&what),
              !is   ? hint_for_loss(r, was, after->unknown)
              : was ? "give it a route of its own, or narrow spec.service.match"
                    : "narrow spec.service.hosts or spec.service.match if it must not be served");
    strbuf_release(&what);
    return true;
}

static bool is_same_request(const struct way *a, const struct way *b)
{
    return a->in_mesh == b->in_mesh && a->when == b->when && strcmp(a->host, b->host) == 0 &&
           strcmp(a->path, b->path) == 0 && (a->form == PATH_EXACT) == (b->form == PATH_EXACT);
}

static bool is_among(const struct way *way, const struct way *from, const struct way *to)
{
    while (from < to && !is_same_request(from, way))
        from++;
    return from < to;
}

/*
 * Compare a request that no routing entry names. If it belongs to another Service and has no route
 * now, the report on that Service's own entry covers it.
 */
static void compare_probe(const struct rewriting *r, const struct ways *before,
                          const struct ways *after, const struct way *request)
{
    const struct way *was = look_up(before, request);

    if (was == NULL || way_is_own(r, was) || look_up(after, request) != NULL)
        (void)compare_request(r, before, after, request);
}

/*
 * Compare the request for the prefix of `way` without its last slash. Only a prefix of whole
 * segments takes it. If nothing served it before, no client depends on it, and a note is enough.
 */
static void compare_without_slash(const struct rewriting *r, const struct ways *before,
                                  const struct ways *after, const struct way *way)
{
    struct way bare = *way;

    bare.path = arena_strndup(r->arena, way->path, strlen(way->path) - 1);
    bare.form = PATH_EXACT;
    if (bare.path == NULL || *bare.path == '\0')
        return;
    if (look_up(before, &bare) != NULL)
        compare_probe(r, before, after, &bare);
    else if (look_up(after, &bare) != NULL)
        say_about(r, NOTE, way,
                  arena_printf(r->arena, "the prefix %s now takes %s too", way->path, bare.path),
                  NULL);
}

/* Report an entry of another object that claims the host and path of an entry of the Canary. */
static void compare_rival(const struct rewriting *r, const struct ways *before,
                          const struct way *way)
{
    const struct way *first = look_up(before, way);

    if (first && first->source != way->source && way_is_own(r, first) && !way_is_own(r, way))
        say_about(r, CHANGED, way,
                  arena_printf(r->arena, "%s%s may have led to %s, and now leads to %s", way->host,
                               way->path, way->service, first->service),
                  "two routes claim it: see which of them serves it");
}

static void compare_way(const struct rewriting *r, const struct ways *before,
                        const struct ways *after, const struct way *way)
{
    const struct way *is = look_up(after, way);
    struct way longer = *way;
    size_t len = strlen(way->path);

    if (compare_request(r, before, after, way) || !way_is_own(r, way))
        return;
    longer.when = false;
    if (way->when) { /* also try the same request without what the conditions ask for */
        if (!is_among(&longer, before->items, before->items + before->count) &&
            !is_among(&longer, after->items, after->items + after->count))
            (void)compare_request(r, before, after, &longer);
        return;
    }
    if (way->form == PATH_REGEX && way->source && is && is->form == PATH_REGEX && !is->source)
        say_about(r, CHANGED, way,
                  arena_printf(r->arena, "the expression %s is now %s", way->path, is->path),
                  "try it: gateways differ in their expressions, and most do not ignore case");
    if (way->form < PATH_PREFIX || len == 0)
        return;
    if (way->path[len - 1] == '/') {
        compare_without_slash(r, before, after, way);
        return;
    }
    longer.path =
        arena_printf(r->arena, "%s-x", way->path); /* the two kinds of prefix differ here */
    if (longer.path)
        compare_probe(r, before, after, &longer);
}

/*
 * Fill `ret_own` with the routing entries of the Canary and of every object that routes to its
 * Service, followed by NULL.
 */
static void find_own(const struct ways *w, const struct way *ret_own[WAYS_MAX + 1])
{
    for (const struct way *way = w->items; way < w->items + w->count; way++)
        if (way->concerns_canary)
            *ret_own++ = way;
    *ret_own = NULL;
}

/*
 * Check whether the conversion may change where the requests of the routing entry `way` go. Most
 * entries of a large namespace belong to other services, and need no comparison. `own` lists the
 * old entries that concern the Canary, and ends with NULL.
 */
static bool may_change(const struct way **own, const struct ways *after, const struct way *way)
{
    if (way->concerns_canary || look_up(after, way))
        return true;
    for (; *own != NULL; own++)
        if (way_takes(*own, way))
            return true;
    return false;
}

/* Report that the old hosts and paths are not known, and so cannot be compared. */
static void say_unknown(const struct rewriting *r, const struct ways *after)
{
    const struct node *ref = node_get(r->spec, "ingressRef");

    if (r->old->needs_ingress_ref && ref)
        convert_say_at(r, MISSING, ref, ".spec.ingressRef", "its hosts and paths are not known",
                       "give the file of the Ingress as well");
    else if (ways_gateway_kind(r->old) != NULL)
        convert_say_at(r, MISSING, r->service, ".spec.service", "its hosts and paths are not known",
                       arena_printf(r->arena, "give the file of the %s that leads to %s as well",
                                    ways_gateway_kind(r->old), r->before.objects.apex));
    else
        convert_say_at(r, MISSING, r->service, ".spec.service",
                       arena_printf(r->arena,
                                    "with provider %s, hosts and paths stand in other objects, and "
                                    "were not compared",
                                    r->from),
                       after->unknown || !r->new->hosts
                           ? "carry them over by hand"
                           : "carry them over to spec.service.hosts and spec.service.match");
}

static bool has_edge(const struct ways *w)
{
    for (const struct way *way = w->items; way < w->items + w->count; way++)
        if (!way->in_mesh)
            return true;
    return false;
}

/*
 * Report the settings of the Ingresses that the new route replaces. A Canary that had no gateway
 * gets a second entrance, which lacks the settings of the Ingresses before its Service.
 */
static void report_ingresses(const struct rewriting *r, const struct ways *before,
                             const struct ways *after)
{
    const bool had_router = r->old != r->new;

    if (had_router && (r->old->needs_ingress_ref || ways_gateway_kind(r->old) != NULL))
        ways_report_ingresses(r, before);
    else if (r->new->hosts && has_edge(after) &&
             (had_router ? !has_edge(before) : r->c->rollout_router != NULL))
        ways_report_ingresses(r, NULL);
    if (had_router && r->ingress != NULL)
        convert_say_at(r, NOTE, node_get(r->spec, "ingressRef"), ".spec.ingressRef",
                       "convert cannot see Ingresses outside these files, and one of any namespace "
                       "may share a host",
                       "also give it the output of 'kubectl get ingress -A -o yaml'");
}

void ways_compare(const struct rewriting *r)
{
    struct ways *before = ways_of(r, &r->before, r->old), *after = ways_of(r, &r->after, r->new);
    const struct way *own[WAYS_MAX + 1];

    if (!before || !after)
        return;
    ways_add_neighbours(r, before);
    report_ingresses(r, before, after);
    if (r->old == r->new || (r->ingress && r->new->needs_ingress_ref))
        return;
    ways_add_other_canaries(r, before, after);
    if (before->unknown && !before->too_many) {
        say_unknown(r, after);
        return;
    }
    if (before->too_many || after->too_many) {
        convert_say_at(r, MISSING, r->service, ".spec.service",
                       "there are more than 500 hosts and paths, and they were not compared",
                       "give only the routes that lead to this Service");
        return;
    }
    for (const struct convert_setting *s = before->settings;
         s < before->settings + before->setting_count; s++)
        convert_say(r->c, LOST, s->source->file, s->member->line, s->member->col, s->name,
                    arena_printf(r->arena, "only %s reads it", r->from),
                    "see whether spec.service or the new provider has a setting for it");
    find_own(before, own);
    for (const struct way *way = before->items; way < before->items + before->count; way++) {
        if (!may_change(own, after, way))
            continue;
        if (is_among(way, before->items, way))
            compare_rival(r, before, way);
        else
            compare_way(r, before, after, way);
    }
    for (const struct way *way = after->items; way < after->items + after->count; way++) {
        if (way->form != PATH_REGEX && !is_among(way, after->items, way) &&
            !is_among(way, before->items, before->items + before->count))
            compare_way(r, before, after, way);
    }
}
