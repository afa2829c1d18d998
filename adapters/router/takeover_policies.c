/* Finds the policies that attach to the user's route or Service, and no further. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/objects.h"
#include "adapters/manifest/policy_cover.h"
#include "adapters/router/attachment.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover_rules.h"

/* ---- reading ---- */

struct policy {
    const char *kind, *ns, *name;
    const struct node *root, *spec;
    const struct attaching_kind *known; /* NULL if the operator does not read its kind */
    struct policy *next;
};

/* A review reads policies of any kind from `files`. The operator lists the attaching kinds. */
struct policy_reader {
    const struct router_request *request;
    const struct takeover_files *files;
    bool only_vital;
    struct arena *arena;
    struct listing {
        const char *ns;
        struct policy *first;
    } of_routes, of_services; /* the last lists */
};

static const struct node *tree_of(const struct policy_reader *r, const cJSON *json)
{
    return json ? or_abort(node_from_json(r->arena, r->arena, json)) : nullptr;
}

static bool is_service(const struct takeover_place *at)
{
    return is_same_text(at->kind, "Service");
}

/* Append a copy of `policy`, unless the list has that object. Returns the link that follows it. */
static struct policy **append(const struct policy_reader *r, struct policy **list,
                              struct policy policy)
{
    while (*list != nullptr && (*list)->root != policy.root)
        list = &(*list)->next;
    if (*list == nullptr) {
        policy.next = nullptr;
        *list = or_abort(arena_alloc(r->arena, sizeof policy));
        **list = policy;
    }
    return &(*list)->next;
}

static struct policy policy_of(const struct node *root, const char *kind, const char *ns,
                               const struct takeover_place *at)
{
    const struct attaching_kind *known = attaching_kinds;

    while (known->resource.kind != nullptr &&
           (!is_same_text(known->resource.kind, kind) || known->is_for_service != is_service(at)))
        known++;
    return (struct policy){.kind = kind,
                           .ns = ns,
                           .name = node_text(node_at(root, "metadata", "name", nullptr)),
                           .root = root,
                           .spec = node_get(root, "spec"),
                           .known = known->resource.kind ? known : nullptr};
}

static const struct node *list_kind(const struct policy_reader *r,
                                    const struct attaching_kind *kind, const char *ns)
{
    cJSON *list = takeover_list(r->request, &kind->resource, ns);
    const struct node *policies;

    if (list->child == nullptr && kind->older.plural != nullptr) {
        json_free(list);
        list = takeover_list(r->request, &kind->older, ns);
    }
    policies = list->child ? tree_of(r, list) : nullptr;
    json_free(list);
    return policies;
}

/* List the policies in the namespace of `at` whose kind is for such a place. */
static const struct policy *list_namespace(struct policy_reader *r, const struct takeover_place *at)
{
    struct listing *last = is_service(at) ? &r->of_services : &r->of_routes;
    struct policy **end = &last->first;

    if (is_same_text(last->ns, at->ns))
        return last->first;
    *last = (struct listing){at->ns, nullptr};
    for (const struct attaching_kind *kind = attaching_kinds; kind->resource.plural; kind++) {
        const bool is_read =
            kind->is_for_service == is_service(at) && (kind->is_vital || !r->only_vital);
        const struct node *policies = is_read ? list_kind(r, kind, at->ns) : nullptr;

        for (size_t i = 0; i < node_length(policies); i++)
            end = append(r, end, policy_of(node_item(policies, i), kind->resource.kind, at->ns, at));
    }
    return last->first;
}

/* Get the policy's next reference to `at`, or to one of its sections. False at the end. */
static bool next_reference(const struct policy *policy, const struct takeover_place *at,
                           size_t *cursor, struct attachment *ret_to)
{
    while (attachment_next(policy->spec, cursor, ret_to)) {
        if (is_same_text(ret_to->kind, at->kind) && node_is(ret_to->name, at->name) &&
            namespaces_fit(or_default(ret_to->ns, policy->ns), at->ns))
            return true;
    }
    return false;
}

static const struct node *selector_of(const struct policy *policy, const struct takeover_place *at)
{
    return namespaces_fit(policy->ns, at->ns)
               ? attachment_selector(policy->spec, at->kind, at->labels)
               : nullptr;
}

/*
 * Find the name or the selector by which the policy applies to all of `at`, or to its section with
 * this name. A NULL `section` means any. Returns NULL if the policy does not apply.
 */
static const struct node *find_link(const struct policy *policy, const struct takeover_place *at,
                                    const char *section)
{
    struct attachment to;

    for (size_t cursor = 0; next_reference(policy, at, &cursor, &to);) {
        if (section == nullptr || *to.section == '\0' || is_same_text(to.section, section))
            return to.name;
    }
    return selector_of(policy, at);
}

