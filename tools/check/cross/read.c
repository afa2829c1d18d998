/* What the checks across documents keep of each. */
#include <errno.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/check/blind.h"
#include "tools/check/cross/cross.h"
#include "adapters/manifest/defaults.h"
#include "adapters/router/route_view.h"

static uint16_t column(const struct node *n)
{
    return n->col > UINT16_MAX ? UINT16_MAX : (uint16_t)n->col;
}

static bool add_ref(struct cross *x, struct canary_record *cd, enum ref_kind kind,
                    const struct node *name, const char *ns, size_t index, uint32_t line_base)
{
    struct ref r = {.kind = (uint8_t)kind, .index = index > 255 ? 255 : (uint8_t)index};

    if (*node_text(name) == 0 || check_is_variable(name) || cd->ref_count == UINT16_MAX)
        return false;
    r.ns = *ns ? cross_name(x, ns) : cd->ns;
    r.name = cross_name(x, name->text);
    r.line = name->line + line_base;
    r.col = column(name);
    if (!cross_push(x, &x->refs, &r))
        return false;
    cd->ref_count++;
    return true;
}

/* What the last reference, to a MetricTemplate, brings along. */
static void template_ref(struct cross *x, const struct node *metric, const struct metric_spec *said,
                         uint32_t line_base)
{
    struct ref *r = (struct ref *)x->refs.items + x->refs.count - 1;
    const struct node *variables = node_get(metric, "templateVariables");
    struct strbuf b = STRBUF_INIT;
    int64_t ms;

    if (!check_duration(node_get(metric, "interval"), &ms))
        r->flags |= NO_DURATION;
    if (node_get(metric, "interval") == NULL)
        r->flags |= NO_INTERVAL;
    if (said->observe_only)
        r->flags |= OBSERVED;
    r->flags |= (uint8_t)bounds_shape(said);
    for (enum query_scale scale = SCALE_SHARE; scale < SCALE_COUNT; scale++)
        r->problems[scale - 1] = (uint8_t)scale_problem_of(scale, &said->range);
    if (r->line - line_base >= metric->line && r->line - line_base - metric->line <= UINT16_MAX) {
        r->above = (uint16_t)(r->line - line_base - metric->line);
        r->metric_col = metric->col > UINT8_MAX ? 0 : (uint8_t)metric->col;
    }
    if (variables == NULL || variables->kind != NODE_MAP || variables->u.map.count == 0)
        return;
    strbuf_addc(&b, ' ');
    for (size_t i = 0; i < variables->u.map.count; i++)
        strbuf_addf(&b, "%.60s ", variables->u.map.members[i].key);
    r->variables = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
}

/* Where the current document belongs. */
static struct seat seat_of(struct cross *x, struct check *c)
{
    return (struct seat){cross_name(x, check_home_of(c)->place), check_file_index(c)};
}

/* The namespace that counts for an object; 0 = whoever applies it says. */
static uint32_t namespace_of(struct cross *x, struct check *c, const struct node *metadata)
{
    const char *given = check_home_of(c)->ns;

    return cross_name(x, given ? given : node_text(node_get(metadata, "namespace")));
}

