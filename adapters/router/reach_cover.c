/* Compares the gateways, hosts and paths of routes. */
#include "adapters/router/reach_cover.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/router/reach.h"

enum { SHOWN_MAX = 6, COMBINATIONS_MAX = 20000 };

typedef bool text_covers(const char *wide, const char *one);

static bool is(const cJSON *object, const char *member, const char *text)
{
    return strcmp(json_text(object, member), text) == 0;
}

static const cJSON *first_of(const cJSON *reach, const char *name)
{
    return cJSON_GetArrayItem(json_get(reach, name), 0);
}

/* ---- single hosts, parents and rules ---- */

bool host_covers(const char *wide, const char *host)
{
    const size_t len = strlen(host);
    const size_t tail = strlen(wide) - 1;

    return *wide == '*' ? len >= tail && strcmp(host + len - tail, wide + 1) == 0
                        : strcmp(wide, host) == 0;
}

/* Does the parent `wide` include `parent`? A parent without a listener includes all its
 * listeners. */
bool parent_covers(const char *wide, const char *parent)
{
    const size_t len = strlen(wide);

    return strncmp(wide, parent, len) == 0 && (parent[len] == '\0' || parent[len] == '#');
}

bool parent_is_mesh(const char *parent)
{
    return strcmp(parent, "mesh") == 0 || starts_with(parent, "Service ");
}

bool rule_has_all_paths(const cJSON *rule)
{
    return is(rule, "form", "prefix") && is(rule, "path", "/");
}

bool rules_have_same_path(const cJSON *a, const cJSON *b)
{
    return is(a, "form", json_text(b, "form")) && is(a, "path", json_text(b, "path"));
}

bool path_covers(const cJSON *wide, const cJSON *rule)
{
    if (is(rule, "form", "tcp") || !is(wide, "form", "prefix"))
        return rules_have_same_path(wide, rule);
    return rule_has_all_paths(wide) ||
           starts_with(json_text(rule, "path"), json_text(wide, "path"));
}

/* Does the path of `wide` cover that of `rule`? The Gateway API ignores a prefix's trailing
 * slash. */
bool prefix_covers(const cJSON *wide, const cJSON *rule, bool istio)
{
    const char *prefix = json_text(wide, "path");
    const char *path = json_text(rule, "path");
    size_t len = strlen(prefix);

    if (istio || !is(wide, "form", "prefix") || rule_has_all_paths(wide))
        return path_covers(wide, rule);
    len -= len > 0 && prefix[len - 1] == '/';
    return strncmp(path, prefix, len) == 0 && (path[len] == '\0' || path[len] == '/');
}

bool rule_leads_to_app(const cJSON *rule, const cJSON *own)
{
    const char *name = json_text(own, "name");
    const size_t len = strlen(name);

    for (const cJSON *s = first_of(rule, "services"); s != NULL; s = s->next) {
        if (strncmp(s->valuestring, name, len) == 0 && s->valuestring[len] == '.' &&
            is(own, "ns", s->valuestring + len + 1))
            return true;
    }
    return false;
}

/* ---- lists of them ---- */

static bool has_one(const cJSON *reach, const char *list, text_covers *covers, const cJSON *one)
{
    const cJSON *wide = first_of(reach, list);

    while (wide != NULL && !covers(wide->valuestring, one->valuestring))
        wide = wide->next;
    return wide != NULL;
}

static bool has_all(const cJSON *reach, const char *list, text_covers *covers, const cJSON *other)
{
    const cJSON *one = first_of(other, list);

    while (one != NULL && has_one(reach, list, covers, one))
        one = one->next;
    return one == NULL;
}

static bool have_same(const cJSON *a, const char *list, const cJSON *b)
{
    return has_all(a, list, is_same_text, b) && has_all(b, list, is_same_text, a);
}

/*
 * Does the rule `wide` match all requests of `rule`? A route summary records only whether a rule
 * has conditions besides its path, so any two rules' conditions count as equal.
 */
static bool rule_covers(const cJSON *reach, const cJSON *wide, const cJSON *rule)
{
    return prefix_covers(wide, rule, is(reach, "kind", "VirtualService")) &&
           (!json_get(wide, "when") || json_get(rule, "when"));
}

static bool has_path(const cJSON *reach, const cJSON *rule)
{
    const cJSON *wide = first_of(reach, "rules");

    while (wide != NULL && !rule_covers(reach, wide, rule))
        wide = wide->next;
    return wide != NULL;
}

/* Does an entry of the list in `reach` cover `text`, or does `text` cover such an entry? */
static bool overlaps(const cJSON *reach, const char *list, text_covers *covers, const char *text)
{
    const cJSON *entry = first_of(reach, list);

    while (entry && !covers(entry->valuestring, text) && !covers(text, entry->valuestring))
        entry = entry->next;
    return entry != nullptr;
}

