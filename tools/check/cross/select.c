/*
 * What no longer fits once a rollout has begun: CM716 to CM718, CM720, CM721, CM724 to CM726. The
 * pods of the primary bear another value of the label that tells versions apart, shop-primary in
 * the place of shop, and between rollouts there are no others. Who selects `app: shop` selects
 * nobody.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"

/* ---- reading ---- */

static bool tells_versions(const char *key)
{
    return strcmp(key, "app") == 0 || strcmp(key, "name") == 0 ||
           strcmp(key, "app.kubernetes.io/name") == 0;
}

/* Cilium may say where a label comes from. */
static const char *without_source(const char *key)
{
    return strncmp(key, "k8s:", 4) == 0 || strncmp(key, "any:", 4) == 0 ? key + 4 : key;
}

static bool lists(const struct node *values, const char *value)
{
    for (size_t i = 0; i < values->u.list.count; i++)
        if (strcmp(node_text(values->u.list.items[i]), value) == 0)
            return true;
    return false;
}

/* A selector while it is read. */
struct reading {
    struct cross *x;
    struct selection s;
    struct strbuf words; /* " a=b " */
    bool unclear;        /* asks for more than equal labels */
};

static void push(struct reading *r, const char *key, const char *value)
{
    struct strbuf pair = STRBUF_INIT;

    strbuf_addf(&pair, "%s=%s", key, value);
    r->s.pair = cross_name(r->x, strbuf_str(&pair));
    cross_push(r->x, &r->x->selections, &r->s);
    strbuf_release(&pair);
}

/* { key: app, operator: In, values: [shop, shop-primary] } fits both versions. */
static void read_expression(struct reading *r, const struct node *e, bool collect)
{
    const struct node *values = node_get(e, "values");
    const char *key = without_source(node_text(node_get(e, "key")));

    if (!node_is(node_get(e, "operator"), "In") || !values || values->kind != NODE_LIST) {
        r->unclear = true;
        return;
    }
    if (!tells_versions(key)) {
        r->unclear = r->unclear || values->u.list.count != 1;
        if (collect && values->u.list.count == 1)
            strbuf_addf(&r->words, "%s=%s ", key, node_text(values->u.list.items[0]));
        return;
    }
    for (size_t i = 0; !collect && i < values->u.list.count; i++) {
        const char *value = node_text(values->u.list.items[i]);
        struct strbuf primary = STRBUF_INIT;

        strbuf_addf(&primary, "%s-primary", value);
        if (!lists(values, strbuf_str(&primary)))
            push(r, key, value);
        strbuf_release(&primary);
    }
}

void cross_read_selector(struct cross *x, const struct selection *like, const struct node *n,
                         uint32_t line_base)
{
    const struct node *expressions = node_get(n, "matchExpressions");
    const bool is_flat =
        like->kind == KIND_OTHER || (like->foreign && !expressions && !node_get(n, "matchLabels"));
    const struct node *labels = is_flat ? n : node_get(n, "matchLabels");
    struct reading r = {.x = x, .s = *like, .words = STRBUF_INIT};

    if (!n || n->kind != NODE_MAP)
        return;
    r.s.line = n->line + line_base;
    r.s.col = n->col > UINT16_MAX ? UINT16_MAX : (uint16_t)n->col;
    strbuf_addc(&r.words, ' ');
    for (int pass = 0; pass < 2; pass++) {
        for (size_t i = 0; labels && labels->kind == NODE_MAP && i < labels->u.map.count; i++) {
            const struct member *m = &labels->u.map.members[i];
            const char *key = without_source(m->key);

            if (strcmp(key, "io.kubernetes.pod.namespace") == 0) /* Cilium's, on every pod */
                r.s.ns = cross_name(x, node_text(m->value));
            else if (pass == 0)
                strbuf_addf(&r.words, "%s=%s ", key, node_text(m->value));
            else if (tells_versions(key))
                push(&r, key, node_text(m->value));
        }
        for (size_t i = 0; expressions && expressions->kind == NODE_LIST && !r.unclear &&
                           i < expressions->u.list.count;
             i++)
            read_expression(&r, expressions->u.list.items[i], pass == 0);
        if (r.unclear)
            break;
        r.s.words = cross_name(x, strbuf_str(&r.words));
    }
    strbuf_release(&r.words);
}

