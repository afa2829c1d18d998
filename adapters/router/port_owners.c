/* Joins the Canary's ports with those of the user's Service, and records whose each field is. */
#include "adapters/router/port_owners.h"

#include <stdio.h>
#include <string.h>

#include "adapters/router/found.h"
#include "adapters/router/service_pods.h"
#include "adapters/router/service_ports.h"

enum { KEY_SIZE = 32 };

static const char *const fields[] = {"appProtocol", "name", "targetPort", NULL};

/* ---- single ports ---- */

static bool is_same_protocol(const cJSON *a, const cJSON *b)
{
    return strcmp(json_str_or(a, "protocol", "TCP"), json_str_or(b, "protocol", "TCP")) == 0;
}

static bool is_same_port(const cJSON *a, const cJSON *b)
{
    return json_int(a, "port", 0) == json_int(b, "port", 0) && is_same_protocol(a, b);
}

static cJSON *find_same_port(const cJSON *list, const cJSON *port)
{
    cJSON *same = list->child;

    while (same != NULL && !is_same_port(same, port))
        same = same->next;
    return same;
}

/*
 * The ports of a Service need different names. Meshes read the protocol from the start of a name,
 * so a second port of the same protocol is called like `http-8080`.
 */
static void name_port(cJSON *all, cJSON *port, const char *name)
{
    const cJSON *taken = service_ports_find(all, "name", name, 0);
    char numbered[PORT_NAME_MAX + 1];

    snprintf(numbered, sizeof numbered, "%.50s-%lld",
             taken && is_same_protocol(taken, port) ? name : "port",
             (long long)json_int(port, "port", 0));
    build_set(port, "name", build_str(taken ? numbered : name));
}

/* Nobody knows which protocol the user's port without a name speaks. */
static void name_unnamed(cJSON *all, cJSON *port, const char *name)
{
    build_set(port, "name",
              service_ports_find(all, "name", name, 0)
                  ? build_strf("port-%lld", (long long)json_int(port, "port", 0))
                  : build_str(name));
}

static void copy_field(cJSON *port, const char *field, const cJSON *from)
{
    if (json_get(from, field) == NULL)
        json_remove(port, field);
    build_set(port, field, build_copy(json_get(from, field)));
}

static bool has_same(const cJSON *a, const cJSON *b, const char *field)
{
    return json_equal(json_get(a, field), json_get(b, field));
}

static bool is_main(const struct call *c, const cJSON *port)
{
    return json_int(port, "port", 0) == c->port && is_same_protocol(port, NULL);
}

/* Does spec.service name this field of `port`? */
static bool is_named(const struct call *c, const cJSON *port, const char *field)
{
    if (!is_main(c, port))
        return false;
    if (strcmp(field, "targetPort") == 0)
        return service_names_target_port(c);
    return *(strcmp(field, "name") == 0 ? c->service->port_name : c->service->app_protocol) != '\0';
}

/* ---- the record ---- */

static const char *key_of(const cJSON *port, char out[KEY_SIZE])
{
    (void)snprintf(out, KEY_SIZE, "%lld/%.4s", (long long)json_int(port, "port", 0),
                   json_str_or(port, "protocol", "TCP"));
    return out;
}

static const cJSON *entry_of(const cJSON *record, const cJSON *port)
{
    char key[KEY_SIZE];

    return json_get(record, key_of(port, key));
}

static bool lists(const cJSON *entry, const char *field)
{
    return json_list_holds(json_get(entry, "fields"), field);
}

bool port_owners_gave_target(const cJSON *service, const cJSON *port)
{
    cJSON *record = given_read(service, "ports");
    const bool gave = lists(entry_of(record, port), "targetPort");

    json_free(record);
    return gave;
}

struct join {
    const struct call *c;
    const cJSON *wanted;
    cJSON *before, *after; /* the Service's record, and the record of the result */
    cJSON *found;          /* the Service's spec at the takeover, or NULL */
    cJSON *ports;          /* the result */
    cJSON *dropped;        /* ports that the operator has added, and no longer needs */
};

/* Return the port as the takeover found it, or NULL. The note has ports only if they changed. */
static const cJSON *as_found(const struct join *j, const cJSON *port)
{
    const cJSON *ports = json_get(j->found, "ports");

    return cJSON_IsArray(ports) ? find_same_port(ports, port) : NULL;
}

/* Has the operator added `port`? For the ports of earlier versions, the takeover's note tells. */
static bool is_added(const struct join *j, const cJSON *port, const cJSON *wanted)
{
    const cJSON *entry = entry_of(j->before, port);

    if (entry != NULL)
        return json_bool(entry, "added", false);
    return cJSON_IsArray(json_get(j->found, "ports")) && as_found(j, port) == NULL &&
           (is_main(j->c, port) || has_same(port, wanted, "name"));
}

/* Return the port that has the user's value of `field`, before the Canary first sets it. */
static const cJSON *users_value(const struct join *j, const cJSON *port, const cJSON *wanted,
                                const char *field)
{
    const cJSON *entry = entry_of(j->before, port);

    if (lists(entry, field))
        return json_get(entry, "was");
    return has_same(port, wanted, field) && as_found(j, port) ? as_found(j, port) : port;
}

/* Takes over `entry`. */
static void record_port(struct join *j, const cJSON *port, cJSON *entry)
{
    char key[KEY_SIZE];

    json_drop_empty(entry);
    build_set_or_remove(j->after, key_of(port, key), entry);
}

