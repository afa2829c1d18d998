/*
 * Who scrapes the new version: CM727 and CM728. A ServiceMonitor scrapes the pods behind each
 * Service that has its labels. With a router, only NAME-canary leads to the new pods. With steps by
 * pods and in place, Service NAME leads to them too.
 */
#include <stdio.h>
#include <string.h>

#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"

enum { WORD_MAX = 400 };

/* ---- reading ---- */

/* " a b " of the items of a list, or of their member `key`; 0 = there is none, or one lacks it. */
static uint32_t words_of(struct cross *x, const struct node *list, const char *key)
{
    struct strbuf words = STRBUF_INIT;
    bool is_whole = node_length(list) > 0;
    uint32_t name;

    strbuf_addc(&words, ' ');
    for (size_t i = 0; i < node_length(list); i++) {
        const struct node *item = list->u.list.items[i];
        const char *word = node_text(key ? node_get(item, key) : item);

        is_whole = is_whole && *word;
        strbuf_addf(&words, "%s ", word);
    }
    name = is_whole ? cross_name(x, strbuf_str(&words)) : 0;
    strbuf_release(&words);
    return name;
}

/* The value of monitor.selector. */
static uint32_t read_terms(struct cross *x, const struct node *selector)
{
    const struct node *labels = node_get(selector, "matchLabels");
    const struct node *expressions = node_get(selector, "matchExpressions");
    struct strbuf terms = STRBUF_INIT;
    uint32_t name;

    for (size_t i = 0; labels && labels->kind == NODE_MAP && i < labels->u.map.count; i++)
        strbuf_addf(&terms, "%s=,%s, ", labels->u.map.members[i].key,
                    node_text(labels->u.map.members[i].value));
    for (size_t i = 0; i < node_length(expressions); i++) {
        const struct node *e = expressions->u.list.items[i], *values = node_get(e, "values");

        strbuf_addf(&terms, "%s%c", node_text(node_get(e, "key")),
                    strstr(node_text(node_get(e, "operator")), "Not") ? '!' : '=');
        for (size_t k = 0; k < node_length(values); k++)
            strbuf_addf(&terms, ",%s", node_text(values->u.list.items[k]));
        strbuf_adds(&terms, node_length(values) > 0 ? ", " : " ");
    }
    name = cross_long_name(x, strbuf_str(&terms));
    strbuf_release(&terms);
    return name;
}

bool cross_asks_for_scrapes(const struct node *metadata)
{
    return strcmp(node_text(node_at(metadata, "annotations", "prometheus.io/scrape", NULL)),
                  "true") == 0;
}

void cross_read_monitor(struct cross *x, const char *kind, const struct node *root,
                        struct monitor m, uint32_t line_base)
{
    const struct node *spec = node_get(root, "spec"), *selector = node_get(spec, "selector");
    const struct node *spaces = node_get(spec, "namespaceSelector");
    const struct node *at = selector ? selector : root;

    m.of_pods = strcmp(kind, "PodMonitor") == 0 || strcmp(kind, "VMPodScrape") == 0 ||
                strcmp(kind, "PodMonitoring") == 0;
    if (!spec ||
        (!m.of_pods && strcmp(kind, "ServiceMonitor") != 0 && strcmp(kind, "VMServiceScrape") != 0))
        return;
    m.kind = cross_name(x, kind);
    m.name = cross_name(x, node_text(node_at(root, "metadata", "name", NULL)));
    m.selector = read_terms(x, selector);
    m.ports = words_of(x, node_get(spec, "endpoints"), "port");
    m.spaces = words_of(x, node_get(spaces, "matchNames"), NULL);
    m.everywhere = strcmp(node_text(node_get(spaces, "any")), "true") == 0;
    m.line = at->line + line_base;
    m.col = at->col;
    cross_push(x, &x->monitors, &m);
}

