#include "adapters/router/service_pods.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/build.h"
#include "adapters/router/pod_ports.h"
#include "adapters/router/port_history.h"
#include "adapters/router/port_owners.h"
#include "adapters/router/service_ports.h"

/*
 * Return the number or name that the container ports `old` and `new` share, or NULL. As a
 * targetPort, it reaches both the primary's and the target's pods.
 */
static const cJSON *shared_target(const cJSON *old, const cJSON *new)
{
    static const char *const members[] = {"containerPort", "name"};

    for (size_t i = 0; i < 2 && old != NULL; i++) {
        const cJSON *value = json_get(old, members[i]);

        if (value != NULL && json_equal(value, json_get(new, members[i])))
            return value;
    }
    return NULL;
}

/* ---- ports of Services ---- */

static cJSON *ports_of(const cJSON *service)
{
    return shape_decode(&SHAPE_OF_SERVICE_PORTS, json_at(service, "spec", "ports", NULL));
}

static const cJSON *target_of(const cJSON *port)
{
    const cJSON *target = json_get(port, "targetPort");

    return target ? target : json_get(port, "port");
}

static cJSON *port_with(const cJSON *ports, const char *member, const cJSON *like)
{
    for (cJSON *p = ports ? ports->child : NULL; p != NULL; p = p->next) {
        if (json_equal(json_get(p, member), json_get(like, member)) &&
            (strcmp(member, "name") == 0 ||
             strcmp(json_str_or(p, "protocol", "TCP"), json_str_or(like, "protocol", "TCP")) == 0))
            return p;
    }
    return NULL;
}

static bool is_main(const struct call *c, const cJSON *port)
{
    return json_int(port, "port", 0) == c->port;
}

/*
 * Find the entry of `ports` that corresponds to `port`, or return NULL. The Canary's own port is
 * also looked up by name, because its number may have changed.
 */
static cJSON *counterpart(const struct call *c, const cJSON *ports, const cJSON *port)
{
    cJSON *same = port_with(ports, "port", port);

    return same || !is_main(c, port) ? same : port_with(ports, "name", port);
}

/* ---- a targetPort that has to wait ---- */

static void key_of(const cJSON *port, char out[24])
{
    snprintf(out, 24, "%lld", (long long)json_int(port, "port", 0));
}

static bool is_declared(const struct service_pods *pods, const cJSON *target)
{
    return pod_port_find(pods->target, target) || pod_port_find(pods->primary, target);
}

static cJSON *note_of(const cJSON *service)
{
    const char *text =
        json_text(json_at(service, "metadata", "annotations", NULL), WAITING_ANNOTATION);

    return *text ? json_parse(text, strlen(text), NULL) : NULL;
}

cJSON *service_kept_target(const cJSON *service, const cJSON *port)
{
    cJSON *note = note_of(service), *kept;
    char key[24];

    key_of(port, key);
    kept = build_copy(cJSON_GetArrayItem(json_get(note, key), 1));
    json_free(note);
    return kept;
}

cJSON *service_ports_meant(const struct call *c, const cJSON *service)
{
    const struct service_pods *pods = c->options->pods;
    cJSON *ports = ports_of(service), *note = note_of(service);

    for (cJSON *p = ports && note ? ports->child : NULL; p != NULL; p = p->next) {
        const cJSON *waiting;
        char key[24];

        key_of(p, key);
        waiting = cJSON_GetArrayItem(json_get(note, key), 0);
        /*
         * Use the deferred targetPort only while some version's pods declare it. Otherwise the
         * commit that introduced it was reverted.
         */
        if (waiting && pods && json_equal(waiting->next, target_of(p)) &&
            is_declared(pods, waiting))
            build_set(p, "targetPort", build_copy(waiting));
    }
    json_free(note);
    return ports;
}

/* ---- the canary ---- */

/*
 * Set the targetPorts in `ports` so that the target's pods stay reachable while a deploy replaces
 * them. They may have traffic if the primary has no pods. The template is the user's, so only a
 * port name that it already has can lead to both the old and the new pods.
 */