/* ---- whole routes ---- */

bool reach_shares_entrance(const cJSON *own, const cJSON *other)
{
    bool has_host = false, has_gateway = false, shares_gateway = false, shares_mesh = false;

    if (first_of(own, "hosts") == nullptr || first_of(other, "hosts") == nullptr)
        return true;
    for (const cJSON *host = first_of(own, "hosts"); host != nullptr; host = host->next)
        has_host |= overlaps(other, "hosts", host_covers, host->valuestring);
    for (const cJSON *parent = first_of(own, "parents"); parent != nullptr; parent = parent->next) {
        const bool is_mesh = parent_is_mesh(parent->valuestring);
        const bool is_shared = overlaps(other, "parents", parent_covers, parent->valuestring);

        has_gateway |= !is_mesh;
        shares_gateway |= is_shared && !is_mesh;
        shares_mesh |= is_shared && is_mesh;
    }
    return has_host && (has_gateway ? shares_gateway : shares_mesh);
}

/* One parent, host and rule of a route. The parent and the host are NULL in a kind of route that
 * has none. */
struct combination {
    const cJSON *parent, *host, *rule;
};

static bool is_served(const cJSON *reaches, struct combination c)
{
    for (const cJSON *reach = reaches->child; reach != NULL; reach = reach->next) {
        if ((!c.parent || has_one(reach, "parents", parent_covers, c.parent)) &&
            (!c.host || has_one(reach, "hosts", host_covers, c.host)) && has_path(reach, c.rule))
            return true;
    }
    return false;
}

/* Is `host` the Service's own name, which the operator appends to a VirtualService's hosts? */
static bool is_added_name(const cJSON *reach, const cJSON *host)
{
    return host != NULL && host != first_of(reach, "hosts") && host->next == NULL &&
           strstr(host->valuestring, ".svc.cluster.local") != NULL;
}

static cJSON *describe(struct combination c)
{
    const bool is_tcp = is(c.rule, "form", "tcp");

    return build_strf("%s%s%s%s%s", is_tcp ? "TCP for " : "", c.host ? c.host->valuestring : "",
                      is_tcp ? "" : json_text(c.rule, "path"), c.parent ? " at " : "",
                      c.parent ? c.parent->valuestring : "");
}

/*
 * Return the route's next combination of parent, host and rule after `c`. After the last one, the
 * result's rule is NULL.
 */
static struct combination next_combination(const cJSON *reach, struct combination c)
{
    if (c.rule->next != NULL)
        return (struct combination){c.parent, c.host, c.rule->next};
    if (c.host != NULL && c.host->next != NULL)
        return (struct combination){c.parent, c.host->next, first_of(reach, "rules")};
    if (c.parent != NULL && c.parent->next != NULL)
        return (struct combination){c.parent->next, first_of(reach, "hosts"),
                                    first_of(reach, "rules")};
    return (struct combination){0};
}

/* Print the first SHOWN_MAX texts of the list `found` to `out`, which may be NULL. Frees the list,
 * and returns false if it was empty. */
static bool print_found(cJSON *found, struct strbuf *out)
{
    size_t count = 0;

    for (const cJSON *text = found->child; text && count <= SHOWN_MAX; text = text->next, count++) {
        if (out != NULL)
            strbuf_addf(out, "%s%s", count > 0 ? ", " : "",
                        count < SHOWN_MAX ? text->valuestring : "and more");
    }
    json_free(found);
    return count > 0;
}

bool reach_exceeds(const cJSON *reach, const cJSON *others, struct strbuf *out)
{
    struct combination c = {first_of(reach, "parents"), first_of(reach, "hosts"),
                            first_of(reach, "rules")};
    cJSON *found = build_list(NULL);

    for (size_t i = 0; c.rule && i < COMBINATIONS_MAX && json_count(found) <= SHOWN_MAX; i++) {
        if (!is_added_name(reach, c.host) && !is_served(others, c))
            build_append_once(found, describe(c));
        c = next_combination(reach, c);
    }
    return print_found(found, out);
}

bool reach_repeats_part(const cJSON *own, const cJSON *other)
{
    const cJSON *host = first_of(other, "hosts");
    const cJSON *rule = first_of(other, "rules");

    while (host != NULL && !has_one(own, "hosts", host_covers, host))
        host = host->next;
    while (rule != NULL && !(rule_leads_to_app(rule, own) && has_path(own, rule)))
        rule = rule->next;
    return host != NULL && rule != NULL;
}

bool reach_repeats_all(const cJSON *own, const cJSON *other)
{
    const cJSON *rule = first_of(other, "rules");

    while (rule != NULL && rule_leads_to_app(rule, own) && has_path(own, rule) &&
           json_count(json_get(rule, "services")) == 1)
        rule = rule->next;
    return rule == NULL && has_all(own, "hosts", host_covers, other) &&
           has_all(own, "parents", parent_covers, other);
}