static void add_from_files(const struct policy_reader *r, struct policy **list,
                           const struct takeover_place *at, const char *name)
{
    for (auto o = takeover_find(r->files, at->ns, at->kind, name); o->root != nullptr; o++) {
        const struct policy policy = policy_of(o->root, node_text(node_get(o->root, "kind")),
                                               or_default(o->ns, at->ns), at);

        if (find_link(&policy, at, nullptr) != nullptr)
            append(r, list, policy);
    }
}

/* List the policies that apply to `at`, or to a part of it. */
static const struct policy *policies_at(struct policy_reader *r, const struct takeover_place *at)
{
    struct policy *list = nullptr;

    if (r->files != nullptr) {
        add_from_files(r, &list, at, at->name);
        if (!is_service(at))
            add_from_files(r, &list, at, KEY_BY_LABELS);
        return list;
    }
    for (const struct policy *policy = list_namespace(r, at); policy; policy = policy->next) {
        if (find_link(policy, at, nullptr) != nullptr)
            append(r, &list, *policy);
    }
    return list;
}

/* ---- what is carried over ---- */

/* The policies of a route or a Service, and the section that counts, as for find_link(). */
struct attached {
    struct takeover_place at;
    const char *section;
    const struct policy *first;
};

static struct attached attached_to(struct policy_reader *r, struct takeover_place at,
                                   const char *section)
{
    return (struct attached){at, section, policies_at(r, &at)};
}

static bool authenticates(const struct policy *policy)
{
    return attachment_authenticates(policy->kind, policy->spec);
}

/*
 * List the names of the policies that could stand in for `like`. A policy that only sets CORS, say,
 * is no copy of one that authenticates. The caller frees the list.
 */
static cJSON *names_like(const struct attached *all, const struct policy *like)
{
    cJSON *names = build_list(nullptr);

    for (const struct policy *policy = all->first; policy != nullptr; policy = policy->next) {
        if (is_same_text(policy->kind, like->kind) && find_link(policy, &all->at, all->section) &&
            (authenticates(policy) || !authenticates(like)))
            build_append_once(names, build_str(policy->name));
    }
    return names;
}

/*
 * Does the policy apply `after` the takeover too? A copy counts, with `suffix` in its name or under
 * another name, unless the policy was for only one rule of a route.
 */
static bool is_carried_over(const struct policy *policy, const struct attached *before,
                            const struct attached *after, const char *suffix)
{
    const struct policy_names names = {names_like(before, policy), names_like(after, policy)};
    const bool is_carried = find_link(policy, &before->at, before->section)
                                ? policy_is_covered(policy->name, names, suffix, true)
                                : json_list_holds(names.after, policy->name);

    policy_names_release(names);
    return is_carried;
}

static bool follows_route(const struct policy_reader *r, const struct policy *policy,
                          const struct attached *before, const struct attached *after)
{
    return is_carried_over(policy, before, after,
                           or_abort(arena_printf(r->arena, "-%s", after->at.name)));
}

/* ---- advice that moves requests ---- */

static cJSON *list_left(struct policy_reader *r, struct takeover_place from,
                        struct takeover_place to)
{
    const struct attached before = attached_to(r, from, "");
    const struct attached after =
        before.first && to.name ? attached_to(r, to, "") : (struct attached){};
    cJSON *left = build_list(nullptr);

    for (const struct policy *policy = before.first; policy != nullptr; policy = policy->next) {
        if (after.first == nullptr || !follows_route(r, policy, &before, &after))
            build_append_once(left, build_strf("%s %s", policy->kind, policy->name));
    }
    return left;
}

cJSON *takeover_policies_left(const struct takeover_files *files, struct takeover_place from,
                              struct takeover_place to)
{
    struct policy_reader r = {.files = files, .arena = or_abort(arena_new_small(SIZE_MAX))};
    cJSON *left = list_left(&r, from, to);

    arena_free(r.arena);
    return left;
}

static struct takeover_place place_of(const struct policy_reader *r, const char *kind,
                                      const cJSON *route)
{
    const struct loss_object o = loss_object_of(route);

    return (struct takeover_place){kind, o.ns, o.name,
                                   tree_of(r, json_at(route, "metadata", "labels", nullptr))};
}

static void warn_of_move(struct policy_reader *r, struct takeover_place route, struct strbuf *advice)
{
    const bool has_policies = is_same_text(route.kind, RESOURCE_GATEWAY_V1_HTTPROUTE.kind) ||
                              is_same_text(route.kind, RESOURCE_GATEWAY_V1_GRPCROUTE.kind);
    cJSON *left;

    if (!has_policies)
        return;
    left = list_left(r, route, (struct takeover_place){});
    if (left->child != nullptr) {
        strbuf_adds(advice, "; before you move a rule to another route, attach");
        for (const cJSON *policy = left->child; policy != nullptr; policy = policy->next)
            strbuf_addf(advice, "%s %s", policy == left->child ? "" : " and", policy->valuestring);
        strbuf_adds(advice, " to that route too");
    }
    json_free(left);
}