void service_follow_push(const struct call *c, cJSON *ports, const cJSON *live)
{
    struct service_pods *pods = c->options->pods;
    cJSON *before = pods && pods->old_in_target != OLD_PODS_NONE ? ports_of(live) : NULL;

    for (cJSON *p = before ? ports->child : NULL; p != NULL; p = p->next) {
        const cJSON *had = target_of(counterpart(c, before, p));
        const cJSON *name = json_get(pod_port_find(pods->target, target_of(p)), "name");

        if (had == NULL || json_equal(had, target_of(p)))
            continue;
        pods->moves |= name == NULL;
        if (name != NULL || pods->old_in_target == OLD_PODS_MOST)
            build_set(p, "targetPort", build_copy(name ? name : had));
    }
    json_free(before);
}

void service_fit_canary(const struct call *c, cJSON *ports, const cJSON *live)
{
    const struct service_pods *pods = c->options->pods;
    cJSON *before = pods ? ports_of(live) : NULL;

    for (cJSON *p = before ? ports->child : NULL; p != NULL; p = p->next) {
        const cJSON *had = target_of(counterpart(c, before, p));

        if (!pod_port_find(pods->target, target_of(p)) && pod_port_find(pods->target, had))
            build_set(p, "targetPort", build_copy(had));
    }
    json_free(before);
}

/* ---- the primary ---- */

struct fitting {
    const struct call *c;
    struct service_pods *pods;
    const cJSON *serving; /* the pod spec that users are served by */
    cJSON *of_primary;    /* the primary's Service, or NULL */
    cJSON *before, *apex; /* the ports of the primary's Service and of the apex Service */
    cJSON *canary;        /* and those of the canary's, if this Service has the same pods */
    const cJSON *adopted;  /* the Service, if the user made it */
    const cJSON *split;   /* weight by pods: the selector of this Service, if it is the apex */
    cJSON *waited, *note; /* what waited in the primary's Service, and what waits in this one */
};

/*
 * Does the new targetPort `wanted` have another purpose in the primary's pods, such as metrics? It
 * does if its name in the target belongs to the old targetPort `had` in the primary.
 */
static bool is_swapped(const struct fitting *f, const cJSON *had, const cJSON *wanted)
{
    const cJSON *name = json_get(pod_port_find(f->pods->target, wanted), "name");

    return name != NULL && pod_port_find(f->serving, name) == pod_port_find(f->serving, had) &&
           pod_port_find(f->serving, name) != pod_port_find(f->serving, wanted);
}

/*
 * Must the Service keep its targetPort `had` for the primary's pods, although `port` asks for
 * another?
 */
static bool must_stay(const struct fitting *f, const cJSON *port, const cJSON *had)
{
    const cJSON *old = pod_port_find(f->serving, had),
                *new = pod_port_find(f->serving, target_of(port));

    if (old != NULL)
        return new == NULL || is_swapped(f, had, target_of(port)) ||
               (old == new && f->pods->old != OLD_PODS_NONE);
    if (f->pods->old == OLD_PODS_MOST) { /* they have a template that nobody can read any more */
        f->pods->moves = true;
        return true;
    }
    /* Nothing is declared. If the two Services disagree, somebody has changed one by hand. */
    if (new != NULL || f->pods->primary == NULL)
        return false;
    return json_equal(had, target_of(counterpart(f->c, f->apex, port))) &&
           f->pods->differ(f->pods->self);
}

static void add_target(struct strbuf *b, const cJSON *target)
{
    if (cJSON_IsString(target))
        strbuf_adds(b, target->valuestring);
    else
        json_add_to(b, target);
}

static void say_kept(const struct fitting *f, const cJSON *port, const cJSON *had)
{
    const cJSON *new = pod_port_find(f->pods->target, target_of(port));
    struct strbuf *b = &f->pods->kept;

    if (b->len > 0 || f->pods->old != OLD_PODS_NONE)
        return;
    strbuf_addf(b, "Services %s and %s keep targetPort ", f->c->names.apex, f->c->names.primary);
    add_target(b, had);
    strbuf_adds(b, " until the primary's pods have ");
    add_target(b, target_of(port));
    if (new == NULL)
        strbuf_adds(b, ", which the target does not list as a containerPort");
}

/* ---- the promotion ---- */