bool reach_adds_gateway(const cJSON *own, const cJSON *other)
{
    const cJSON *parent = first_of(own, "parents");

    while (parent != NULL && (parent_is_mesh(parent->valuestring) ||
                              has_one(other, "parents", parent_covers, parent)))
        parent = parent->next;
    return parent != NULL;
}

/*
 * Does the route `other` send the Canary's Service exactly the paths that the Canary's route `own`
 * serves? Returns false if a rule of `other` for that Service has a condition, because the
 * condition may guard its path.
 */
static bool have_same_paths(const cJSON *own, const cJSON *other)
{
    const cJSON *rule;

    for (rule = first_of(other, "rules"); rule != NULL; rule = rule->next) {
        if (rule_leads_to_app(rule, own) && (json_get(rule, "when") || !has_path(own, rule)))
            return false;
    }
    for (const cJSON *mine = first_of(own, "rules"); mine != NULL; mine = mine->next) {
        rule = first_of(other, "rules");
        while (rule != NULL && !(rule_leads_to_app(rule, own) && rule_covers(other, rule, mine)))
            rule = rule->next;
        if (rule == NULL)
            return false;
    }
    return true;
}

/*
 * Can the route `other` be merged into the Canary's route `own` without exposing a path at another
 * gateway or host? If the Canary has neither a gateway nor hosts, only the paths must be the same,
 * because it has nothing else to expose.
 */
bool reach_may_merge(const cJSON *own, const cJSON *other)
{
    if (!reach_adds_gateway(own, NULL) && !json_at(own, "says", "hosts", NULL))
        return have_same_paths(own, other);
    return have_same(own, "parents", other) && have_same(own, "parentPorts", other) &&
           (have_same(own, "hosts", other) || have_same_paths(own, other));
}

/* ---- what a Canary widens ---- */

/*
 * Does this rule of the route `reach` call the Canary's Service? In a route without hosts, a rule's
 * summary has no list "services". Its "to" then names the backend, unless the backend is named
 * after the route.
 */
static bool serves_app(const cJSON *reach, const cJSON *rule, const cJSON *own)
{
    const char *to = json_str(rule, "to");

    if (to == NULL && is(reach, "name", json_text(own, "name")))
        return true;
    if (to == NULL || json_get(rule, "services") != NULL)
        return rule_leads_to_app(rule, own);
    return part_is(to, strcspn(to, "."), json_text(own, "name"));
}

/* Return the next rule after `rule` that leads to the Canary's Service. Pass NULL to get the
 * first. */
static const cJSON *next_for_app(const cJSON *reach, const cJSON *own, const cJSON *rule)
{
    rule = rule ? rule->next : first_of(reach, "rules");
    while (rule != NULL && !serves_app(reach, rule, own))
        rule = rule->next;
    return rule;
}

static bool applies_at(const cJSON *reach, const cJSON *rule, const cJSON *parent)
{
    return has_one(json_get(rule, "parents") ? rule : reach, "parents", parent_covers, parent);
}

/* Does `reach` lead the path of `c` to the Canary's Service, at the parent of `c`? If `c` has no
 * parent, any parent counts. */
static bool leads_to_app(const cJSON *reach, const cJSON *own, struct combination c)
{
    const cJSON *rule = next_for_app(reach, own, NULL);

    while (rule != NULL &&
           !(rule_covers(reach, rule, c.rule) && (!c.parent || applies_at(reach, rule, c.parent))))
        rule = next_for_app(reach, own, rule);
    return rule != NULL;
}

/* Return the hash of a rule's setting, or 0 if the rule lacks the setting. */
static int64_t value_of(const cJSON *rule, const char *setting)
{
    return json_int(json_get(rule, "does"), setting, 0);
}

bool reach_is_replaced(const cJSON *own, const cJSON *other, bool is_taken_over)
{
    return !json_bool(other, "written", false) && (is_taken_over || reach_repeats_part(own, other));
}

bool reach_gets_requests(const cJSON *own, const cJSON *other, bool is_taken_over)
{
    return !json_bool(other, "written", false) &&
           (is_taken_over || json_is_empty(json_get(own, "hosts")) || reach_takes(other, own, ""));
}

bool reach_would_spread(const cJSON *other, const cJSON *own, const char *setting)
{
    const cJSON *first = next_for_app(other, own, NULL);

    for (const cJSON *rule = first; rule != NULL; rule = next_for_app(other, own, rule)) {
        if (setting ? value_of(rule, setting) != value_of(first, setting)
                    : !json_equal(json_get(rule, "does"), json_get(first, "does")))
            return true;
    }
    if (setting ? value_of(first, setting) == 0 : json_get(first, "does") == NULL)
        return false;
    /* A Canary that has no match yet is told to repeat the route's paths too. */
    for (const cJSON *mine = first_of(own, "rules"); mine != NULL; mine = mine->next) {
        if (!rule_has_all_paths(mine) &&
            !leads_to_app(other, own, (struct combination){.rule = mine}))
            return true;
    }
    return false;
}

