/*
 * Runs the operator's search for what a takeover loses, and gives each loss its file and line. The
 * rules, their ids and their texts are in adapters/.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/workload/review.h"
#include "tools/check/cross/given.h"
#include "tools/check/state.h"

/* ---- the Canary ---- */

/* Copy the top level of a map to scratch memory, without the members that have these names. */
static struct node *without(struct check *c, const struct node *map, const char *const *names)
{
    struct node *copy = arena_take(check_scratch(c), sizeof *copy);
    struct member *members =
        arena_take(check_scratch(c), (node_member_count(map) + 1) * sizeof *members);
    size_t count = 0;

    if (copy == nullptr || members == nullptr)
        return nullptr;
    *copy = *map;
    for (size_t i = 0; i < node_member_count(map); i++) {
        if (!is_one_of(map->u.map.members[i].key, names))
            members[count++] = map->u.map.members[i];
    }
    copy->u.map.members = members;
    copy->u.map.count = count;
    return copy;
}

/* Let the member of `map` that has the value `old` have `new`, unless that is NULL. */
static void replace(struct node *map, const struct node *old, struct node *new)
{
    for (size_t i = 0; new != nullptr && i < node_member_count(map); i++) {
        if (map->u.map.members[i].value == old)
            map->u.map.members[i].value = new;
    }
}

const struct node *cross_keep_canary(struct cross *x, struct check *c, const struct canary_view *v,
                                     uint32_t line_base)
{
    static const char *const left_out[] = {"apiVersion", "kind",   "status", "metrics",
                                           "webhooks",   "alerts", nullptr};
    struct node *root = without(c, v->root, left_out);
    struct node *spec = node_member_count(v->spec) > 0 ? without(c, v->spec, left_out) : nullptr;

    if (v->analysis != nullptr)
        replace(spec, v->analysis, without(c, v->analysis, left_out));
    replace(root, v->spec, spec);
    x->failed |= root == nullptr;
    return cross_copy_node(x, root, line_base);
}

/* Read the Canary as the operator would. Other rules report what is wrong with it. */
static bool read_canary(const struct given_reader *r, struct canary *ret_canary)
{
    const struct canary_options options = {.mesh_provider = cross_text(r->p->x, r->cd->provider),
                                           .deviations = PROFILE_DEFAULT,
                                           .lenient = true};
    const struct document doc = {.file = "", .root = (struct node *)(uintptr_t)r->cd->root};
    struct arena *arena = check_scratch(r->p->c);
    struct diags unused;

    diags_init(&unused, arena);
    (void)canary_read(arena, &unused, &doc, &options, ret_canary);
    diags_release(&unused);
    ret_canary->spec.ns = r->ns;
    return !arena_failed(arena);
}

/* ---- findings ---- */

bool cross_has_reported(const struct pass *p, enum rule_id rule, const struct given *o)
{
    for (size_t i = p->first_finding; i < p->c->count; i++) {
        const struct finding *f = &p->c->items[i];

        if (f->rule == rule &&
            (o == nullptr || (p->c->item_files[i] == o->seat.file && f->line >= o->root->line &&
                              f->line <= o->root->end_line)))
            return true;
    }
    return false;
}

/* A loss without a known id must still be shown. */
static enum rule_id rule_of(const struct takeover_loss *loss)
{
    const struct check_rule *rule =
        loss->rule ? check_rule_find(loss->rule, strlen(loss->rule)) : nullptr;

    return rule ? (enum rule_id)(rule - check_rules) : CM722;
}

/* Find the object of a loss. That is the Canary, unless the loss names another in the files. */
static struct given object_of_loss(const struct given_reader *r, const struct takeover_loss *loss)
{
    const struct given *o = loss->kind ? given_find_shown(r, loss) : nullptr;

    return o ? *o : (struct given){.root = r->cd->root, .seat = r->cd->seat};
}

/* Findings about a whole section of a Canary, such as .spec.service, stand at its name. */
static const struct node *node_of_loss(const struct given *o, const char *field)
{
    const bool is_section =
        o->kind == 0 && starts_with(field, ".spec.") && !strchr(field + strlen(".spec."), '.');
    const struct node *at = is_section ? nullptr : given_field(o->root, field);

    at = at ? at : node_at(o->root, "metadata", "name", nullptr);
    return at ? at : o->root;
}

/* Describe a loss without a namespace that is a variable, since such findings are dropped. */
static const char *description_of(const struct given_reader *r, const struct takeover_loss *loss)
{
    const char *what = or_default(loss->what, loss->text);
    const char *ns = check_has_variable(r->ns) ? check_text(r->p->c, ".%s", r->ns) : nullptr;

    for (const char *at; ns != nullptr && (at = strstr(what, ns)) != nullptr;)
        what = check_text(r->p->c, "%.*s%s", (int)(at - what), what, at + strlen(ns));
    return what;
}