/* One port of a Service, as the old and the new pods of the primary have it. */
struct move {
    struct pod_port from, to;
};

static int64_t number_in(const cJSON *pods, const cJSON *target)
{
    int64_t number = 0;

    (void)json_as_int(
        cJSON_IsString(target) ? json_get(pod_port_find(pods, target), "containerPort") : target,
        &number);
    return number;
}

/*
 * Find the container ports that a Service port leads to before and after the promotion. If the
 * target lists the old targetPort `had` but not the one in `port`, assume that it keeps the old
 * one.
 */
static struct move move_of(const struct fitting *f, const cJSON *port, const cJSON *had)
{
    const cJSON *target = f->pods->target, *wanted = target_of(port);
    const cJSON *old = json_get(pod_port_find(f->serving, had), "containerPort");
    const char *protocol = json_str_or(port, "protocol", "TCP");
    struct move m = {{number_in(f->serving, had), protocol}, {0, protocol}};

    if (!pod_port_find(target, wanted) && pod_port_find(target, had))
        wanted = had;
    else if (!pod_port_find(target, wanted) && pod_port_find(target, old))
        wanted = old;
    m.to.number = number_in(target, wanted) ? number_in(target, wanted) : m.from.number;
    return m;
}

/*
 * Choose a name that the moving port has, or can get, in both the primary's current and next pod
 * template. Prefer an existing name. Returns NULL if none fits. The caller frees the name.
 */
static char *name_for(const struct fitting *f, const cJSON *port, const cJSON *had, struct move m)
{
    char *own = build_text("port-%lld%s", (long long)json_int(port, "port", 0),
                           strcmp(m.from.protocol, "UDP") == 0 ? "-udp" : "");
    const char *names[] = {cJSON_IsString(had) ? had->valuestring : "",
                           json_text(pod_port_find(f->serving, had), "name"),
                           json_text(pod_port_find(f->pods->target, target_of(port)), "name"), own};
    char *name = NULL;

    for (size_t i = 0; i < sizeof names / sizeof *names && name == NULL; i++) {
        if (pod_port_takes_name(f->pods->named, m.from, names[i]) &&
            pod_port_takes_name(f->pods->promoted, m.to, names[i]))
            name = build_dup(names[i]);
    }
    free(own);
    return name;
}

/*
 * Choose the targetPort for the time when the primary's old and new pods serve side by side. If the
 * number changes, only a name leads each pod to its own port, so try to name the port in the
 * current and then the next pod template. The caller frees the result.
 */
static cJSON *bridge(const struct fitting *f, const cJSON *port, const cJSON *had)
{
    struct service_pods *pods = f->pods;
    const struct move m = move_of(f, port, had);
    const bool all_alike = pods->old == OLD_PODS_NONE;
    char *name;
    cJSON *both = NULL;

    if (m.from.number == 0)
        return build_copy(had);
    if (m.from.number == m.to.number && (all_alike || !cJSON_IsString(had)))
        return build_int(m.to.number);
    name = name_for(f, port, had, m);
    if (name && pod_port_has_name(f->serving, m.from, name) &&
        (all_alike || (cJSON_IsString(had) && strcmp(had->valuestring, name) == 0))) {
        pod_port_add_name(pods->promoted, m.to, name);
        both = build_str(name);
    } else if (name && pods->can_roll) {
        if (all_alike)
            pod_port_add_name(pods->named, m.from, name);
        pods->needs_name = true;
    } else {
        pods->moves = true;
    }
    free(name);
    return both ? both : build_copy(had);
}

/* ---- all ports of the primary ---- */

/*
 * Choose a targetPort in place of `kept` that reaches the target's pods, if possible. With
 * replica-based steps, the apex Service leads to those pods too, or only to them.
 */
static const cJSON *reach_target(const struct fitting *f, const cJSON *port, const cJSON *kept)
{
    const cJSON *wanted = target_of(port), *of_canary = counterpart(f->c, f->canary, port);
    const cJSON *old = pod_port_find(f->serving, kept),
                *new = pod_port_find(f->pods->target, wanted), *both;

    if (of_canary != NULL && f->pods->old_in_target != OLD_PODS_NONE)
        return target_of(of_canary);
    if (new == NULL || (old == NULL && f->pods->old == OLD_PODS_NONE))
        return kept;
    if (json_equal(f->split, f->c->options->to_canary))
        return wanted;
    if (cJSON_IsString(kept) && pod_port_find(f->pods->target, kept) == new)
        return kept;
    both = shared_target(old, new);
    return both ? both : kept;
}