struct spread {
    const cJSON *own, *routes;
    const char *setting;
};

/*
 * Find the first rule in s->routes that leads to the Canary's Service, and has s->setting with a
 * different value than `rule`. It must also cover `path`, if given. Returns NULL if there is none.
 */
static const cJSON *source_of(const struct spread *s, const cJSON *rule, const cJSON *path)
{
    for (const cJSON *reach = s->routes->child; reach != NULL; reach = reach->next) {
        for (const cJSON *r = NULL; (r = next_for_app(reach, s->own, r)) != NULL;) {
            const int64_t value = value_of(r, s->setting);

            if (value != 0 && value != value_of(rule, s->setting) &&
                (path == NULL || rule_covers(reach, r, path)))
                return r;
        }
    }
    return NULL;
}

/* Find the part of `rule` that the Canary takes. Returns `rule` itself, a narrower rule of the
 * Canary that takes some of its requests, or NULL. */
static const cJSON *taken_part(const struct spread *s, const cJSON *rule)
{
    const cJSON *mine = first_of(s->own, "rules");

    if (has_path(s->own, rule))
        return rule;
    while (mine != NULL && (!rule_covers(s->own, rule, mine) || source_of(s, rule, mine)))
        mine = mine->next;
    return mine;
}

bool reach_spreads(const cJSON *own, const cJSON *routes, const cJSON *other,
                   const char *const *settings, struct strbuf *out)
{
    const cJSON *mine = first_of(own, "rules");
    cJSON *found = build_list(NULL);

    for (const cJSON *does = build_members(json_get(mine, "does")); does; does = does->next) {
        const struct spread s = {own, routes, does->string};

        if (settings != NULL && !is_one_of(s.setting, settings))
            continue;
        for (const cJSON *rule = next_for_app(other, own, NULL);
             rule && json_count(found) <= SHOWN_MAX; rule = next_for_app(other, own, rule)) {
            const bool changes = value_of(rule, s.setting) != value_of(mine, s.setting);
            const cJSON *source = changes ? source_of(&s, rule, NULL) : NULL;
            const cJSON *part = source ? taken_part(&s, rule) : NULL;

            if (part != NULL)
                build_append_once(found, build_strf("%s gets the %s of %s", json_text(part, "path"),
                                                    s.setting, json_text(source, "path")));
        }
    }
    return print_found(found, out);
}

static bool is_served_at(const cJSON *routes, const cJSON *own, struct combination c)
{
    const cJSON *reach = routes->child;

    while (reach != NULL && !leads_to_app(reach, own, c))
        reach = reach->next;
    return reach != NULL;
}

/*
 * Add to `found` the paths of `rule` that the Canary's route `own` serves at a gateway where the
 * user's `routes` do not. The mesh does not count, because its callers reach every path of the
 * Service without a route.
 */
static void add_published(cJSON *found, const cJSON *own, const cJSON *routes, const cJSON *rule)
{
    for (const cJSON *mine = first_of(own, "rules"); mine != NULL; mine = mine->next) {
        const cJSON *both = rule_covers(own, mine, rule)   ? rule
                            : rule_covers(own, rule, mine) ? mine
                                                           : NULL;

        for (const cJSON *at = both ? first_of(own, "parents") : NULL; at; at = at->next) {
            const struct combination c = {.parent = at, .rule = both};

            if (json_count(found) <= SHOWN_MAX && !parent_is_mesh(at->valuestring) &&
                applies_at(own, mine, at) && !is_served_at(routes, own, c))
                build_append_once(found, describe(c));
        }
    }
}

bool reach_publishes(const cJSON *own, const cJSON *routes, struct strbuf *out)
{
    cJSON *found = build_list(NULL);

    for (const cJSON *reach = routes->child; reach != NULL; reach = reach->next) {
        for (const cJSON *rule = NULL; (rule = next_for_app(reach, own, rule)) != NULL;)
            add_published(found, own, routes, rule);
    }
    return print_found(found, out);
}

bool reach_may_widen(const cJSON *own, const cJSON *routes)
{
    const cJSON *first = nullptr;

    for (const cJSON *reach = routes->child; reach != nullptr; reach = reach->next) {
        for (const cJSON *rule = nullptr; (rule = next_for_app(reach, own, rule)) != nullptr;) {
            first = first ? first : rule;
            if (json_get(rule, "parents") || json_get(rule, "when") ||
                reach_adds_gateway(own, reach) ||
                !json_equal(json_get(rule, "does"), json_get(first, "does")))
                return true;
        }
    }
    return false;
}