int cross_add_canary(struct cross *x, struct check *c, const struct canary_view *v,
                     uint32_t line_base)
{
    const struct file_home *home = check_home_of(c);
    struct canary_record cd = {.seat = seat_of(x, c), .refs = (uint32_t)x->refs.count};
    const struct node *name = node_get(v->metadata, "name");
    const struct node *port = node_get(v->service, "targetPort");

    if (name == NULL)
        name = v->root;
    cd.ns = namespace_of(x, c, v->metadata);
    cd.name = cross_name(x, v->name);
    cd.target = cross_name(x, v->target_name);
    cd.apex = cross_name(x, v->apex);
    cd.line = name->line + line_base;
    cd.col = column(name);
    cd.target_kind = (uint8_t)check_kind_of_target(v->workload);
    if (port && port->kind == NODE_STRING && *port->text) {
        cd.port = cross_name(x, port->text);
        cd.port_line = port->line + line_base;
    }
    cd.deadline = (uint32_t)v->said.spec.progress_deadline_s;
    cd.flags = (uint8_t)((home->applied ? CANARY_APPLIED : 0) | (home->open ? CANARY_OPEN : 0) |
                         (v->said.spec.analysis.step_weight_promotion > 0 || v->skip_analysis ||
                                  v->ab || /* only testers leave the primary */
                                  strcmp(v->provider, "kubernetes") == 0
                              ? CANARY_STEP_BACK
                              : 0) |
                         (v->said.objects.service.port_discovery ? CANARY_DISCOVERY : 0));
    cd.flags |= strcmp(v->provider, "kubernetes") != 0 ? CANARY_ROUTED : 0;
    cd.moves_users = (cd.flags & CANARY_ROUTED) || v->said.spec.weight_by_pods;
    cd.in_place = v->said.spec.in_place;
    cd.is_worker = v->said.spec.is_worker;
    /* Without any metrics or hooks, CM301 has said it. */
    cd.may_be_blind =
        (v->metrics || v->webhooks) && canary_is_blind_without_templates(&v->said.spec);
    cd.flags |= node_get(v->service, "trafficPolicy") ? CANARY_TRAFFIC_POLICY : 0;
    cd.flags |= check_templates_decide(c, v) ? CANARY_TEMPLATES_DECIDE : 0;
    add_ref(x, &cd, REF_TARGET, node_get(v->target, "name"), "", 0, line_base);
    add_ref(x, &cd, REF_SCALER, node_get(v->autoscaler, "name"), "",
            v->said.objects.scaler_kind == SCALER_KEDA, line_base);
    add_ref(x, &cd, REF_INGRESS, node_get(v->ingress, "name"), "", 0, line_base);
    for (size_t i = 0; v->metrics && i < v->said.spec.analysis.metric_count; i++) {
        const struct node *ref = node_get(v->metrics->u.list.items[i], "templateRef");

        if (add_ref(x, &cd, REF_TEMPLATE, node_get(ref, "name"),
                    node_text(node_get(ref, "namespace")), i, line_base))
            template_ref(x, v->metrics->u.list.items[i], &v->said.spec.analysis.metrics[i],
                         line_base);
        else if (ref) /* its name is filled in later */
            cd.may_be_blind = false;
    }
    for (size_t i = 0; i < v->said.spec.analysis.alert_count; i++) {
        const struct node *ref = node_get(v->alerts->u.list.items[i], "providerRef");

        add_ref(x, &cd, REF_ALERT, node_get(ref, "name"), node_text(node_get(ref, "namespace")), i,
                line_base);
    }
    if (cd.in_place)
        cross_read_deciding(x, c, v);
    cross_read_hosts(x, v, line_base);
    cd.reach = cross_read_reach(x, v, cd.ns, cd.apex);
    cross_read_mesh_port(v, &cd);
    cross_read_scraped_canary(x, v, &cd);
    cross_read_group(x, v, cd.seat.home, line_base);
    cross_push(x, &x->canaries, &cd);
    return x->failed ? -ENOMEM : 0;
}

/* The label by which a rollout tells versions apart, or NULL. */
static const struct member *selector_label(const struct node *labels)
{
    static const char *const names[] = {"app", "name", "app.kubernetes.io/name"};

    for (size_t i = 0; i < 3; i++)
        if (node_member(labels, names[i]))
            return node_member(labels, names[i]);
    return NULL;
}

/* " app=shop tier=web ": the selector of a workload, and what is known of that label; flags. */
static uint8_t read_selector(struct cross *x, const struct node *root, uint32_t *ret_words)
{
    const struct node *labels = node_at(root, "spec", "selector", "matchLabels", NULL);
    const struct member *first = selector_label(labels);
    struct strbuf b = STRBUF_INIT;

    if (first == NULL)
        return 0;
    strbuf_addf(&b, " %s=%s ", first->key, node_text(first->value));
    for (size_t i = 0; i < labels->u.map.count; i++) {
        const struct member *m = &labels->u.map.members[i];

        if (m != first)
            strbuf_addf(&b, "%s=%s ", m->key, node_text(m->value));
    }
    *ret_words = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
    return first->value->text_len > 63 - strlen("-primary") ? FLAG_LABELLED | FLAG_LONG_LABEL
                                                            : FLAG_LABELLED;
}

/* Seconds until a pod can be ready at the earliest: the longest of its containers' probes. */
static int64_t probe_seconds(const struct node *root)
{
    const struct node *containers = node_at(root, "spec", "template", "spec", "containers", NULL);
    int64_t most = 0;

    for (size_t i = 0; containers && containers->kind == NODE_LIST && i < containers->u.list.count;
         i++) {
        const struct node *item = containers->u.list.items[i];
        const struct node *ready = node_get(item, "readinessProbe"),
                          *startup = node_get(item, "startupProbe");
        int64_t s = check_int(node_get(ready, "initialDelaySeconds"), 0) +
                    check_int(node_get(startup, "initialDelaySeconds"), 0);

        if (s > most)
            most = s;
    }
    most += check_int(node_at(root, "spec", "minReadySeconds", NULL), 0);
    return most < 0 || most > 1000000 ? 0 : most;
}