static void keep_port(const struct fitting *f, cJSON *port, const cJSON *waiting, const cJSON *now)
{
    char key[24];

    if (f->split)
        now = reach_target(f, port, now);
    f->pods->keeps = true;
    key_of(port, key);
    build_set(f->note, key, build_list(build_copy(waiting), build_copy(now), NULL));
    build_set(port, "targetPort", build_copy(now));
}

/*
 * Handle a targetPort that the user changes again, or reverts, while a promotion replaces the
 * primary's pods. Keep `had` while most pods are old, and then use the promoted version's
 * targetPort. Returns true if this case applies and `port` was set.
 */
static bool follow_promoted(const struct fitting *f, cJSON *port, const cJSON *had)
{
    const cJSON *promoted;
    bool stays = f->pods->old == OLD_PODS_MOST;
    char key[24];

    key_of(port, key);
    promoted = cJSON_GetArrayItem(json_get(f->waited, key), 0);
    if (!pod_port_find(f->serving, promoted) || pod_port_find(f->serving, had) ||
        pod_port_find(f->serving, target_of(port)))
        return false;
    f->pods->moves |= stays;
    keep_port(f, port, f->adopted ? target_of(port) : promoted, stays ? had : promoted);
    return true;
}

/*
 * Lead the port back to an earlier targetPort if somebody has given the primary an earlier
 * template, as `kubectl rollout undo` does. Returns true if it has set the port.
 */
static bool follow_undone(const struct fitting *f, cJSON *port, const cJSON *had)
{
    bool fits_both = false;
    cJSON *earlier =
        port_history_find(f->of_primary, json_int(port, "port", 0), f->pods->primary, &fits_both);
    const bool is_wanted =
        !pod_port_find(f->serving, had) && pod_port_find(f->serving, target_of(port));
    const bool follows = earlier && (is_wanted ? fits_both : f->pods->differ(f->pods->self));

    if (follows) {
        const bool stays = !fits_both && f->pods->old == OLD_PODS_MOST;

        f->pods->moves |= stays;
        keep_port(f, port, target_of(port), stays ? had : earlier);
    }
    json_free(earlier);
    return follows;
}

static void fit_port(struct fitting *f, cJSON *port)
{
    const cJSON *had = target_of(counterpart(f->c, f->before, port)), *wanted = target_of(port);
    cJSON *now;

    if (had == NULL || follow_promoted(f, port, had) || follow_undone(f, port, had) ||
        json_equal(had, wanted) || !must_stay(f, port, had))
        return;
    /* The note would not count, so the owner's own value would be lost. */
    if (f->adopted && !is_declared(f->pods, wanted) && !port_owners_gave_target(f->adopted, port) &&
        !(is_main(f->c, port) && service_names_target_port(f->c)))
        return;
    say_kept(f, port, had);
    f->pods->cuts |=
        !pod_port_find(f->pods->target, had) &&
        !shared_target(pod_port_find(f->serving, had), pod_port_find(f->pods->target, wanted));
    now = f->pods->promoted ? bridge(f, port, had) : build_copy(had);
    keep_port(f, port, wanted, now);
    json_free(now);
}

/* Target a discovered port by its name if the next version has it under another number. */
static void bridge_discovered(const struct fitting *f, cJSON *port)
{
    const cJSON *old = pod_port_find(f->serving, target_of(port)), *name = json_get(old, "name");

    if (!is_main(f->c, port) && pod_port_find(f->pods->target, name) &&
        !pod_port_find(f->pods->target, target_of(port)))
        build_set(port, "targetPort", build_copy(name));
}

/*
 * Add to `ports` the other ports that the Service already has. If a new port has the name of one of
 * them, append the new port's number to its name.
 */
