/* Finds the Gateway API's policies that attach to the user's route or Service, and no further. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/policy_cover.h"
#include "adapters/router/attachment.h"
#include "adapters/router/reach.h"
#include "adapters/router/takeover_rules.h"

/* A route or a Service. */
struct place {
    const char *kind, *ns, *name;
    const struct node *labels;
};

/* The search among the policies of one kind. */
struct policy_search {
    const struct takeover_search *s;
    const struct attaching_kind *kind;
    struct arena *arena;
};

static const struct node *tree_of(const struct policy_search *p, const cJSON *json)
{
    return json ? or_abort(node_from_json(p->arena, p->arena, json)) : NULL;
}

static const struct node *policies_in(const struct policy_search *p, const char *ns)
{
    cJSON *list = takeover_list(p->s->t->request, &p->kind->resource, ns);
    const struct node *policies;

    if (list->child == NULL && p->kind->older.plural != NULL) {
        json_free(list);
        list = takeover_list(p->s->t->request, &p->kind->older, ns);
    }
    policies = list->child ? tree_of(p, list) : NULL;
    json_free(list);
    return policies;
}

static const char *name_of(const struct node *policy)
{
    return node_text(node_at(policy, "metadata", "name", NULL));
}

/* Get the next section of `at` that the policy names, where "" is all of it. NULL at the end. */
static const char *next_section(const struct node *policy, const struct place *at, size_t *cursor)
{
    struct attachment to;

    while (attachment_next(node_get(policy, "spec"), cursor, &to)) {
        if (is_same_text(to.kind, at->kind) && node_is(to.name, at->name) &&
            is_same_text(or_default(to.ns, at->ns), at->ns))
            return to.section;
    }
    return NULL;
}

/* Does the policy apply to all of `at`, or to its section with this name? */
static bool applies(const struct node *policy, const struct place *at, const char *section)
{
    size_t cursor = 0;

    for (const char *named; (named = next_section(policy, at, &cursor)) != NULL;) {
        if (*named == '\0' || is_same_text(named, section))
            return true;
    }
    return attachment_selects(node_get(policy, "spec"), at->kind, at->labels);
}

static bool authenticates(const struct policy_search *p, const struct node *policy)
{
    return attachment_authenticates(p->kind->resource.kind, node_get(policy, "spec"));
}

/*
 * List the names of the policies that apply to `at`, or with `only_auth` of those among them that
 * authenticate. The caller frees the list.
 */
static cJSON *names_at(const struct policy_search *p, const struct node *policies,
                       const struct place *at, const char *section, bool only_auth)
{
    cJSON *names = build_list(NULL);

    for (size_t i = 0; i < node_length(policies); i++) {
        const struct node *policy = node_item(policies, i);

        if (applies(policy, at, section) && (!only_auth || authenticates(p, policy)))
            build_append(names, build_str(name_of(policy)));
    }
    return names;
}

/* ---- policies of a route ---- */

/* Describe the Canary's route. A route that it takes over keeps its labels. */
static struct place own_route(const struct policy_search *p)
{
    const struct takeover_search *s = p->s;
    const cJSON *had = json_at(s->live, "metadata", "labels", NULL);
    const cJSON *given = json_get(s->canary->objects.service.apex, "labels");
    cJSON *labels = cJSON_IsObject(had) ? build_copy(had) : build_object(NULL);
    struct place own = {s->kind->kind, s->ns, s->apex, NULL};

    for (const cJSON *l = build_members(given); l != NULL; l = l->next)
        build_set(labels, l->string, build_copy(l));
    own.labels = tree_of(p, labels);
    json_free(labels);
    return own;
}

static void add_route_loss(const struct policy_search *p, const struct node *policy,
                           const struct place *at, const char *section)
{
    const struct takeover_search *s = p->s;

    takeover_add(
        s,
        &(struct loss_report){
            .effect = authenticates(p, policy) ? LOSS_STOPS : LOSS_ALERTS,
            .reason = "PolicyLost",
            .rule = "CM737",
            .object = {p->kind->resource.kind, at->ns, name_of(policy)},
            .edit = or_abort(arena_printf(
                p->arena, "let it, or a copy in namespace %s, name %s %s without a sectionName",
                s->ns, at->kind, s->apex))},
        "%s %s.%s is for %s%s%s%s %s, but the Canary's route takes those requests without it",
        p->kind->resource.kind, name_of(policy), at->ns, *section ? "rule " : "", section,
        *section ? " of " : "", at->kind, at->name);
}

/* `names` lists the policies of the whole route `at`, and those of the Canary's route. */
static void compare_route_policy(const struct policy_search *p, const struct node *policy,
                                 const struct place *at, const cJSON *reach,
                                 struct policy_names names)
{
    const struct takeover_search *s = p->s;
    const char *suffix = or_abort(arena_printf(p->arena, "-%s", s->apex));
    size_t cursor = 0;