/* Some containers have ports, and none of those has a preStop hook. */
static bool lacks_pre_stop(const struct node *root)
{
    const struct node *containers = node_at(root, "spec", "template", "spec", "containers", NULL);
    bool serves = false;

    for (size_t i = 0; containers && containers->kind == NODE_LIST && i < containers->u.list.count;
         i++) {
        const struct node *item = containers->u.list.items[i], *ports = node_get(item, "ports");
        const struct node *hook = node_at(item, "lifecycle", "preStop", NULL);

        if (!ports || ports->kind != NODE_LIST || ports->u.list.count == 0)
            continue;
        if (hook && hook->kind == NODE_MAP)
            return false;
        serves = true;
    }
    return serves;
}

static uint8_t replica_flags(const struct node *root)
{
    int64_t replicas = check_int(node_at(root, "spec", "replicas", NULL), 0);
    bool recreates = node_is(node_at(root, "spec", "strategy", "type", NULL), "Recreate");

    return (uint8_t)((replicas > 0 ? FLAG_REPLICAS : 0) | (recreates ? FLAG_RECREATES : 0));
}

/* Of init containers, only sidecars count. */
static void add_port_names(struct strbuf *b, const struct node *containers, bool init)
{
    for (size_t i = 0; containers && containers->kind == NODE_LIST && i < containers->u.list.count;
         i++) {
        const struct node *ports = node_get(containers->u.list.items[i], "ports");

        if (init && !node_is(node_get(containers->u.list.items[i], "restartPolicy"), "Always"))
            continue;
        for (size_t k = 0; ports && ports->kind == NODE_LIST && k < ports->u.list.count; k++) {
            strbuf_adds(b, node_text(node_get(ports->u.list.items[k], "name")));
            strbuf_addc(b, ' ');
        }
    }
}

/* The names of the target's ports, joined by spaces around each: " http grpc ". */
static uint32_t port_names(struct cross *x, const struct node *root)
{
    const struct node *pods = node_at(root, "spec", "template", "spec", NULL);
    struct strbuf b = STRBUF_INIT;
    uint32_t name;

    strbuf_addc(&b, ' ');
    add_port_names(&b, node_get(pods, "containers"), false);
    add_port_names(&b, node_get(pods, "initContainers"), true);
    name = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
    return name;
}

/* The Services an Ingress leads to, as " a b ". */
static uint32_t backend_names(struct cross *x, struct check *c, const struct node *root)
{
    const struct route_rule *rule = route_view_read(check_scratch(c), ROUTE_INGRESS, root).rules;
    struct strbuf b = STRBUF_INIT;
    uint32_t name;

    strbuf_addc(&b, ' ');
    for (; rule != NULL && !rule->is_default; rule = rule->next)
        if (rule->backends != NULL && rule->backends->kind == BACKEND_SERVICE)
            strbuf_addf(&b, "%.253s ", rule->backends->name);
    name = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
    return name;
}

/* Made by a rollout, or by KEDA: what a cluster holds besides what people wrote. */
static bool is_made(const struct node *metadata)
{
    const struct node *owners = node_get(metadata, "ownerReferences");

    for (size_t i = 0; owners && owners->kind == NODE_LIST && i < owners->u.list.count; i++)
        if (node_is(node_get(owners->u.list.items[i], "kind"), "Canary") ||
            node_is(node_get(owners->u.list.items[i], "kind"), "ScaledObject"))
            return true;
    return false;
}

uint32_t cross_label_words(struct cross *x, const struct node *labels)
{
    struct strbuf b = STRBUF_INIT;
    uint32_t name = 0;

    strbuf_addc(&b, ' ');
    for (size_t i = 0; labels && labels->kind == NODE_MAP && i < labels->u.map.count; i++)
        strbuf_addf(&b, "%s=%s ", labels->u.map.members[i].key,
                    node_text(labels->u.map.members[i].value));
    if (b.len > 1)
        name = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
    return name;
}

/* The PersistentVolumeClaims that pods mount, as " a b "; 0 = none. */
static uint32_t claim_names(struct cross *x, const struct node *root)
{
    const struct node *volumes = node_at(root, "spec", "template", "spec", "volumes", NULL);
    struct strbuf b = STRBUF_INIT;
    uint32_t name = 0;

    for (size_t i = 0; volumes && volumes->kind == NODE_LIST && i < volumes->u.list.count; i++) {
        const char *claim = node_text(
            node_at(volumes->u.list.items[i], "persistentVolumeClaim", "claimName", NULL));

        if (*claim)
            strbuf_addf(&b, " %.253s ", claim);
    }
    if (b.len)
        name = cross_name(x, strbuf_str(&b));
    strbuf_release(&b);
    return name;
}

