#include "tools/check/cross/given.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"

/* Stands for a namespace that no document names. */
static constexpr uint32_t UNKNOWN_NAMESPACE = UINT32_MAX - 1;

/* ---- reading ---- */

static void add_key(void *cross, struct takeover_key key)
{
    struct cross *x = cross;
    const uint32_t index = (uint32_t)x->given.count - 1;
    const struct given *o = (const struct given *)x->given.items + index;
    const uint32_t ns = key.ns == nullptr ? 0 : *key.ns ? cross_name(x, key.ns) : o->ns;

    cross_push(x, &x->given_keys, &(struct given_key){cross_key(key.topic, key.name), ns, index});
}

void cross_read_given(struct cross *x, struct check *c, const struct node *root, struct given like,
                      uint32_t line_base)
{
    const char *name = node_text(node_at(root, "metadata", "name", nullptr));

    if (!takeover_may_read(root))
        return;
    like.root = cross_keep_document(x, root, line_base);
    like.kind = cross_name(x, node_text(node_get(root, "kind")));
    like.name = cross_name(x, name);
    if (like.root != nullptr && cross_push(x, &x->given, &like) != nullptr)
        takeover_keys(check_scratch(c), root, add_key, x);
}

void cross_add_given(struct cross *x, const struct summary *o)
{
    const uint32_t kind = cross_name(x, known_kinds[o->kind].name);

    cross_push(x, &x->given, &(struct given){o->root, kind, o->ns, o->name, o->seat});
}

/* ---- indexes ---- */

void cross_index_given(struct pass *p)
{
    const struct given *all = p->x->given.items;
    const struct given_key *keys = p->x->given_keys.items;

    for (size_t i = 0; i < p->x->given_keys.count; i++)
        cross_index_add(p->x, &p->given_keys, keys[i].key, keys[i].ns, &all[keys[i].object].seat,
                        &all[keys[i].object]);
}

static void free_index(void *index)
{
    free(((struct cross_index *)index)->entries.items);
    free(index);
}

void cross_release_given(struct pass *p)
{
    free(p->given_keys.entries.items);
    map_release(&p->given_kinds, free_index);
}

/* Return the index of a kind's objects by their names and ANY_NAME. It is built on first use. */
static struct cross_index *index_of_kind(struct pass *p, const char *kind)
{
    const struct given *all = p->x->given.items;
    struct cross_index *index = map_get(&p->given_kinds, kind);
    uint32_t name;

    if (index != nullptr)
        return index;
    index = or_abort(calloc(1, sizeof *index));
    if (!map_put(&p->given_kinds, kind, index))
        abort();
    name = cross_known_name(p->x, kind);
    for (size_t i = 0; name != UINT32_MAX && i < p->x->given.count; i++) {
        const struct given *o = &all[i];

        if (o->kind != name)
            continue;
        cross_index_add(p->x, index, cross_key("", cross_text(p->x, o->name)), o->ns, &o->seat, o);
        cross_index_add(p->x, index, cross_key("", ANY_NAME), o->ns, &o->seat, o);
    }
    return index;
}

/* ---- what a Canary sees ---- */

/* Look up a namespace for the index. NULL and "" give 0, which matches any. */
static uint32_t namespace_named(const struct given_reader *r, const char *ns)
{
    const uint32_t name = ns && *ns ? cross_known_name(r->p->x, ns) : 0;

    return name == UINT32_MAX ? UNKNOWN_NAMESPACE : name;
}

static const void *const *around(const struct given_reader *r, struct cross_index *index,
                                 const char *ns, const char *topic, const char *name)
{
    static const void *const none[] = {nullptr};

    if (index->entries.count == 0)
        return none;
    return cross_around_in(r->p, index, r->cd, cross_key(topic, name), namespace_named(r, ns));
}

static void show(struct given_reader *r, const struct given *o)
{
    cross_push(r->p->x, &r->shown, o);
}

static cJSON *show_json(struct given_reader *r, const struct given *o, const char *ns)
{
    cJSON *object = or_abort(node_to_json(o->root));

    show(r, o);
    if (o->ns != 0)
        ns = cross_text(r->p->x, o->ns);
    if (!node_is(node_at(o->root, "metadata", "namespace", nullptr), ns))
        build_set(build_child(object, "metadata"), "namespace", build_str(ns));
    return object;
}

cJSON *given_show_summary(struct given_reader *r, const struct summary *o)
{
    uint32_t kind;

    if (o == nullptr || o->root == nullptr)
        return nullptr;
    kind = cross_known_name(r->p->x, known_kinds[o->kind].name);
    return show_json(r, &(struct given){o->root, kind, o->ns, o->name, o->seat}, r->ns);
}

static bool is_visible(const struct given_reader *r, const struct given *o,
                       const struct resource *kind)
{
    return resource_in_group(node_text(node_get(o->root, "apiVersion")), kind->group) &&
           cross_belongs(r->p->x, r->cd, &o->seat);
}

/* Rank namesakes: the nearest folder comes first, and then the Canary's own file. */
static size_t nearness(const struct given_reader *r, const struct given *o)
{
    const struct cross *x = r->p->x;

    return 2 * place_shared(cross_text(x, r->cd->seat.home), cross_text(x, o->seat.home)) +
           (o->seat.file == r->cd->seat.file);
}

