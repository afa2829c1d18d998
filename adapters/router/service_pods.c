#include "adapters/router/service_pods.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/router/service.h"
#include "adapters/router/service_ports.h"

/* ---- what pods declare ---- */

static const cJSON *declared_in(const cJSON *containers, bool init, const cJSON *target)
{
    int64_t number = 0;

    if (!cJSON_IsString(target) && !json_as_int(target, &number))
        return NULL;
    for (const cJSON *k = containers ? containers->child : NULL; k != NULL; k = k->next) {
        const cJSON *ports = init && !container_is_sidecar(k) ? NULL : json_get(k, "ports");

        for (const cJSON *p = ports ? ports->child : NULL; p != NULL; p = p->next) {
            if (cJSON_IsString(target) ? json_equal(json_get(p, "name"), target)
                                       : json_int(p, "containerPort", 0) == number)
                return p;
        }
    }
    return NULL;
}

/* The container port that a targetPort means in these pods, or NULL. */
static const cJSON *declared(const cJSON *pods, const cJSON *target)
{
    const cJSON *port = declared_in(json_get(pods, "containers"), false, target);

    return port ? port : declared_in(json_get(pods, "initContainers"), true, target);
}

/* A targetPort that means `old` in the primary's pods and `new` in the target's, or NULL. */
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

/* The same port in another list. The Canary's own port may have got another number. */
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
    return declared(pods->target, target) || declared(pods->primary, target);
}

static cJSON *note_of(const cJSON *service)
{
    const char *text =
        json_text(json_at(service, "metadata", "annotations", NULL), WAITING_ANNOTATION);

    return *text ? json_parse(text, strlen(text), NULL) : NULL;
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
        /* Once no version declares the port that waits, its commit was reverted. */
        if (waiting && pods && json_equal(waiting->next, target_of(p)) &&
            is_declared(pods, waiting))
            build_set(p, "targetPort", build_copy(waiting));
    }
    json_free(note);
    return ports;
}

/* ---- the canary ---- */

void service_fit_canary(const struct call *c, cJSON *ports, const cJSON *live)
{
    const struct service_pods *pods = c->options->pods;
    cJSON *before = pods ? ports_of(live) : NULL;

    for (cJSON *p = before ? ports->child : NULL; p != NULL; p = p->next) {
        const cJSON *had = target_of(counterpart(c, before, p));

        if (!declared(pods->target, target_of(p)) && declared(pods->target, had))
            build_set(p, "targetPort", build_copy(had));
    }
    json_free(before);
}

/* ---- the primary ---- */

struct fitting {
    const struct call *c;
    struct service_pods *pods;
    const cJSON *serving; /* the pod spec that users are served by */
    cJSON *before, *apex; /* the ports of the primary's Service and of the apex Service */
    bool adopted;
    const cJSON *split;   /* weight by pods: the selector of this Service, if it is the apex */
    cJSON *waited, *note; /* what waited in the primary's Service, and what waits in this one */
};

/* Does the wanted port have another purpose in the primary, as when 9090 was for metrics? */
static bool is_swapped(const struct fitting *f, const cJSON *had, const cJSON *wanted)
{
    const cJSON *name = json_get(declared(f->pods->target, wanted), "name");

    return name != NULL && declared(f->serving, name) == declared(f->serving, had) &&
           declared(f->serving, name) != declared(f->serving, wanted);
}

/* Should a port that leads to `had` go on doing so, although another targetPort is wanted? */
static bool must_stay(const struct fitting *f, const cJSON *port, const cJSON *had)
{
    const cJSON *old = declared(f->serving, had), *new = declared(f->serving, target_of(port));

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
    const cJSON *new = declared(f->pods->target, target_of(port));
    struct strbuf *b = &f->pods->kept;

    if (b->len > 0 || f->pods->old != OLD_PODS_NONE)
        return;
    strbuf_addf(b, "Services %s and %s keep targetPort ", f->c->names.apex, f->c->names.primary);
    add_target(b, had);
    strbuf_adds(b, " until the primary's pods have ");
    add_target(b, target_of(port));
    if (new == NULL)
        strbuf_adds(b, ", which the target does not list as a containerPort");
    else if (shared_target(declared(f->serving, had), new) == NULL)
        strbuf_adds(b, "; callers that no weighted route reaches lose requests in the promotion, "
                       "unless the containerPort has the same name in both versions");
}

/* Old and new pods will serve side by side. A port's name can lead to both. */
static const cJSON *bridge(const struct fitting *f, const cJSON *had, const cJSON *new)
{
    const cJSON *both = shared_target(declared(f->serving, had), new);

    f->pods->moves |= both == NULL;
    return both ? both : had;
}