/* Who may mount a volume at a time, when that is not everybody. */
static uint8_t access_of(const struct node *root)
{
    const struct node *modes = node_at(root, "spec", "accessModes", NULL);
    uint8_t flags = 0;

    for (size_t i = 0; modes && modes->kind == NODE_LIST && i < modes->u.list.count; i++) {
        const char *mode = node_text(modes->u.list.items[i]);

        if (strcmp(mode, "ReadWriteOncePod") == 0)
            flags |= FLAG_ONE_POD;
        else if (strcmp(mode, "ReadWriteOnce") == 0)
            flags |= FLAG_ONE_NODE;
        else
            return 0;
    }
    return flags;
}

/* Kinds that say how a proxy talks to the Service at the end of a route. */
static bool is_backend_policy(const char *kind)
{
    return (strstr(kind, "Backend") && strstr(kind, "Policy")) ||
           strcmp(kind, "HealthCheckPolicy") == 0 || strcmp(kind, "UpstreamSettingsPolicy") == 0 ||
           strcmp(kind, "DestinationRule") == 0;
}

/* Objects of other programs that make objects: a HelmRelease, an Application, an ExternalSecret. */
void cross_add_other(struct cross *x, struct check *c, const char *kind, const struct node *root,
                     uint32_t line_base)
{
    static const struct {
        const char *kind, *part, *ns;
    } bringers[] = {{"HelmRelease", "spec", "targetNamespace"},
                    {"HelmChart", "spec", "targetNamespace"},
                    {"Application", "destination", "namespace"},
                    {"ApplicationSet", "destination", "namespace"}};
    const struct node *metadata = node_get(root, "metadata"), *spec = node_get(root, "spec");

    for (size_t i = 0; i < sizeof bringers / sizeof *bringers; i++) {
        const struct node *part = i < 2    ? spec
                                  : i == 2 ? node_get(spec, bringers[i].part)
                                           : node_at(spec, "template", "spec", "destination", NULL);
        const char *ns = node_text(node_get(part, bringers[i].ns));
        uint32_t name;

        if (strcmp(kind, bringers[i].kind) != 0)
            continue;
        name = *ns && !check_has_variable(ns) ? cross_name(x, ns)
               : i < 2                        ? namespace_of(x, c, metadata)
                                              : 0;
        cross_push(x, &x->bringers, &name);
    }
    if (!is_made(metadata))
        cross_read_route(
            x, kind, root,
            (struct route_record){.seat = seat_of(x, c), .ns = namespace_of(x, c, metadata)},
            line_base);
    if (!is_made(metadata))
        cross_read_foreign(
            x, kind, root,
            (struct selection){.seat = seat_of(x, c), .ns = namespace_of(x, c, metadata)},
            line_base);
    cross_read_monitor(x, kind, root,
                       (struct monitor){.seat = seat_of(x, c), .ns = namespace_of(x, c, metadata)},
                       line_base);
    if (spec == NULL) /* as in a ConfigMap and a kustomization */
        cross_read_generated(
            x, kind, root,
            (struct generated_config){.seat = seat_of(x, c), .ns = namespace_of(x, c, metadata)},
            line_base);
    if (is_backend_policy(kind) && !is_made(metadata))
        cross_read_attachment(
            x, kind, root,
            (struct selection){.seat = seat_of(x, c), .ns = namespace_of(x, c, metadata)},
            line_base);
    if (strcmp(kind, "ExternalSecret") == 0 || strcmp(kind, "SealedSecret") == 0) {
        const struct node *target = node_at(spec, "target", "name", NULL),
                          *name = *node_text(target) ? target : node_get(metadata, "name");
        struct summary o = {.kind = KIND_SECRET,
                            .seat = seat_of(x, c),
                            .ns = namespace_of(x, c, metadata),
                            .name = cross_name(x, node_text(name)),
                            .line = (name ? name->line : root->line) + line_base};

        cross_push(x, &x->objects, &o);
    }
}

/* Which variables the query of a MetricTemplate needs, and in which unit it answers. */
static void read_template(struct cross *x, struct check *c, const struct node *root,
                          struct summary *o)
{
    const struct node *query = node_at(root, "spec", "query", NULL);
    const char *provider = node_text(node_at(root, "spec", "provider", "type", NULL));
    const char *words = check_template_variables(c, query);

