/*
 * Routes in the files beside those of Canaries: CM722 for one that a takeover would break, CM723
 * for one that hides another, and CM735 for one that bypasses the weights.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"
#include "adapters/manifest/place.h"
#include "adapters/router/reach.h"
#include "engine/hash.h"

enum { NAME_BYTES_MAX = 1000, RIVALS_MAX = 32 };

/*
 * The reaches of most apps differ only in their name and namespace. A reach is kept with these
 * marks in their place, so that those apps share one text. Printed JSON has no control characters.
 */
enum { NAME_MARK = '\1', NAMESPACE_MARK = '\2' };

static void put_marks(char *text, const char *word, char mark)
{
    const size_t len = strlen(word);

    if (len == 0 || strchr(word, NAME_MARK) != NULL)
        return;
    for (char *at = text; (at = strstr(at, word)) != NULL; at++) {
        *at = mark;
        memmove(at + 1, at + len, strlen(at + len) + 1);
    }
}

/* ---- reading ---- */

/* Takes over `reach`. `ns` and `name` are those of its route. */
static uint32_t keep_reach(struct cross *x, cJSON *reach, uint32_t ns, uint32_t name)
{
    char *text = json_print(reach);
    uint32_t kept = 0;

    if (text != NULL) {
        put_marks(text, cross_text(x, name), NAME_MARK);
        put_marks(text, cross_text(x, ns), NAMESPACE_MARK);
    }
    x->paths_may_differ |= !json_bool(reach, "kept", false) && !reach_has_only_root(reach);
    x->failed |= text == NULL;
    if (text != NULL && strlen(text) <= NAME_BYTES_MAX) {
        kept = cross_name(x, text);
    } else if (text != NULL && cross_push(x, &x->long_reaches, &text) != NULL) {
        kept = LONG_REACH | (uint32_t)(x->long_reaches.count - 1);
        text = NULL;
    }
    free(text);
    json_free(reach);
    return kept;
}

static const char *namespace_text(const struct cross *x, uint32_t ns)
{
    return ns ? cross_text(x, ns) : "default";
}

uint32_t cross_read_reach(struct cross *x, const struct canary_view *v, uint32_t ns, uint32_t apex)
{
    const struct node *annotations = node_get(v->metadata, "annotations");
    cJSON *object =
        annotations
            ? build_object("metadata", build_object("annotations", node_to_json(annotations), NULL),
                           NULL)
            : NULL;
    const struct resource *r = v->features ? reach_weighted_resource(&v->said, object) : NULL;

    json_free(object);
    return r ? keep_reach(x, reach_of_canary(&v->said, r, namespace_text(x, ns)), ns, apex) : 0;
}

void cross_read_route(struct cross *x, const char *kind, const struct node *root,
                      struct route_record r, uint32_t line_base)
{
    const struct node *name = node_at(root, "metadata", "name", NULL);
    const char *api = node_text(node_get(root, "apiVersion"));
    bool gateway = (strcmp(kind, "Gateway") == 0 || strcmp(kind, "GatewayClass") == 0) &&
                   resource_in_group(api, RESOURCE_GATEWAY_V1_HTTPROUTE.group);
    const enum route_kind route = route_kind_of(api, kind);

    if (*node_text(name) == '\0' || (!gateway && route == ROUTE_NONE))
        return;
    r.name = cross_name(x, name->text);
    r.line = name->line + line_base;
    r.col = name->col > UINT16_MAX ? UINT16_MAX : (uint16_t)name->col;
    if (gateway) {
        cross_read_gateway(x, root, r);
        return;
    }
    r.reach = keep_reach(x, reach_of_route(root, route, namespace_text(x, r.ns)), r.ns, r.name);
    cross_push(x, &x->routes, &r);
}

void cross_free_routes(struct cross *x)
{
    char **texts = x->long_reaches.items;

    for (size_t i = 0; i < x->long_reaches.count; i++)
        free(texts[i]);
    free(texts);
    free(x->routes.items);
    free(x->gateways.items);
}