/* Who is let in or out, as far as it is of this namespace. */
static void read_peers(struct cross *x, const struct selection *like, const struct node *rules,
                       const char *direction, uint32_t line_base)
{
    for (size_t i = 0; rules && rules->kind == NODE_LIST && i < rules->u.list.count; i++) {
        const struct node *peers = node_get(rules->u.list.items[i], direction);

        for (size_t k = 0; peers && peers->kind == NODE_LIST && k < peers->u.list.count; k++)
            if (!node_get(peers->u.list.items[k], "namespaceSelector"))
                cross_read_selector(x, like, node_get(peers->u.list.items[k], "podSelector"),
                                    line_base);
    }
}

void cross_read_selectors(struct cross *x, enum object_kind kind, const struct node *root,
                          const struct summary *o, uint32_t line_base)
{
    struct selection s = {.ns = o->ns, .name = o->name, .seat = o->seat, .kind = (uint8_t)kind};
    const struct node *spec = node_get(root, "spec");

    if (kind == KIND_SERVICE)
        s.kind = KIND_OTHER;
    cross_read_selector(x, &s, node_get(spec, kind == KIND_POLICY ? "podSelector" : "selector"),
                        line_base);
    if (kind != KIND_POLICY)
        return;
    s.peer = true;
    read_peers(x, &s, node_get(spec, "ingress"), "from", line_base);
    read_peers(x, &s, node_get(spec, "egress"), "to", line_base);
}

/* `host` is "shop", "shop.prod" or "shop.prod.svc.cluster.local". */
static void attach(struct cross *x, struct selection s, const struct node *host, uint32_t line_base)
{
    char name[256], *ns, *rest;

    snprintf(name, sizeof name, "%s", node_text(host));
    ns = strchr(name, '.');
    rest = ns ? strchr(ns + 1, '.') : NULL;
    if (!host || !*name || (rest && strncmp(rest, ".svc", 4) != 0))
        return;
    if (rest)
        *rest = 0;
    if (ns) {
        *ns = 0;
        s.ns = cross_name(x, ns + 1);
    }
    s.pair = cross_name(x, name);
    s.line = host->line + line_base;
    s.col = host->col > UINT16_MAX ? UINT16_MAX : (uint16_t)host->col;
    cross_push(x, &x->selections, &s);
}

void cross_read_attachment(struct cross *x, const char *kind, const struct node *root,
                           struct selection s, uint32_t line_base)
{
    const struct node *spec = node_get(root, "spec"), *list = node_get(spec, "targetRefs");
    size_t count = list && list->kind == NODE_LIST ? list->u.list.count : 0;

    s.kind = KIND_SERVICE;
    s.words = cross_name(x, kind);
    s.name = cross_name(x, node_text(node_at(root, "metadata", "name", NULL)));
    if (node_get(spec, "trafficPolicy"))
        attach(x, s, node_get(spec, "host"), line_base);
    for (size_t i = 0; i <= count; i++) {
        const struct node *ref = i < count ? list->u.list.items[i] : node_get(spec, "targetRef");

        if (node_is(node_get(ref, "kind"), "Service"))
            attach(x, s, node_get(ref, "name"), line_base);
    }
}

/* ---- who is missed ---- */

static int compare_selections(const void *a, const void *b)
{
    const struct selection *x = a, *y = b;

    if (x->pair != y->pair)
        return x->pair < y->pair ? -1 : 1;
    if (x->ns != y->ns)
        return x->ns < y->ns ? -1 : 1;
    if (x->seat.file != y->seat.file)
        return x->seat.file < y->seat.file ? -1 : 1;
    if (x->line != y->line)
        return x->line < y->line ? -1 : 1;
    return x->col < y->col ? -1 : x->col > y->col;
}