void takeover_warn_of_move(const struct takeover_files *files, struct takeover_place route,
                           struct strbuf *advice)
{
    struct policy_reader r = {.files = files, .arena = or_abort(arena_new_small(SIZE_MAX))};

    warn_of_move(&r, route, advice);
    arena_free(r.arena);
}

void takeover_complete_edit(const struct router_request *q, const struct takeover_files *files,
                            const cJSON *route, struct strbuf *edit)
{
    struct policy_reader r = {q, files, .arena = or_abort(arena_new_small(SIZE_MAX))};

    warn_of_move(&r, place_of(&r, json_text(route, "kind"), route), edit);
    arena_free(r.arena);
}

/* ---- policies of a route ---- */

struct policy_search {
    const struct takeover_search *s;
    struct policy_reader reader;
};

static struct loss_report report_of(const struct policy_search *p, const struct policy *policy,
                                    const struct node *link, bool stops)
{
    const enum loss_effect effect = stops ? LOSS_STOPS : LOSS_ALERTS;

    return (struct loss_report){.effect = policy->known ? effect : LOSS_POSSIBLE,
                                .reason = "PolicyLost",
                                .object = {policy->kind, policy->ns, policy->name},
                                .field = takeover_field_of(p->reader.arena, policy->root, link)};
}

/* Describe the Canary's route. A route that it takes over keeps its labels. */
static struct takeover_place own_route(const struct policy_search *p)
{
    const struct takeover_search *s = p->s;
    const cJSON *had = json_at(s->live, "metadata", "labels", nullptr);
    const cJSON *given = json_get(s->canary->objects.service.apex, "labels");
    cJSON *labels = cJSON_IsObject(had) ? build_copy(had) : build_object(nullptr);
    struct takeover_place own = {s->kind->kind, s->ns, s->apex, nullptr};

    for (const cJSON *l = build_members(given); l != nullptr; l = l->next)
        build_set(labels, l->string, build_copy(l));
    own.labels = tree_of(&p->reader, labels);
    json_free(labels);
    return own;
}

static void add_route_loss(const struct policy_search *p, const struct policy *policy,
                           const struct takeover_place *at, const struct node *link,
                           const char *section)
{
    const struct takeover_search *s = p->s;
    struct loss_report report = report_of(p, policy, link, authenticates(policy));

    report.rule = "CM737";
    report.edit = or_abort(arena_printf(
        p->reader.arena, "let it, or a copy in namespace %s, name %s %s without a sectionName",
        s->ns, s->kind->kind, s->apex));
    if (link == selector_of(policy, at) && is_same_text(at->ns, s->ns))
        report.hint = "write the labels that it selects into spec.service.apex.labels";
    takeover_add(
        s, &report,
        "%s %s.%s is for %s%s%s%s %s, but the Canary's route takes those requests without it",
        policy->kind, policy->name, policy->ns, *section ? "rule " : "", section,
        *section ? " of " : "", at->kind, at->name);
}

/* Compare the route `at` with the Canary's. Without `reach`, the Canary takes all its rules. */
static void compare_route(struct policy_search *p, struct takeover_place at, const cJSON *reach)
{
    const struct attached before = attached_to(&p->reader, at, "");
    const struct attached after =
        before.first ? attached_to(&p->reader, own_route(p), "") : (struct attached){};

    for (const struct policy *policy = before.first; policy != nullptr; policy = policy->next) {
        const struct node *whole = find_link(policy, &at, "");
        struct attachment to;

        if (follows_route(&p->reader, policy, &before, &after))
            continue;
        if (whole != nullptr)
            add_route_loss(p, policy, &at, whole, "");
        for (size_t cursor = 0; whole == nullptr && next_reference(policy, &at, &cursor, &to);) {
            if (reach == nullptr || reach_takes(reach, p->s->own, to.section))
                add_route_loss(p, policy, &at, to.name, to.section);
        }
    }
}