static void report(const struct given_reader *r, const struct takeover_loss *loss)
{
    struct pass *p = r->p;
    const struct given o = object_of_loss(r, loss);
    const enum rule_id rule = rule_of(loss);
    const char *field = or_default(loss->field, ".metadata.name");
    const struct node *at = node_of_loss(&o, field);
    const char *what = description_of(r, loss);

    if (rule == CM734 && check_has_variable(what)) /* such hosts and paths may well be equal */
        return;
    if (o.kind != 0)
        cross_use(p->x, loss->kind, &o.seat, o.ns, o.name);
    check_find_about(
        p->c, caused_by(cross_text(p->x, r->cd->name)), check_rules[rule].severity, rule,
        o.seat.file, at->line, at->col, check_text(p->c, "%s", field),
        loss->hint ? cross_suitable_hint(p, r->cd, check_text(p->c, "%s", loss->hint)) : nullptr,
        what);
}

/* Has another rule named this loss in more detail, or does the operator copy its policy? */
static bool is_settled(const struct given_reader *r, const struct takeover_loss *loss,
                       struct copied_policies *copies)
{
    const struct given o = object_of_loss(r, loss);

    return cross_has_reported(r->p, rule_of(loss), &o) ||
           cross_copies_judge_object(copies, o.root) == CROSS_COPIED;
}

static void report_all(const struct given_reader *r, const struct losses *found,
                       struct copied_policies *copies)
{
    bool *settled = arena_alloc(check_scratch(r->p->c), found->count + 1);

    /* One object may have several losses, so ask about all of them before the first report. */
    for (size_t i = 0; settled != nullptr && i < found->count; i++)
        settled[i] = is_settled(r, &found->items[i], copies);
    for (size_t i = 0; settled != nullptr && i < found->count; i++) {
        if (!settled[i])
            report(r, &found->items[i]);
    }
}

/* ---- the search ---- */

static uint64_t no_randomness(void *)
{
    return 0;
}

static void review(struct given_reader *r, const struct canary *canary, struct losses *found)
{
    const struct canary_record *cd = r->cd;
    const struct summary *target =
        check_has_template(cd->target_kind) ? cross_target(r->p->x, cd) : nullptr;
    const struct version_label label =
        target ? cross_version_label(target) : (struct version_label){};
    const struct router_options options = {.selector_label = label.key,
                                           .selector_value = label.value,
                                           .deviations = PROFILE_DEFAULT,
                                           .random = no_randomness,
                                           .list = given_reader_list,
                                           .list_self = r};
    const struct node *annotations = node_at(cd->root, "metadata", "annotations", nullptr);
    cJSON *object = build_object(
        "metadata",
        build_object("name", build_str(canary->spec.name), "namespace", build_str(r->ns),
                     "annotations", annotations ? node_to_json(annotations) : nullptr, nullptr),
        nullptr);
    cJSON *workload = given_show_summary(r, target);

    takeover_review(&(struct router_request){canary, object, &options, &r->world}, &r->files,
                    workload, found);
    workload_review(&(struct workload_review){canary, cd->ns != 0, workload, label.key, label.value,
                                              &r->world, given_reader_list_any},
                    found);
    json_free(workload);
    json_free(object);
}

void cross_check_losses(struct pass *p, const struct canary_record *cd,
                        struct copied_policies *copies)
{
    struct losses found = {.keeps_each_place = true};
    struct given_reader r;
    struct canary canary;

    if (p->x->given.count == 0 || cd->in_place || cd->apex == 0)
        return;
    given_reader_init(&r, p, cd);
    if (read_canary(&r, &canary))
        review(&r, &canary, &found);
    report_all(&r, &found, copies);
    losses_release(&found);
    given_reader_release(&r);
}

/* ---- hints that move requests to another route ---- */

const char *cross_hint_for_removal(struct pass *p, const struct canary_record *cd,
                                   const struct route_record *route, const char *hint)
{
    struct takeover_place from = takeover_place_of(route->root, cross_text(p->x, route->ns));
    struct takeover_place to = {json_text(cd->reach, "kind"), nullptr, cross_text(p->x, cd->apex),
                                node_at(cd->service, "apex", "labels", nullptr)};
    struct given_reader r;
    cJSON *left;

    given_reader_init(&r, p, cd);
    from.ns = or_default(from.ns, r.ns);
    to.ns = r.ns;
    left = takeover_policies_left(&r.files, from, to);
    for (const cJSON *policy = left->child; policy != nullptr; policy = policy->next)
        hint = is_same_text(from.ns, to.ns)
                   ? check_text(p->c, "%s; %s attaches to it, and must first name %s %s too", hint,
                                policy->valuestring, to.kind, to.name)
                   : check_text(p->c,
                                "%s; %s attaches to it, and a copy in namespace %s must first name "
                                "%s %s",
                                hint, policy->valuestring, to.ns, to.kind, to.name);
    json_free(left);
    given_reader_release(&r);
    return hint;
}

const char *cross_hint_for_move(struct pass *p, const struct canary_record *cd,
                                const struct node *route, const char *ns, const char *hint)
{
    struct strbuf warning = STRBUF_INIT;
    struct given_reader r;

    given_reader_init(&r, p, cd);
    takeover_warn_of_move(&r.files, takeover_place_of(route, ns), &warning);
    if (warning.len > 0)
        hint = check_text(p->c, "%s%s", hint, strbuf_str(&warning));
    strbuf_release(&warning);
    given_reader_release(&r);
    return hint;
}