static void keep_others(const struct fitting *f, cJSON *ports, const cJSON *main_before)
{
    for (const cJSON *had = f->before->child; had != NULL; had = had->next) {
        cJSON *rival = port_with(ports, "name", had);

        if (had == main_before || port_with(ports, "port", had) || is_main(f->c, rival))
            continue;
        if (rival != NULL)
            build_set(rival, "name",
                      build_strf("%.57s-%lld", json_text(had, "name"),
                                 (long long)json_int(rival, "port", 0)));
        build_append(ports, build_copy(had));
    }
}

/*
 * Remove a newly discovered port that leads to the same container port as `main`. Discovery
 * mistakes the port that the Canary used to name for an additional one.
 */
static void drop_twin(const struct fitting *f, cJSON *ports, const cJSON *main)
{
    const cJSON *old = pod_port_find(f->serving, target_of(main));

    for (cJSON *p = ports->child; p != NULL && old != NULL; p = p->next) {
        if (p != main && pod_port_find(f->serving, target_of(p)) == old &&
            !(port_with(f->before, "port", p) && port_with(f->before, "name", p))) {
            json_free(cJSON_DetachItemViaPointer(ports, p));
            return;
        }
    }
}

static void fit_list(struct fitting *f, cJSON *ports)
{
    const cJSON *main = ports->child;
    char key[24];

    for (cJSON *p = ports->child; p != NULL; p = p->next)
        fit_port(f, p);
    while (main != NULL && !is_main(f->c, main))
        main = main->next;
    if (main == NULL || !f->c->service->port_discovery)
        return;
    key_of(main, key);
    if (json_get(f->note, key))
        drop_twin(f, ports, main);
    if (f->adopted) /* its owner says which ports it has */
        return;
    if (json_get(f->note, key) || f->pods->old != OLD_PODS_NONE)
        keep_others(f, ports, counterpart(f->c, f->before, main));
    for (cJSON *p = ports->child; p != NULL && f->pods->promoted; p = p->next)
        bridge_discovered(f, p);
}

static cJSON *ports_of_named(const struct call *c, const char *name)
{
    cJSON *service = NULL, *ports;

    (void)plan_get(c->plan, &RESOURCE_SERVICE, name, &service);
    ports = service ? ports_of(service) : NULL;
    json_free(service);
    return ports;
}

/*
 * Does the Service `live` already have `ports`, with nothing left to adjust? Returns false if the
 * primary's Service, which is planned first, keeps an old targetPort, because the apex Service must
 * keep it too.
 */
static bool is_settled(const struct service_pods *pods, const cJSON *ports, const cJSON *live)
{
    cJSON *before = live ? ports_of(live) : NULL;
    bool settled = !pods->promoted && !pods->keeps && service_ports_equal(ports, before) &&
                   !port_history_is_needed(live, pods->primary) &&
                   !json_at(live, "metadata", "annotations", WAITING_ANNOTATION, NULL);

    json_free(before);
    return settled;
}

cJSON *service_fit_primary(const struct call *c, cJSON *ports, const cJSON *live, bool adopted)
{
    struct fitting f = {.c = c, .pods = c->options->pods, .adopted = adopted ? live : NULL};

    if (f.pods == NULL || (!adopted && is_settled(f.pods, ports, live)))
        return NULL;
    if (strcmp(json_text(json_get(live, "metadata"), "name"), c->names.apex) == 0)
        f.split = c->options->apex_selector;
    if (f.split && json_equal(f.split, c->options->to_canary))
        f.canary = ports_of_named(c, c->names.canary);
    f.serving = f.pods->primary ? f.pods->primary : f.pods->target;
    f.apex = ports_of_named(c, c->names.apex);
    (void)plan_get(c->plan, &RESOURCE_SERVICE, c->names.primary, &f.of_primary);
    f.waited = note_of(f.of_primary);
    f.before = f.of_primary ? ports_of(f.of_primary) : NULL;
    if (f.before == NULL)
        f.before = build_copy(f.apex);
    f.note = build_object(NULL);
    if (f.before != NULL)
        fit_list(&f, ports);
    json_free(f.of_primary);
    json_free(f.before);
    json_free(f.apex);
    json_free(f.canary);
    json_free(f.waited);
    if (!json_is_empty(f.note))
        return f.note;
    json_free(f.note);
    return NULL;
}