static size_t first_of(const struct cross *x, uint32_t pair, uint32_t ns)
{
    const struct selection *all = x->selections.items;
    size_t low = 0, high = x->selections.count;

    while (low < high) {
        size_t mid = low + (high - low) / 2;

        if (all[mid].pair < pair || (all[mid].pair == pair && all[mid].ns < ns))
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

/* A rollout, and the pods it moves. */
struct moved {
    const struct canary_record *canary;
    const struct summary *target;
    const char *pair, *primary; /* "app=shop", "app=shop-primary" */
};

static bool concerns(struct pass *p, const struct moved *m, const struct selection *s)
{
    const char *labels =
        cross_text(p->x, m->target->workload.pod_labels ? m->target->workload.pod_labels
                                                        : m->target->workload.selector);

    return cross_first_missing(p, cross_text(p->x, s->words), labels) == NULL &&
           cross_belongs(p->x, m->canary, &s->seat);
}

/* Is the primary selected by another object of that kind, or by another peer of the same one? */
static bool is_covered(struct pass *p, const struct moved *m, const struct selection *s)
{
    const struct selection *all = p->x->selections.items;
    const uint32_t pair = cross_known_name(p->x, m->primary);

    for (size_t i = first_of(p->x, pair, 0); i < p->x->selections.count && all[i].pair == pair; i++)
        if (all[i].kind == s->kind && all[i].foreign == s->foreign && all[i].peer == s->peer &&
            same_namespace(all[i].ns, s->ns) && (!s->peer || all[i].name == s->name))
            return true;
    return false;
}

static void report(struct pass *p, const struct moved *m, const struct selection *s)
{
    const enum rule_id rule = s->kind == KIND_BUDGET ? CM716 : CM717;
    const char *key = check_text(p->c, "%.*s", (int)strcspn(m->pair, "="), m->pair),
               *value = strchr(m->pair, '=') + 1;

    check_find_at(
        p->c, check_rules[rule].severity, rule, s->seat.file, s->line, s->col,
        s->peer                  ? ".spec"
        : s->kind == KIND_BUDGET ? ".spec.selector"
                                 : ".spec.podSelector",
        check_text(p->c,
                   "write matchExpressions: [{key: %s, operator: In, values: [%s, %s-primary]}]",
                   key, value, value),
        check_text(p->c,
                   s->peer                  ? "%s %s lets %s through, but the primary of Canary "
                                              "%s has %s: it is shut out"
                   : s->kind == KIND_BUDGET ? "%s %s asks for %s, but the primary of Canary %s has "
                                              "%s: it is not protected"
                                            : "%s %s asks for %s, but the primary of Canary %s has "
                                              "%s: the policy does not cover it",
                   cross_kind_word((enum object_kind)s->kind), cross_text(p->x, s->name), m->pair,
                   cross_text(p->x, m->canary->name), m->primary));
}

static void report_foreign(struct pass *p, const struct moved *m, const struct selection *s)
{
    const enum rule_id rule = s->guards ? CM724 : CM726;
    const char *key = check_text(p->c, "%.*s", (int)strcspn(m->pair, "="), m->pair),
               *value = strchr(m->pair, '=') + 1;
    const char *harm = s->guards ? "the policy stops applying" : "it misses the pods that serve";

    check_find_at(
        p->c, check_rules[rule].severity, rule, s->seat.file, s->line, s->col, ".spec",
        s->plain
            ? check_text(p->c,
                         "select a label that both versions have, or add a copy for %s=%s-primary",
                         key, value)
            : check_text(
                  p->c,
                  "write matchExpressions: [{key: %s, operator: In, values: [%s, %s-primary]}]",
                  key, value, value),
        check_text(p->c, "%s %s selects %s, but the primary of Canary %s has %s: %s",
                   cross_text(p->x, s->foreign), cross_text(p->x, s->name), m->pair,
                   cross_text(p->x, m->canary->name), m->primary,
                   s->peer ? "the rule no longer covers it" : harm));
}

/* Does a workload that no rollout moves have the labels that a Service selects? */
static bool has_other_pods(struct pass *p, const struct moved *m, const struct selection *s)
{
    const struct summary *all = p->x->objects.items;

    for (size_t i = 0; i < p->x->objects.count; i++)
        if ((all[i].kind == KIND_DEPLOYMENT || all[i].kind == KIND_DAEMON_SET) &&
            all[i].name != m->target->name && same_namespace(all[i].ns, s->ns) &&
            strstr(cross_text(p->x, all[i].workload.pod_labels), m->pair) &&
            concerns(p, &(struct moved){m->canary, &all[i], NULL, NULL}, s))
            return true;
    return false;
}

static void check_service(struct pass *p, const struct moved *m, const struct selection *s)
{
    const char *name = cross_text(p->x, s->name), *apex = cross_text(p->x, m->canary->apex);
    size_t len = strlen(apex);

    if ((strncmp(name, apex, len) == 0 && (name[len] == 0 || strcmp(name + len, "-canary") == 0 ||
                                           strcmp(name + len, "-primary") == 0)) ||
        !concerns(p, m, s) || has_other_pods(p, m, s))
        return;
    check_find_at(p->c, check_rules[CM721].severity, CM721, s->seat.file, s->line, s->col,
                  ".spec.selector",
                  "select a label that both versions have, or name it in spec.service.name",
                  check_text(p->c,
                             "Service %s selects %s, but the primary of Canary %s has %s: between "
                             "releases it has no pods",
                             name, m->pair, cross_text(p->x, m->canary->name), m->primary));
}

static void check_selections(struct pass *p, const struct moved *m, uint32_t ns)
{
    const struct selection *all = p->x->selections.items;
    const uint32_t pair = cross_known_name(p->x, m->pair);

    for (size_t i = first_of(p->x, pair, ns); i < p->x->selections.count; i++) {
        if (all[i].pair != pair || (m->canary->ns && all[i].ns != ns))
            break;
        if (all[i].kind == KIND_OTHER)
            check_service(p, m, &all[i]);
        else if (concerns(p, m, &all[i]) && !is_covered(p, m, &all[i]))
            (all[i].foreign ? report_foreign : report)(p, m, &all[i]);
    }
}

/* ---- VerticalPodAutoscalers ---- */

static const struct selection *sizer_of(struct pass *p, const struct canary_record *cd,
                                        const char *suffix)
{
    const struct selection *all = p->x->selections.items;
    const uint32_t workload = cross_known_name(
        p->x, check_text(p->c, "%s/%s%s", cross_kind_word((enum object_kind)cd->target_kind),
                         cross_text(p->x, cd->target), suffix));

    for (size_t i = first_of(p->x, workload, 0);
         i < p->x->selections.count && all[i].pair == workload; i++)
        if (all[i].kind == KIND_HPA && same_namespace(all[i].ns, cd->ns) &&
            cross_belongs(p->x, cd, &all[i].seat))
            return &all[i];
    return NULL;
}

static void check_sizer(struct pass *p, const struct canary_record *cd)
{
    const struct selection *s = sizer_of(p, cd, "");
    const char *target = cross_text(p->x, cd->target);

    if (s && !sizer_of(p, cd, "-primary"))
        check_find_at(p->c, check_rules[CM725].severity, CM725, s->seat.file, s->line, s->col,
                      ".spec.targetRef.name", check_text(p->c, "add a copy for %s-primary", target),
                      check_text(p->c,
                                 "VerticalPodAutoscaler %s sizes %s, but Canary %s moves its users "
                                 "to %s-primary",
                                 cross_text(p->x, s->name), target, cross_text(p->x, cd->name),
                                 target));
}

/* ---- policies of a Service ---- */

static bool is_beside(struct pass *p, const struct canary_record *cd, const struct selection *s)
{
    return s->kind == KIND_SERVICE && same_namespace(s->ns, cd->ns) &&
           cross_belongs(p->x, cd, &s->seat);
}

/* Does a policy of the same kind name the Service of this side? */
static bool is_attached(struct pass *p, const struct canary_record *cd, const struct selection *s,
                        const char *side)
{
    const struct selection *all = p->x->selections.items;
    const uint32_t name =
        cross_known_name(p->x, check_text(p->c, "%s-%s", cross_text(p->x, cd->apex), side));

    for (size_t i = first_of(p->x, name, 0); i < p->x->selections.count && all[i].pair == name; i++)
        if (all[i].words == s->words && is_beside(p, cd, &all[i]))
            return true;
    return false;
}

static void check_attachments(struct pass *p, const struct canary_record *cd)
{
    const struct selection *all = p->x->selections.items;
    const char *apex = cross_text(p->x, cd->apex);

    for (size_t i = first_of(p->x, cd->apex, 0);
         i < p->x->selections.count && all[i].pair == cd->apex; i++) {
        const struct selection *s = &all[i];
        bool istio = strcmp(cross_text(p->x, s->words), "DestinationRule") == 0;

        if (!is_beside(p, cd, s) || (istio && (cd->flags & CANARY_TRAFFIC_POLICY)) ||
            (is_attached(p, cd, s, "primary") && is_attached(p, cd, s, "canary")))
            continue;
        check_find_at(
            p->c, check_rules[CM720].severity, CM720, s->seat.file, s->line, s->col, ".spec",
            istio ? "move its trafficPolicy to spec.service of the Canary"
                  : "apply it to both of them",
            check_text(p->c,
                       "%s %s is for Service %s, but Canary %s routes to %s-primary and %s-canary",
                       cross_text(p->x, s->words), cross_text(p->x, s->name), apex,
                       cross_text(p->x, cd->name), apex, apex));
    }
}

/* ---- volumes ---- */

static void check_volumes(struct pass *p, const struct moved *m)
{
    const char *claims = cross_text(p->x, m->target->workload.volume_claims);

    while (*(claims += strspn(claims, " "))) {
        const size_t len = strcspn(claims, " ");
        const char *name = check_text(p->c, "%.*s", (int)len, claims);
        const struct summary *o = cross_meant(p->x, m->canary, KIND_VOLUME_CLAIM, m->canary->ns,
                                              cross_known_name(p->x, name));

        claims += len;
        if (o && (o->flags & (FLAG_ONE_POD | FLAG_ONE_NODE)))
            check_find_at(
                p->c, check_rules[CM718].severity, CM718, m->canary->seat.file, m->canary->line,
                m->canary->col, ".spec.targetRef",
                "give the claim accessModes: [ReadWriteMany], or keep the data outside of the pods",
                check_text(p->c,
                           o->flags & FLAG_ONE_POD
                               ? "both versions mount PersistentVolumeClaim %s, which is "
                                 "ReadWriteOncePod: the new one never starts"
                               : "both versions mount PersistentVolumeClaim %s, which is "
                                 "ReadWriteOnce: on another node the new one never starts",
                           name));
    }
}

/* Whoever asks for `pair` beside the Canary is compared with it, whether it fits or not. */
static void use_selections(struct pass *p, const struct canary_record *cd, const char *pair)
{
    const struct selection *all = p->x->selections.items;
    const size_t count = p->x->selections.count;
    const uint32_t name = cross_known_name(p->x, pair), spaces[] = {0, cd->ns};

    for (size_t k = 0; k < (cd->ns ? 2u : 1u); k++)
        for (size_t i = first_of(p->x, name, spaces[k]);
             i < count && all[i].pair == name && (!cd->ns || all[i].ns == spaces[k]); i++)
            if (cross_belongs(p->x, cd, &all[i].seat))
                cross_use_selection(p->x, &all[i]);
}

/* The same for the policies of its Services, and what sizes its pods. */
static void use_attachments(struct pass *p, const struct canary_record *cd)
{
    static const char *const sides[] = {"", "-primary", "-canary"};

    for (size_t i = 0; i < sizeof sides / sizeof *sides; i++) {
        if (cd->flags & CANARY_ROUTED)
            use_selections(p, cd, check_text(p->c, "%s%s", cross_text(p->x, cd->apex), sides[i]));
        if (p->x->has_sizers)
            use_selections(p, cd,
                           check_text(p->c, "%s/%s%s", cross_kind_word(cd->target_kind),
                                      cross_text(p->x, cd->target), sides[i]));
    }
}

void cross_check_fit(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;

    if (p->x->selections.count > 1)
        qsort(p->x->selections.items, p->x->selections.count, p->x->selections.size,
              compare_selections);
    if (p->x->selections.count == 0 && !p->have[KIND_VOLUME_CLAIM])
        return;
    for (size_t i = 0; i < p->x->canaries.count; i++) {
        const enum object_kind kind = (enum object_kind)all[i].target_kind;
        struct moved m = {.canary = &all[i]};

        use_attachments(p, &all[i]);
        if (all[i].flags & CANARY_ROUTED)
            check_attachments(p, &all[i]);
        if (check_has_template(kind) && p->x->has_sizers && !all[i].in_place)
            check_sizer(p, &all[i]);
        if (check_has_template(kind))
            m.target = cross_meant(p->x, &all[i], kind, all[i].ns, all[i].target);
        if (m.target == NULL)
            continue;
        if (m.target->workload.volume_claims && p->have[KIND_VOLUME_CLAIM])
            check_volumes(p, &m);
        if (!(m.target->flags & FLAG_LABELLED) || p->x->selections.count == 0)
            continue;
        m.pair = cross_text(p->x, m.target->workload.selector) + 1;
        m.pair = check_text(p->c, "%.*s", (int)strcspn(m.pair, " "), m.pair);
        m.primary = check_text(p->c, "%s-primary", m.pair);
        use_selections(p, &all[i], m.pair);
        if (all[i].in_place) /* its pods keep their labels */
            continue;
        use_selections(p, &all[i], m.primary);
        check_selections(p, &m, 0);
        if (all[i].ns)
            check_selections(p, &m, all[i].ns);
    }
}