static const struct given *nearest(const struct given_reader *r, const struct resource *kind,
                                   const char *ns, const char *name)
{
    const void *const *list = around(r, index_of_kind(r->p, kind->kind), ns, "", name);
    const struct given *best = nullptr;

    for (const struct given *o; (o = *list++) != nullptr;) {
        if (is_visible(r, o, kind) && (best == nullptr || nearness(r, o) > nearness(r, best)))
            best = o;
    }
    return best;
}

static int get(void *reader, const struct resource *kind, const char *ns, const char *name,
               cJSON **ret_object, struct strbuf *)
{
    struct given_reader *r = reader;
    const struct cross *x = r->p->x;
    cJSON *object;

    if (kind == &RESOURCE_SERVICE && is_same_text(ns, r->ns)) { /* as in the other rules */
        object = given_show_summary(
            r, cross_meant(x, r->cd, KIND_SERVICE, r->cd->ns, cross_known_name(x, name)));
    } else {
        const struct given *o = nearest(r, kind, ns, name);

        object = o ? show_json(r, o, ns) : nullptr;
    }
    if (object == nullptr)
        return -ENOENT;
    *ret_object = object;
    return 0;
}

cJSON *given_reader_list_any(void *reader, const struct resource *kind, const char *ns)
{
    struct given_reader *r = reader;
    const void *const *list;
    cJSON *objects = nullptr;

    if (cross_known_name(r->p->x, kind->kind) == UINT32_MAX)
        return nullptr;
    list = around(r, index_of_kind(r->p, kind->kind), ns, "", ANY_NAME);
    for (const struct given *o; (o = *list++) != nullptr;) {
        if (!is_visible(r, o, kind))
            continue;
        objects = objects ? objects : build_list(nullptr);
        build_append(objects, show_json(r, o, kind->cluster_scoped ? "" : or_default(ns, r->ns)));
    }
    return objects;
}

cJSON *given_reader_list(void *reader, const struct resource *kind, const char *ns)
{
    cJSON *objects = given_reader_list_any(reader, kind, ns);

    return objects ? objects : build_list(nullptr);
}

static const struct takeover_object *find(void *reader, struct takeover_key key)
{
    static const struct takeover_object none[] = {{}};
    struct given_reader *r = reader;
    struct cross *x = r->p->x;
    const void *const *list = around(r, &r->p->given_keys, key.ns, key.topic, key.name);
    struct takeover_object *found;
    size_t room = 0, count = 0;

    while (list[room] != nullptr)
        room++;
    found = room ? arena_alloc(check_scratch(r->p->c), (room + 1) * sizeof *found) : nullptr;
    x->failed |= room > 0 && found == nullptr;
    for (const struct given *o; found != nullptr && (o = *list++) != nullptr;) {
        if (!cross_belongs(x, r->cd, &o->seat))
            continue;
        show(r, o);
        cross_use(x, cross_text(x, o->kind), &o->seat, o->ns, o->name);
        found[count++] = (struct takeover_object){o->root, cross_text(x, o->ns)};
    }
    return found ? found : none;
}

static const char *guess_namespace(struct given_reader *r)
{
    const struct cross *x = r->p->x;
    const struct summary *service = cross_apex_service(r->p, r->cd);
    const struct summary *target = cross_target(x, r->cd);

    if (service != nullptr && service->ns != 0)
        return cross_text(x, service->ns);
    if (target != nullptr && target->ns != 0)
        return cross_text(x, target->ns);
    return or_default(takeover_guess_namespace(&r->files, cross_text(x, r->cd->apex)),
                      x->default_ns);
}

void given_reader_init(struct given_reader *r, struct pass *p, const struct canary_record *cd)
{
    *r = (struct given_reader){.p = p,
                               .cd = cd,
                               .shown.size = sizeof(struct given),
                               .world = {r, get},
                               .files = {r, find}};
    r->ns = cd->ns != 0 ? cross_text(p->x, cd->ns) : guess_namespace(r);
}

void given_reader_release(struct given_reader *r)
{
    free(r->shown.items);
}

/* ---- where a loss stands ---- */

const struct node *given_field(const struct node *root, const char *field)
{
    const struct node *at = root;

    while (at != nullptr && *field != '\0') {
        const size_t len = strcspn(field + 1, ".[");
        const struct member *m = *field == '.' ? node_find(at, field + 1, len) : nullptr;

        if (*field == '[')
            at = node_item(at, strtoul(field + 1, nullptr, 10));
        else
            at = m ? m->value : nullptr;
        field += 1 + len;
    }
    return at;
}

/* Of two namesakes, such as policies of two projects, prefer the one that has the loss's field. */
const struct given *given_find_shown(const struct given_reader *r, const struct takeover_loss *loss)
{
    const struct cross *x = r->p->x;
    const struct given *all = r->shown.items, *first = nullptr;

    for (size_t i = 0; i < r->shown.count; i++) {
        const struct given *o = &all[i];

        if (!is_same_text(cross_text(x, o->name), loss->name) ||
            !is_same_text(cross_text(x, o->kind), loss->kind) ||
            !namespaces_fit(cross_text(x, o->ns), loss->ns))
            continue;
        if (loss->field == nullptr || given_field(o->root, loss->field) != nullptr)
            return o;
        first = first ? first : o;
    }
    return first;
}