/* Add the reach as it was printed, without marks. */
static void add_text(struct strbuf *out, const struct cross *x, const struct route_record *r)
{
    static const char marks[] = {NAME_MARK, NAMESPACE_MARK, '\0'};
    char *const *texts = x->long_reaches.items;
    const char *at =
        r->reach & LONG_REACH ? texts[r->reach & ~LONG_REACH] : cross_text(x, r->reach);

    for (const char *mark; (mark = strpbrk(at, marks)) != NULL; at = mark + 1) {
        strbuf_add(out, at, (size_t)(mark - at));
        strbuf_adds(out, cross_text(x, *mark == NAME_MARK ? r->name : r->ns));
    }
    strbuf_adds(out, at);
}

static bool may_hide(const struct cross *x, const struct route_record *r)
{
    struct strbuf text = STRBUF_INIT;
    bool may;

    add_text(&text, x, r);
    may = reach_text_may_hide(strbuf_str(&text));
    strbuf_release(&text);
    return may;
}

/* The caller frees it. */
static cJSON *reach_of(const struct cross *x, const struct route_record *r)
{
    struct strbuf text = STRBUF_INIT;
    cJSON *reach;

    add_text(&text, x, r);
    reach = json_parse(strbuf_str(&text), text.len, NULL);
    strbuf_release(&text);
    if (reach != NULL && r->canary)
        reach_name(reach, cross_text(x, r->name));
    return reach;
}

/* ---- pairs of routes ---- */

/* A route under one of its keys: its name, a host at a parent, or a Service. */
struct entry {
    uint64_t key;
    uint32_t route;
};

struct listing {
    struct cross *x;
    struct array entries;
    uint32_t route;
};

static void add_entry(void *ctx, const char *key)
{
    struct listing *l = ctx;

    cross_push(l->x, &l->entries, &(struct entry){fnv1a_64_text(FNV1A_64_INIT, key), l->route});
}

static int compare_entries(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;

    if (x->key != y->key)
        return x->key < y->key ? -1 : 1;
    return (x->route > y->route) - (x->route < y->route);
}

/* The routes of two Canaries meet only if one lies at or above the other. */
static bool is_beside(const struct cross *x, const struct route_record *cd,
                      const struct route_record *other)
{
    if (other->canary)
        return place_distance(cross_text(x, cd->seat.home), cross_text(x, other->seat.home)) !=
               PLACE_NONE;
    return cross_belongs(x, cd->of, &other->seat);
}

static void report_loss(struct pass *p, const struct route_record *found, const cJSON *reach,
                        const cJSON *own)
{
    struct strbuf what = STRBUF_INIT, instead = STRBUF_INIT;

    if (reach_is_lost(reach, own, &what, &instead))
        check_find_at(p->c, check_rules[CM722].severity, CM722, found->seat.file, found->line,
                      found->col, ".metadata.name", check_text(p->c, "%s", strbuf_str(&instead)),
                      check_text(p->c, "%s", strbuf_str(&what)));
    strbuf_release(&what);
    strbuf_release(&instead);
}

/* Of two Canaries with the same paths, CM719 speaks. */
static bool report_hidden(struct pass *p, const struct route_record *cd,
                          const struct route_record *other, const cJSON *reach, const cJSON *own)
{
    struct strbuf what = STRBUF_INIT;
    bool hides =
        !(other->canary && reach_has_same_paths(reach, own)) && reach_hides(reach, own, &what);

    if (hides)
        check_find_at(
            p->c, check_rules[CM723].severity, CM723, cd->seat.file, cd->line, cd->col,
            ".spec.service",
            other->canary ? "give each its own host, or use provider gatewayapi:v1"
                          : check_text(p->c,
                                       "remove that route, or name it %s so that the Canary "
                                       "takes it over",
                                       cross_text(p->x, cd->name)),
            check_text(p->c, "if %s %s is older, it takes %s, whatever the weights of Canary %s",
                       other->canary ? "Canary" : json_text(reach, "kind"),
                       cross_full_name(p, other->ns, other->canary ? other->canary : other->name),
                       strbuf_str(&what), cross_text(p->x, cd->canary)));
    strbuf_release(&what);
    return hides;
}