    if (json_list_holds(names.after, name_of(policy)))
        return;
    if (applies(policy, at, "")) {
        if (reach_takes(reach, s->own, "") &&
            !policy_is_covered(name_of(policy), names, suffix, true))
            add_route_loss(p, policy, at, "");
        return;
    }
    for (const char *section; (section = next_section(policy, at, &cursor)) != NULL;) {
        if (reach_takes(reach, s->own, section))
            add_route_loss(p, policy, at, section);
    }
}

static void compare_route(const struct policy_search *p, const cJSON *route, const cJSON *reach)
{
    const struct place at = {p->s->kind->kind, json_text(reach, "ns"), json_text(reach, "name"),
                             tree_of(p, json_at(route, "metadata", "labels", NULL))};
    const struct node *policies = policies_in(p, at.ns);
    const struct node *own_policies;
    struct place own;

    if (policies == NULL)
        return;
    own = own_route(p);
    own_policies = policies_in(p, own.ns);
    /* A policy that only sets CORS, say, is no copy of one that authenticates. */
    for (int is_auth = 0; is_auth < 2; is_auth++) {
        const struct policy_names names = {names_at(p, policies, &at, "", is_auth),
                                           names_at(p, own_policies, &own, "", is_auth)};

        for (size_t i = 0; i < node_length(policies); i++) {
            if (authenticates(p, node_item(policies, i)) == is_auth)
                compare_route_policy(p, node_item(policies, i), &at, reach, names);
        }
        policy_names_release(names);
    }
}

static void find_route_policies(const struct policy_search *p)
{
    const struct takeover_search *s = p->s;

    for (const cJSON *reach = s->reaches->child; reach != NULL; reach = reach->next) {
        if (reach_takes(reach, s->own, ""))
            compare_route(p, json_get(s->t->routes, reach->string), reach);
    }
}

/* ---- policies of the Service ---- */

/* Return the name that the user's Service gives the Canary's port, or "". */
static const char *port_name(const struct policy_search *p)
{
    const struct takeover_search *s = p->s;
    cJSON *service = takeover_read(s->t->request, &RESOURCE_SERVICE, s->apex);
    const char *name = "";
    const cJSON *port;

    cJSON_ArrayForEach(port, json_at(service, "spec", "ports", NULL))
    {
        if (json_int(port, "port", 0) == s->canary->objects.service.port)
            name = or_abort(arena_strdup(p->arena, json_text(port, "name")));
    }
    json_free(service);
    return name;
}

/* Without a gateway among the parents, gateways keep calling the user's Service with its policies.
 */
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

static void compare_side(const struct policy_search *p, const struct node *policies,
                         const char *suffix)
{
    const struct takeover_search *s = p->s;
    const char *port = port_name(p);
    const struct place apex = {"Service", s->ns, s->apex, NULL};
    const struct place side = {"Service", s->ns,
                               or_abort(arena_printf(p->arena, "%s%s", s->apex, suffix)), NULL};
    const struct policy_names names = {
        names_at(p, policies, &apex, port, false),
        names_at(p, policies, &side, or_default(s->canary->objects.service.port_name, port),
                 false)};
    const bool stops = p->kind->is_vital && has_gateway(s);

    for (const cJSON *name = names.before->child; name != NULL; name = name->next) {
        if (!policy_is_covered(name->valuestring, names, suffix, true))
            takeover_add(
                s,
                &(struct loss_report){.effect = stops ? LOSS_STOPS : LOSS_ALERTS,
                                      .reason = "PolicyLost",
                                      .rule = "CM720",
                                      .object = {p->kind->resource.kind, s->ns, name->valuestring},
                                      .edit = "apply it to both of them"},
                "%s %s.%s is for Service %s, but the Canary routes to %s-primary and %s-canary",
                p->kind->resource.kind, name->valuestring, s->ns, s->apex, s->apex, s->apex);
    }
    policy_names_release(names);
}

static void find_service_policies(const struct policy_search *p)
{
    const struct node *policies = policies_in(p, p->s->ns);

    if (policies == NULL)
        return;
    compare_side(p, policies, "-primary");
    compare_side(p, policies, "-canary");
}

void takeover_find_policies(const struct takeover_search *s)
{
    for (const struct attaching_kind *kind = attaching_kinds; kind->resource.plural; kind++) {
        struct policy_search p = {s, kind, NULL};

        if (!kind->is_vital && s->t->primary != NULL)
            continue;
        p.arena = or_abort(arena_new_small(SIZE_MAX));
        if (kind->is_for_service)
            find_service_policies(&p);
        else
            find_route_policies(&p);
        arena_free(p.arena);
    }
}