/* With weight by pods, the apex Service leads to the target's pods too, or only to them. */
static const cJSON *reach_target(const struct fitting *f, const cJSON *wanted, const cJSON *kept)
{
    const cJSON *old = declared(f->serving, kept), *new = declared(f->pods->target, wanted), *both;

    if (new == NULL || (old == NULL && f->pods->old == OLD_PODS_NONE))
        return kept;
    if (json_equal(f->split, f->c->options->to_canary))
        return wanted;
    both = shared_target(old, new);
    return both ? both : kept;
}

static void keep_port(const struct fitting *f, cJSON *port, const cJSON *waiting, const cJSON *now)
{
    char key[24];

    if (f->split)
        now = reach_target(f, target_of(port), now);
    key_of(port, key);
    build_set(f->note, key, build_list(build_copy(waiting), build_copy(now), NULL));
    build_set(port, "targetPort", build_copy(now));
}

/* The port has moved again, or back, while the primary's pods move to the one that waited. */
static bool follow_promoted(const struct fitting *f, cJSON *port, const cJSON *had)
{
    const cJSON *promoted;
    bool stays = f->pods->old == OLD_PODS_MOST;
    char key[24];

    key_of(port, key);
    promoted = cJSON_GetArrayItem(json_get(f->waited, key), 0);
    if (!declared(f->serving, promoted) || declared(f->serving, had) ||
        declared(f->serving, target_of(port)))
        return false;
    f->pods->moves |= stays;
    keep_port(f, port, f->adopted ? target_of(port) : promoted, stays ? had : promoted);
    return true;
}

static void fit_port(struct fitting *f, cJSON *port)
{
    const cJSON *had = target_of(counterpart(f->c, f->before, port)), *wanted = target_of(port);

    if (had == NULL || follow_promoted(f, port, had) || json_equal(had, wanted) ||
        !must_stay(f, port, had))
        return;
    /* The note would not count, so the owner's own value would be lost. */
    if (f->adopted && !is_declared(f->pods, wanted) &&
        !(is_main(f->c, port) && service_names_target_port(f->c)))
        return;
    say_kept(f, port, had);
    f->pods->cuts |= !declared(f->pods->target, had) &&
                     !shared_target(declared(f->serving, had), declared(f->pods->target, wanted));
    keep_port(f, port, wanted,
              f->pods->promotes ? bridge(f, had, declared(f->pods->target, wanted)) : had);
}

/* A discovered port that the next version has under another number. */
static void bridge_discovered(const struct fitting *f, cJSON *port)
{
    const cJSON *old = declared(f->serving, target_of(port)), *name = json_get(old, "name");

    if (!is_main(f->c, port) && declared(f->pods->target, name) &&
        !declared(f->pods->target, target_of(port)))
        build_set(port, "targetPort", build_copy(name));
}

/* Keep the other ports that the Service has. A new port whose name is taken gets its number too. */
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

/* Discovery takes the port that the Canary used to name for one more. */
static void drop_twin(const struct fitting *f, cJSON *ports, const cJSON *main)
{
    const cJSON *old = declared(f->serving, target_of(main));

    for (cJSON *p = ports->child; p != NULL && old != NULL; p = p->next) {
        if (p != main && declared(f->serving, target_of(p)) == old &&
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
    for (cJSON *p = ports->child; p != NULL && f->pods->promotes; p = p->next)
        bridge_discovered(f, p);
}

static cJSON *ports_of_named(const struct call *c, const char *name, cJSON **ret_note)
{
    cJSON *service = NULL, *ports;

    (void)plan_get(c->plan, &RESOURCE_SERVICE, name, &service);
    ports = service ? ports_of(service) : NULL;
    if (ret_note != NULL)
        *ret_note = note_of(service);
    json_free(service);
    return ports;
}

static bool is_settled(const cJSON *ports, const cJSON *live)
{
    cJSON *before = live ? ports_of(live) : NULL;
    bool settled = service_ports_equal(ports, before) &&
                   !json_at(live, "metadata", "annotations", WAITING_ANNOTATION, NULL);

    json_free(before);
    return settled;
}

cJSON *service_fit_primary(const struct call *c, cJSON *ports, const cJSON *live, bool adopted)
{
    struct fitting f = {.c = c, .pods = c->options->pods, .adopted = adopted};

    if (f.pods == NULL || (!adopted && !f.pods->promotes && is_settled(ports, live)))
        return NULL;
    if (strcmp(json_text(json_get(live, "metadata"), "name"), c->names.apex) == 0)
        f.split = c->options->apex_selector;
    f.serving = f.pods->primary ? f.pods->primary : f.pods->target;
    f.apex = ports_of_named(c, c->names.apex, NULL);
    f.before = ports_of_named(c, c->names.primary, &f.waited);
    if (f.before == NULL)
        f.before = build_copy(f.apex);
    f.note = build_object(NULL);
    if (f.before != NULL)
        fit_list(&f, ports);
    json_free(f.before);
    json_free(f.apex);
    json_free(f.waited);
    if (!json_is_empty(f.note))
        return f.note;
    json_free(f.note);
    return NULL;
}