/* An HTTPRoute can take the requests of a GRPCRoute, and the other way round. */
static void review_other_kind(struct policy_search *p)
{
    const struct takeover_search *s = p->s;
    const bool is_http = is_same_text(s->kind->kind, RESOURCE_GATEWAY_V1_HTTPROUTE.kind);
    const struct resource *kind =
        is_http ? &RESOURCE_GATEWAY_V1_GRPCROUTE : &RESOURCE_GATEWAY_V1_HTTPROUTE;

    for (auto o = takeover_find(s->t->files, s->ns, KEY_ROUTE_TO_SERVICE, s->apex); o->root; o++) {
        const struct takeover_place at = takeover_place_of(o->root, or_default(o->ns, s->ns));
        cJSON *reach = takeover_is_kind(o->root, kind)
                           ? reach_of_route(o->root, is_http ? ROUTE_GRPC : ROUTE_HTTP, at.ns)
                           : nullptr;

        if (reach != nullptr && reach_takes(reach, s->own, ""))
            compare_route(p, at, reach);
        json_free(reach);
    }
}

static void find_route_policies(struct policy_search *p)
{
    const struct takeover_search *s = p->s;

    for (const cJSON *reach = s->reaches->child; reach != nullptr; reach = reach->next) {
        const cJSON *route = json_get(s->t->routes, reach->string);

        if (reach_takes(reach, s->own, ""))
            compare_route(p, place_of(&p->reader, s->kind->kind, route), reach);
    }
    if (s->t->files == nullptr)
        return;
    /* The files may lack the route that is taken over, but a policy shows that it has a rule. */
    compare_route(p, own_route(p), nullptr);
    review_other_kind(p);
}

/* ---- policies of the Service ---- */

/*
 * Return the name that the user's Service gives the Canary's port, or "". Returns NULL if the files
 * of a review lack the Service.
 */
static const char *port_name(const struct policy_search *p)
{
    const struct takeover_search *s = p->s;
    cJSON *service = takeover_read(s->t->request, &RESOURCE_SERVICE, s->apex);
    const char *name = service == nullptr && s->t->files != nullptr ? nullptr : "";
    const cJSON *port;

    cJSON_ArrayForEach(port, json_at(service, "spec", "ports", nullptr))
    {
        if (json_int(port, "port", 0) == s->canary->objects.service.port)
            name = or_abort(arena_strdup(p->reader.arena, json_text(port, "name")));
    }
    json_free(service);
    return name;
}

/* Without a gateway among the parents, gateways keep calling the user's Service. */
static bool has_gateway(const struct takeover_search *s)
{
    const cJSON *parent;

    cJSON_ArrayForEach(parent, s->canary->objects.service.gateway_refs)
    {
        if (!is_same_text(json_text(parent, "kind"), "Service"))
            return true;
    }
    return false;
}

static void compare_side(struct policy_search *p, const struct attached *before, const char *suffix)
{
    const struct takeover_search *s = p->s;
    const char *name = or_abort(arena_printf(p->reader.arena, "%s%s", s->apex, suffix));
    const struct attached after =
        attached_to(&p->reader, (struct takeover_place){"Service", s->ns, name, nullptr},
                    or_default(s->canary->objects.service.port_name, before->section));

    for (const struct policy *policy = before->first; policy != nullptr; policy = policy->next) {
        const struct node *link = find_link(policy, &before->at, before->section);
        struct loss_report report;

        if (link == nullptr || is_carried_over(policy, before, &after, suffix))
            continue;
        report =
            report_of(p, policy, link, policy->known && policy->known->is_vital && has_gateway(s));
        report.rule = "CM720";
        report.edit = "apply it to both of them";
        takeover_add(
            s, &report,
            "%s %s.%s is for Service %s, but the Canary routes to %s-primary and %s-canary",
            policy->kind, policy->name, policy->ns, s->apex, s->apex, s->apex);
    }
}

static void find_service_policies(struct policy_search *p)
{
    struct attached before = attached_to(
        &p->reader, (struct takeover_place){"Service", p->s->ns, p->s->apex, nullptr}, nullptr);

    if (before.first == nullptr)
        return;
    before.section = port_name(p);
    compare_side(p, &before, "-primary");
    compare_side(p, &before, "-canary");
}

bool takeover_has_attached_policies(const struct resource *route_kind)
{
    return route_kind && is_same_text(route_kind->group, RESOURCE_GATEWAY_V1_HTTPROUTE.group);
}

void takeover_find_policies(const struct takeover_search *s)
{
    const struct takeover *t = s->t;
    const bool is_gateway_api = takeover_has_attached_policies(s->kind);
    struct policy_search p = {s, {t->request, t->files, .only_vital = t->primary != nullptr}};

    /* Every router bypasses the Service, but the operator reads only the Gateway API's policies. */
    if (!is_gateway_api && (t->files == nullptr || s->canary->spec.provider_is_kubernetes))
        return;
    p.reader.arena = or_abort(arena_new_small(SIZE_MAX));
    if (is_gateway_api)
        find_route_policies(&p);
    find_service_policies(&p);
    arena_free(p.reader.arena);
}