void cross_read_scraped_service(struct cross *x, const struct node *root, struct summary *o)
{
    o->service.labels = cross_label_words(x, node_at(root, "metadata", "labels", NULL));
    o->service.selector = cross_label_words(x, node_at(root, "spec", "selector", NULL));
    o->service.port_names = words_of(x, node_at(root, "spec", "ports", NULL), "name");
    o->flags = cross_asks_for_scrapes(node_get(root, "metadata")) ? FLAG_SCRAPED : 0;
}

void cross_read_scraped_canary(struct cross *x, const struct canary_view *v,
                               struct canary_record *cd)
{
    const struct analysis_spec *a = &v->said.spec.analysis;
    struct service_marks marks = {.canary = (uint32_t)x->canaries.count};

    marks.apex_labels = cross_label_words(x, node_at(v->service, "apex", "labels", NULL));
    marks.canary_labels = cross_label_words(x, node_at(v->service, "canary", "labels", NULL));
    marks.port_name = cross_name(x, node_text(node_get(v->service, "portName")));
    marks.canary_is_annotated = cross_asks_for_scrapes(node_get(v->service, "canary"));
    if (marks.apex_labels || marks.canary_labels || marks.port_name || marks.canary_is_annotated)
        cross_push(x, &x->service_marks, &marks);
    cd->shares_service = v->said.spec.weight_by_pods || v->said.spec.in_place;
    cd->asks_only_proxies = (cd->flags & CANARY_ROUTED) && a->metric_count > 0;
    for (uint32_t i = 0; i < a->metric_count; i++)
        if (!metric_is_success_rate(&a->metrics[i]) && !metric_is_duration(&a->metrics[i]))
            cd->asks_only_proxies = false;
}

/* ---- what a monitor selects ---- */

/* A Service or a pod, as a monitor sees it. The texts are lists of words. */
struct scraped {
    const char *name;
    const char *own; /* " app=shop-canary ": the label that the operator sets, whatever is given */
    const char *labels; /* " a=b " */
    const char *ports, *more_ports;
};

/* Has `words` the word that begins at `word`? */
static bool has_word(const char *words, const char *word)
{
    char padded[WORD_MAX];

    (void)snprintf(padded, sizeof padded, " %.*s ", (int)strcspn(word, " "), word);
    return strstr(words, padded) != NULL;
}

static const char *next_word(const char *word)
{
    word += strcspn(word, " ");
    return word + strspn(word, " ");
}

static int key_length(const char *term)
{
    return (int)strcspn(term, "=! ");
}

/* Where the value of a term's label begins, or NULL. */
static const char *value_in(const char *labels, const char *term)
{
    char key[WORD_MAX];
    const char *at;

    (void)snprintf(key, sizeof key, " %.*s=", key_length(term), term);
    at = strstr(labels, key);
    return at ? at + strlen(key) : NULL;
}

static bool meets(const struct scraped *s, const char *term)
{
    const char *own = value_in(s->own, term), *value = own ? own : value_in(s->labels, term);
    const char *sign = term + key_length(term);
    bool has = value != NULL;

    if (has && *sign && sign[1] == ',') {
        char wanted[WORD_MAX];
        const char *at;

        (void)snprintf(wanted, sizeof wanted, ",%.*s,", (int)strcspn(value, " "), value);
        at = strstr(sign, wanted);
        has = at && at < sign + strcspn(sign, " ");
    }
    return has != (*sign == '!');
}

/* The first term of the selector that is not met, or NULL. */
static const char *unmet_term(const struct cross *x, const struct monitor *m,
                              const struct scraped *s)
{
    for (const char *term = cross_text(x, m->selector); *term; term = next_word(term))
        if (!meets(s, term))
            return term;
    return NULL;
}

static bool has_port(const struct cross *x, const struct monitor *m, const struct scraped *s)
{
    for (const char *port = next_word(cross_text(x, m->ports)); *port; port = next_word(port))
        if (has_word(s->ports, port) || has_word(s->more_ports, port))
            return true;
    return m->ports == 0;
}

static bool scrapes(const struct cross *x, const struct monitor *m, const struct scraped *s)
{
    return !unmet_term(x, m, s) && has_port(x, m, s);
}