static void report_bypass(struct pass *p, const struct route_record *cd, struct route_record *other,
                          const cJSON *reach, const cJSON *own)
{
    struct reach_bypass bypass;

    if (other->bypassed == cd->canary || !reach_bypasses(reach, own, &bypass))
        return;
    other->bypassed = cd->canary;
    cross_use(p->x, json_text(reach, "kind"), &other->seat, other->ns, other->name);
    check_find_at(p->c, check_rules[CM735].severity, CM735, cd->seat.file, cd->line, cd->col,
                  ".spec.service", bypass.hint,
                  check_text(p->c, "%s %s" REACH_LEADS_TO "%s, so %s", json_text(reach, "kind"),
                             cross_full_name(p, other->ns, other->name),
                             cross_text(p->x, cd->name), bypass.effect));
}

static void compare(struct pass *p, struct route_record *cd, struct route_record *other)
{
    bool same_name = cd->name == other->name && same_namespace(cd->ns, other->ns);
    bool same_kind;
    cJSON *own, *reach;

    if (!cd->canary || (same_name ? other->canary || other->told : cd->told && other->canary) ||
        !is_beside(p->x, cd, other))
        return;
    own = reach_of(p->x, cd);
    reach = reach_of(p->x, other);
    same_kind = own && reach && !json_bool(reach, "kept", false) && !json_get(reach, "ref") &&
                json_equal(json_get(own, "kind"), json_get(reach, "kind"));
    if (own && reach && !other->canary && !(same_name && same_kind))
        report_bypass(p, cd, other, reach, own);
    if (same_kind) {
        if (!other->canary)
            cross_use(p->x, json_text(reach, "kind"), &other->seat, other->ns, other->name);
        if (same_name)
            report_loss(p, other, reach, own);
        other->told |= same_name;
        cd->told |= !same_name && !cd->told && report_hidden(p, cd, other, reach, own);
    }
    json_free(own);
    json_free(reach);
}

static void check_pairs(struct pass *p, bool with_others)
{
    struct route_record *all = p->x->routes.items;
    struct listing l = {p->x, {.size = sizeof(struct entry)}, 0};
    const struct entry *e;

    for (; l.route < p->x->routes.count; l.route++) {
        cJSON *reach = reach_of(p->x, &all[l.route]);

        if (with_others)
            add_entry(&l, cross_text(p->x, all[l.route].name));
        reach_keys(reach, add_entry, &l);
        reach_backend_keys(reach, add_entry, &l);
        if (with_others && all[l.route].canary)
            reach_service_keys(reach, add_entry, &l);
        json_free(reach);
    }
    e = l.entries.items;
    if (l.entries.count > 1)
        qsort(l.entries.items, l.entries.count, sizeof *e, compare_entries);
    for (size_t i = 0; i < l.entries.count; i++) {
        for (size_t k = i + 1; k < l.entries.count && k <= i + RIVALS_MAX && e[k].key == e[i].key;
             k++) {
            compare(p, &all[e[i].route], &all[e[k].route]);
            compare(p, &all[e[k].route], &all[e[i].route]);
        }
    }
    free(l.entries.items);
}

void cross_check_routes(struct pass *p)
{
    const struct canary_record *cd = p->x->canaries.items;
    bool with_others = p->x->routes.count > 0;

    for (size_t i = 0; i < p->x->canaries.count; i++, cd++) {
        struct route_record r = {cd->ns,   cd->apex, cd->name, cd->reach, cd->seat,
                                 cd->line, cd->col,  false,    cd,        0};

        if (cd->reach == 0 || cd->name == 0)
            continue;
        if (p->have[KIND_SERVICE] && cd->mesh_port != 0)
            cross_check_mesh_port(p, cd);
        if (p->x->gateways.count > 0) {
            cJSON *reach = reach_of(p->x, &r);

            cross_check_gateways(p, cd, reach);
            json_free(reach);
        }
        if (with_others || (p->x->paths_may_differ && may_hide(p->x, &r)))
            cross_push(p->x, &p->x->routes, &r);
    }
    check_pairs(p, with_others);
}