    o->source.variables = cross_name(x, words ? words : "?");
    o->source.query = cross_long_name(x, node_text(query));
    o->flags = (uint8_t)((check_needs_duration(provider) ? FLAG_DURATION : 0) |
                         (check_template_window(c, query) ? FLAG_WINDOW : 0));
    if (*node_text(query) && strcmp(provider, "prometheus") == 0) {
        o->source.promql = cross_name(x, query->text);
        o->source.scale = query_scale_of(c, rules_filled(c, query));
        o->flags |= (uint8_t)query_direction(c, rules_filled(c, query));
    }
}

int cross_add_object(struct cross *x, struct check *c, enum object_kind kind,
                     const struct node *root, uint32_t line_base)
{
    const struct node *metadata = node_get(root, "metadata"), *name = node_get(metadata, "name");
    struct summary o = {.kind = (uint8_t)kind, .seat = seat_of(x, c)};

    if (name == NULL || *node_text(name) == 0 || is_made(metadata))
        return 0;
    o.ns = namespace_of(x, c, metadata);
    o.name = cross_name(x, name->text);
    o.line = name->line + line_base;
    o.col = column(name);
    if (kind == KIND_HPA) {
        const struct node *ref = node_at(root, "spec", "scaleTargetRef", NULL);
        int64_t low = check_int(node_at(root, "spec", "minReplicas", NULL), 1);
        int64_t high = check_int(node_at(root, "spec", "maxReplicas", NULL), 1);

        o.scaler.target_kind = cross_name(x, node_text(node_get(ref, "kind")));
        o.scaler.target_name = cross_name(x, node_text(node_get(ref, "name")));
        o.flags =
            (uint8_t)((low <= 1 ? FLAG_MIN_ONE : 0) | (low > 0 && high > 3 * low ? FLAG_WIDE : 0));
    } else if (kind == KIND_SCALED_OBJECT) {
        const struct node *ref = node_at(root, "spec", "scaleTargetRef", NULL);

        o.scaler.target_kind =
            cross_name(x, or_default(node_text(node_get(ref, "kind")), "Deployment"));
        o.scaler.target_name = cross_name(x, node_text(node_get(ref, "name")));
    } else if (check_has_template(kind)) {
        o.flags = read_selector(x, root, &o.workload.selector);
        if (!(o.flags & FLAG_LABELLED))
            o.workload.selector =
                cross_label_words(x, node_at(root, "spec", "selector", "matchLabels", NULL));
        if (lacks_pre_stop(root))
            o.flags |= FLAG_NO_PRE_STOP;
        if (cross_asks_for_scrapes(node_at(root, "spec", "template", "metadata", NULL)))
            o.flags |= FLAG_SCRAPED;
        o.flags |= replica_flags(root);
        o.workload.probe_seconds = (uint32_t)probe_seconds(root);
        o.workload.port_names = port_names(x, root);
        o.workload.pod_labels =
            cross_label_words(x, node_at(root, "spec", "template", "metadata", "labels", NULL));
        o.workload.volume_claims = claim_names(x, root);
        o.workload.configs = cross_read_configs(x, root);
    } else if (kind == KIND_BUDGET || kind == KIND_POLICY || kind == KIND_SERVICE) {
        cross_read_selectors(x, kind, root, &o, line_base);
        if (kind == KIND_SERVICE) {
            o.service.opaque_ports = cross_read_opaque_ports(x, root);
            o.service.numbered_port = cross_read_port_number(x, root);
            cross_read_scraped_service(x, root, &o);
        }
    } else if (kind == KIND_SECRET) {
        cross_read_generated(x, "Secret", root,
                             (struct generated_config){.seat = o.seat, .ns = o.ns}, line_base);
    } else if (kind == KIND_VOLUME_CLAIM) {
        o.flags = access_of(root);
    } else if (kind == KIND_INGRESS) {
        o.ingress.services = backend_names(x, c, root);
        cross_read_route(x, "Ingress", root, (struct route_record){.seat = o.seat, .ns = o.ns},
                         line_base);
    } else if (kind == KIND_METRIC_TEMPLATE || kind == KIND_ALERT_PROVIDER) {
        const struct node *secret =
            kind == KIND_METRIC_TEMPLATE
                ? node_at(root, "spec", "provider", "secretRef", "name", NULL)
                : node_at(root, "spec", "secretRef", "name", NULL);

        if (*node_text(secret)) {
            o.source.secret = cross_name(x, secret->text);
            o.source.secret_line = secret->line + line_base;
        }
        if (kind == KIND_METRIC_TEMPLATE)
            read_template(x, c, root, &o);
    }
    o.flags |= check_home_of(c)->applied ? FLAG_APPLIED : 0;
    cross_push(x, &x->objects, &o);
    return x->failed ? -ENOMEM : 0;
}