static struct scraped scraped_service(const struct cross *x, const struct summary *o)
{
    return (struct scraped){cross_text(x, o->name), "", cross_text(x, o->service.labels),
                            cross_text(x, o->service.port_names), ""};
}

/* ---- one Canary ---- */

struct release {
    struct pass *p;
    const struct canary_record *cd;
    struct service_marks marks;
    const struct summary *given; /* Service NAME of the files, or NULL */
    struct scraped pods, apex, canary;
    char apex_own[WORD_MAX], canary_own[WORD_MAX], canary_name[WORD_MAX], port[WORD_MAX];
};

static void describe_services(struct release *r, const struct summary *target)
{
    const struct cross *x = r->p->x;
    const struct canary_record *cd = r->cd;
    const char *apex = cross_text(x, cd->apex);
    const char *label = target && (target->flags & FLAG_LABELLED)
                            ? cross_text(x, target->workload.selector) + 1
                            : "app";
    const char *discovered =
        target && (cd->flags & CANARY_DISCOVERY) ? cross_text(x, target->workload.port_names) : "";

    (void)snprintf(r->apex_own, WORD_MAX, " %.*s=%s ", key_length(label), label, apex);
    (void)snprintf(r->canary_own, WORD_MAX, " %.*s=%s-canary ", key_length(label), label, apex);
    (void)snprintf(r->canary_name, WORD_MAX, "%s-canary", apex);
    (void)snprintf(r->port, WORD_MAX, " %s %s",
                   r->marks.port_name ? cross_text(x, r->marks.port_name) : "http",
                   r->given ? cross_text(x, r->given->service.port_names) : "");
    r->pods =
        (struct scraped){"", "", target ? cross_text(x, target->workload.pod_labels) : "", "", ""};
    r->apex = r->given ? scraped_service(x, r->given)
                       : (struct scraped){apex, r->apex_own, cross_text(x, r->marks.apex_labels),
                                          r->port, discovered};
    r->canary = (struct scraped){r->canary_name, r->canary_own,
                                 cross_text(x, r->marks.canary_labels), r->port, discovered};
}

static bool looks_at(const struct release *r, const struct monitor *m)
{
    const struct cross *x = r->p->x;

    if (m->spaces && r->cd->ns && !m->everywhere)
        return has_word(cross_text(x, m->spaces), cross_text(x, r->cd->ns));
    return m->everywhere || same_namespace(m->ns, r->cd->ns);
}

static bool leads_to_new_pods(const struct release *r, const struct summary *service)
{
    const char *word = next_word(cross_text(r->p->x, service->service.selector));

    while (*word && has_word(r->pods.labels, word))
        word = next_word(word);
    return service->service.selector && !*word;
}

enum others { OTHERS_NONE, OTHERS_ELSEWHERE, OTHERS_TO_NEW_PODS };

/* Which other Services of the files does it scrape? */
static enum others other_services(const struct release *r, const struct monitor *m)
{
    const struct cross *x = r->p->x;
    const struct summary *all = x->objects.items;
    enum others found = OTHERS_NONE;

    for (size_t i = 0; i < x->objects.count; i++) {
        const struct scraped service = scraped_service(x, &all[i]);

        if (all[i].kind != KIND_SERVICE || all[i].name == r->cd->apex ||
            !same_namespace(all[i].ns, r->cd->ns) || !scrapes(x, m, &service) ||
            !cross_belongs(x, r->cd, &all[i].seat))
            continue;
        if (leads_to_new_pods(r, &all[i]))
            return OTHERS_TO_NEW_PODS;
        found = OTHERS_ELSEWHERE;
    }
    return found;
}

/* Once the Service has left the files, the monitor's name or selector tells what it was for. */
static bool may_be_for(const struct release *r, const struct monitor *m)
{
    const struct cross *x = r->p->x;

    if (r->given)
        return scrapes(x, m, &r->apex);
    return !unmet_term(x, m, &r->apex) || m->name == r->cd->apex || m->name == r->cd->target ||
           (*r->pods.labels && !unmet_term(x, m, &r->pods));
}