/* ---- joining ---- */

/* Give the user's `port` back what the Canary replaced, now that the Canary has another port. */
static void give_back(struct join *j, cJSON *port, const cJSON *entry)
{
    const cJSON *was = json_get(entry, "was");

    if (lists(entry, "appProtocol"))
        copy_field(port, "appProtocol", was);
    if (lists(entry, "name") && !service_ports_find(j->ports, "name", json_text(was, "name"), 0))
        copy_field(port, "name", was);
}

/* Take out of the Service's ports what the Canary gave and no longer asks for. */
static void take_back(struct join *j)
{
    cJSON *next;

    for (cJSON *port = j->ports->child; port != NULL; port = next) {
        next = port->next;
        if (json_bool(entry_of(j->before, port), "added", false) &&
            !find_same_port(j->wanted, port))
            build_append(j->dropped, cJSON_DetachItemViaPointer(j->ports, port));
    }
    for (cJSON *port = j->ports->child; port != NULL; port = port->next) {
        const cJSON *entry = entry_of(j->before, port);

        if (!json_bool(entry, "added", false) && !is_main(j->c, port))
            give_back(j, port, entry);
        else if (lists(entry, "name"))
            json_remove(port, "name"); /* another port may need it now */
    }
}

/*
 * Set one field of `port` as in `wanted`, and return true. A name that another port has is left
 * alone, unless the port's name is the Canary's already.
 */
static bool set_field(struct join *j, cJSON *port, const cJSON *wanted, const char *field)
{
    const char *name = json_text(wanted, "name");
    const cJSON *taken = service_ports_find(j->ports, "name", name, 0);

    if (strcmp(field, "name") != 0 || taken == NULL || taken == port)
        copy_field(port, field, wanted);
    else if (lists(entry_of(j->before, port), field))
        name_port(j->ports, port, name);
    else
        return false;
    return true;
}

/* Apply what the Canary says, or has said, of a port that the Service has already. */
static void adjust_port(struct join *j, cJSON *port, const cJSON *wanted)
{
    const cJSON *before = entry_of(j->before, port);
    const bool added = is_added(j, port, wanted);
    cJSON *given = build_list(NULL);
    cJSON *was = build_object(NULL);

    for (const char *const *f = fields; *f != NULL; f++) {
        const bool was_given = lists(before, *f) && (added || is_main(j->c, port));
        const bool is_default = strcmp(*f, "appProtocol") != 0; /* every new port has the others */
        const bool is_given = is_named(j->c, port, *f) ||
                              (added && is_default && (was_given || has_same(port, wanted, *f)));
        /* A targetPort may have to wait for the pods, so it stays recorded until it has gone. */
        const bool is_leaving =
            was_given && strcmp(*f, "targetPort") == 0 && !has_same(port, wanted, *f);

        if (is_given && !added && strcmp(*f, "targetPort") != 0)
            copy_field(was, *f, users_value(j, port, wanted, *f));
        if ((is_given || was_given) && set_field(j, port, wanted, *f) && (is_given || is_leaving))
            build_append(given, build_str(*f));
        else
            json_remove(was, *f);
    }
    record_port(
        j, port,
        build_object("added", added ? build_bool(true) : NULL, "fields", given, "was", was, NULL));
}

/* Add a port. It gets the nodePort of a dropped port with its name, as when its number changes. */
static void add_port(struct join *j, const cJSON *wanted)
{
    cJSON *port = build_copy(wanted);
    cJSON *given = build_list(NULL);
    const cJSON *old;

    name_port(j->ports, port, json_text(wanted, "name"));
    old = service_ports_find(j->dropped, "name", json_text(port, "name"), 0);
    copy_field(port, "nodePort", old && is_same_protocol(old, port) ? old : NULL);
    build_append(j->ports, port);
    for (const char *const *f = fields; *f != NULL; f++) {
        if (strcmp(*f, "appProtocol") != 0 || is_named(j->c, port, *f))
            build_append(given, build_str(*f));
    }
    record_port(j, port, build_object("added", build_bool(true), "fields", given, NULL));
}

cJSON *port_owners_join(const struct call *c, cJSON *wanted, const cJSON *service,
                        cJSON **ret_record)
{
    struct join j = {.c = c,
                     .wanted = wanted,
                     .before = given_read(service, "ports"),
                     .after = build_object(NULL),
                     .found = found_spec(service),
                     .ports = service_ports_meant(c, service),
                     .dropped = build_list(NULL)};

    if (j.ports == NULL)
        j.ports = build_list(NULL);
    take_back(&j);
    for (const cJSON *w = wanted->child; w != NULL; w = w->next) {
        cJSON *same = find_same_port(j.ports, w);

        if (same != NULL)
            adjust_port(&j, same, w);
        else
            add_port(&j, w);
    }
    for (cJSON *p = j.ports->child; p != NULL && json_count(j.ports) > 1; p = p->next) {
        if (*json_text(p, "name") == '\0')
            name_unnamed(j.ports, p, json_text(wanted->child, "name"));
    }
    if (ret_record != NULL)
        *ret_record = j.after;
    else
        json_free(j.after);
    json_free(j.before);
    json_free(j.found);
    json_free(j.dropped);
    json_free(wanted);
    return j.ports;
}