/* "a: b, c: d": what the Service must be given for the terms that it does not meet. */
static const char *labels_to_add(const struct release *r, const struct monitor *m,
                                 const struct scraped *s)
{
    const char *text = "";

    for (const char *term = cross_text(r->p->x, m->selector); *term; term = next_word(term)) {
        const char *sign = term + key_length(term), *value = value_in(r->apex.labels, term);

        if (meets(s, term) || *sign != '=' || value_in(s->own, term))
            continue;
        if (!value || !meets(&r->apex, term))
            value = sign[1] == ',' ? sign + 2 : "any";
        text = check_text(r->p->c, "%s%s%.*s: \"%.*s\"", text, *text ? ", " : "", key_length(term),
                          term, (int)strcspn(value, ", "), value);
    }
    return text;
}

/* The operator sets one label by itself, so only the monitor can give way there. */
static const char *selector_to_write(const struct release *r, const struct monitor *m,
                                     const struct scraped *s)
{
    for (const char *term = cross_text(r->p->x, m->selector); *term; term = next_word(term)) {
        const char *sign = term + key_length(term), *apex = cross_text(r->p->x, r->cd->apex);
        const struct scraped fresh = {apex, r->apex_own, "", "", ""};
        const bool has_values = *sign == '=' && sign[1] == ',';

        if (meets(s, term) || !value_in(s->own, term))
            continue;
        return check_text(
            r->p->c,
            "the operator gives each Service its own name as the label %.*s; select that label "
            "with matchExpressions: [{key: %.*s, operator: In, values: [%.*s%s%s%s]}]",
            key_length(term), term, key_length(term), term,
            has_values ? (int)strcspn(sign + 1, " ") - 1 : 0, has_values ? sign + 2 : "",
            meets(&fresh, term) ? "" : check_text(r->p->c, " %s", apex),
            meets(&fresh, term) || s == &r->apex ? "" : ",",
            s == &r->apex ? "" : check_text(r->p->c, " %s", s->name));
    }
    return NULL;
}

static const char *way_out(const struct release *r, const struct monitor *m,
                           const struct scraped *s)
{
    const char *selector = selector_to_write(r, m, s), *labels = labels_to_add(r, m, s);
    const char *add = *labels
                          ? check_text(r->p->c, "write spec.service.%s.labels: {%s} in the Canary",
                                       s == &r->apex ? "apex" : "canary", labels)
                          : NULL;

    if (selector)
        return add ? check_text(r->p->c, "%s; and %s", selector, add) : selector;
    if (add || has_port(r->p->x, m, s))
        return add;
    return "use that name in spec.service.portName, or for a port of the container with "
           "spec.service.portDiscovery: true";
}

static void report_missed(const struct release *r, const struct monitor *m, const struct scraped *s)
{
    struct check *c = r->p->c;
    const struct cross *x = r->p->x;
    const char *port = next_word(cross_text(x, m->ports));
    const char *lacks = unmet_term(x, m, s)
                            ? "does not select"
                            : check_text(c, "finds no port %.*s in", (int)strcspn(port, " "), port);

    check_find_at(c, r->cd->asks_only_proxies ? SEVERITY_INFO : check_rules[CM727].severity, CM727,
                  m->seat.file, m->line, m->col, ".spec.selector", way_out(r, m, s),
                  check_text(c,
                             "%s %s %s Service %s%s, so nobody scrapes the new pods of Canary %s "
                             "in a release",
                             cross_text(x, m->kind), cross_text(x, m->name), lacks, s->name,
                             s == &r->apex ? " as a fresh install creates it" : "",
                             cross_text(x, r->cd->name)));
}

static void report_twice(const struct release *r, const struct monitor *m)
{
    const struct cross *x = r->p->x;

    check_find_at(r->p->c, check_rules[CM728].severity, CM728, m->seat.file, m->line, m->col,
                  ".spec.selector", "do not select the Service that ends in -canary",
                  check_text(r->p->c,
                             "%s %s selects the Services %s and %s, and both lead to the new pods "
                             "of Canary %s in a release: each request counts twice",
                             cross_text(x, m->kind), cross_text(x, m->name), r->apex.name,
                             r->canary.name, cross_text(x, r->cd->name)));
}

static void report_annotation(const struct release *r)
{
    check_find_at(
        r->p->c, r->cd->asks_only_proxies ? SEVERITY_INFO : check_rules[CM727].severity, CM727,
        r->given->seat.file, r->given->line, r->given->col, ".metadata.annotations",
        "copy its prometheus.io annotations to spec.service.canary.annotations",
        check_text(r->p->c,
                   "Service %s has prometheus.io/scrape and Service %s has not, so nobody "
                   "scrapes the new pods of Canary %s in a release",
                   r->apex.name, r->canary.name, cross_text(r->p->x, r->cd->name)));
}

/* Does this monitor scrape the new pods? If not, and it is the application's, set `*missing`. */
static bool follow_monitor(const struct release *r, const struct monitor *m,
                           const struct monitor **missing)
{
    struct cross *x = r->p->x;
    const bool by_apex = r->cd->shares_service && scrapes(x, m, &r->apex);
    const bool by_canary = scrapes(x, m, &r->canary);
    enum others others = OTHERS_NONE;

    if (m->of_pods)
        return *r->pods.labels && !unmet_term(x, m, &r->pods) && cross_belongs(x, r->cd, &m->seat);
    if ((!by_canary && !may_be_for(r, m)) || !cross_belongs(x, r->cd, &m->seat))
        return false;
    if (!by_apex && !by_canary)
        others = other_services(r, m);
    if (others == OTHERS_ELSEWHERE && unmet_term(x, m, &r->apex))
        return false;
    cross_use(x, cross_text(x, m->kind), &m->seat, m->ns, m->name);
    if (by_apex && by_canary)
        report_twice(r, m);
    if (by_apex || by_canary || others == OTHERS_TO_NEW_PODS)
        return true;
    *missing = *missing ? *missing : m;
    return false;
}

static void check_release(struct pass *p, const struct canary_record *cd,
                          struct service_marks marks)
{
    const struct monitor *all = p->x->monitors.items, *missing = NULL;
    const struct summary *target =
        cross_meant(p->x, cd, (enum object_kind)cd->target_kind, cd->ns, cd->target);
    struct release r = {.p = p, .cd = cd, .marks = marks};
    bool is_scraped = marks.canary_is_annotated;

    r.given = cross_meant(p->x, cd, KIND_SERVICE, cd->ns, cd->apex);
    if (cd->in_place && !r.given) /* its Service is the user's, and is not in these files */
        return;
    describe_services(&r, target);
    for (size_t i = 0; i < p->x->monitors.count; i++)
        if (looks_at(&r, &all[i]))
            is_scraped = follow_monitor(&r, &all[i], &missing) || is_scraped;
    if (is_scraped || (target && (target->flags & FLAG_SCRAPED)))
        return;
    if (missing)
        report_missed(&r, missing, cd->shares_service ? &r.apex : &r.canary);
    else if (r.given && (r.given->flags & FLAG_SCRAPED) && !cd->shares_service)
        report_annotation(&r);
}

void cross_check_monitors(struct pass *p)
{
    const struct canary_record *all = p->x->canaries.items;
    const struct service_marks *marks = p->x->service_marks.items;
    size_t next = 0;

    if (p->x->monitors.count == 0 && !p->have[KIND_SERVICE])
        return;
    for (size_t i = 0; i < p->x->canaries.count; i++) {
        struct service_marks own = {0};

        if (next < p->x->service_marks.count && marks[next].canary == i)
            own = marks[next++];
        if (!all[i].is_worker && check_has_template((enum object_kind)all[i].target_kind))
            check_release(p, &all[i], own);
    }
}
