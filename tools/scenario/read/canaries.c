/* Where the Canaries of a scenario come from: its own documents, other files, or a spec in short.
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/manifest/pod_total.h"
#include "tools/scenario/read/draft.h"
#include "tools/scenario/read/editor.h"
#include "tools/scenario/read/objects.h"

static struct canary_draft *add_draft(struct loader *l, const struct document *doc)
{
    struct canary_draft *c = grow_add(l->arena, &l->canaries, sizeof *c);
    const struct node **slot = c ? grow_add(l->arena, &c->objects, sizeof *slot) : NULL;
    const struct node **root = grow_add(l->arena, &l->roots, sizeof *root);

    if (!slot || !root)
        return NULL;
    *slot = *root = doc->root;
    c->file = doc->file;
    c->object = doc->root;
    c->name = document_name(doc);
    c->ns = node_str(node_at(doc->root, "metadata", "namespace", NULL));
    c->pods_kind = PODS_UNSTATED;
    c->world = (struct world_plan){.replicas = 1,
                                   .startup_ms = 10000,
                                   .deployment_deadline_s = 600,
                                   .initialized = true,
                                   .match_percent = 10};
    return c;
}

static bool is_canary(const struct node *n)
{
    const char *api = node_str(node_get(n, "apiVersion"));

    return is_object(n) && node_is(node_get(n, "kind"), "Canary") && api &&
           resource_in_group(api, FLAGGER_GROUP);
}

static struct document *object_at(struct loader *l, size_t index)
{
    struct document *objects = l->objects.items;

    return &objects[index];
}

static bool is_played(struct loader *l, size_t index)
{
    const struct node *const *roots = l->roots.items, *root = object_at(l, index)->root;

    for (size_t i = 0; i < l->roots.count; i++)
        if (roots[i] == root)
            return true;
    return false;
}

/* Add the object to the scenario's Canaries, if it is a Canary that is not among them yet. */
static void play_object(struct loader *l, size_t index)
{
    struct canary_draft *c;

    if (index == SIZE_MAX || !is_canary(object_at(l, index)->root) || is_played(l, index))
        return;
    c = add_draft(l, object_at(l, index));
    if (c)
        c->document = index;
}

static void add_own(struct loader *l, const struct document *doc)
{
    size_t first = l->objects.count;

    add_own_object(l, doc);
    for (size_t i = first; i < l->objects.count; i++)
        play_object(l, i);
}

static void add_inline(struct loader *l, const struct node *object)
{
    add_own(l, &(struct document){.file = l->scenario->file,
                                  .source = "",
                                  .root = (struct node *)(uintptr_t)object});
}

static struct object_walk walk_canaries(const struct named_source *source, const char *name)
{
    return objects_walk(&source->path->objects,
                        (struct object_query){.kind = "Canary", .name = name});
}

/* Add all Canaries under a path, except those in files that an earlier path has included. */
static void add_path(struct loader *l, const struct node *path)
{
    const struct named_source *source = add_source(l, path, l->options->ns, NULL);
    const struct object *o;

    if (!source)
        return;
    for (struct object_walk w = walk_canaries(source, NULL); (o = objects_next(&w)) != NULL;)
        if (!came_earlier(l, source, o))
            play_object(l, take_object(l, source, o));
}

/* A reference to a Canary, {from: PATH, name: NAME, namespace: NAME}, as with --name and -n. */
struct choice {
    const struct node *node;
    const struct named_source *source;
    const struct object *found;
};

static void tell_not_found(struct loader *l, const struct choice *c)
{
    const struct node *name = node_get(c->node, "name");
    struct object_walk w = walk_canaries(c->source, NULL);
    const char *from = node_text(node_get(c->node, "from")), *names[NAMES_MAX + 1], *near;
    const char *hint = NULL;
    size_t count = 0;

    for (const struct object *o; count < NAMES_MAX && (o = objects_next(&w)) != NULL;)
        if (is_canary(o->root))
            names[count++] = o->name;
    names[count] = NULL;
    near = nearest_name(name->text, name->text_len, names);
    if (strcmp(from, "-") == 0) {
        from = "the manifests that the command was given";
        hint = "name their folder too, or pipe them in and add the argument -";
    }
    field_error(&l->r, name, near ? arena_printf(l->arena, "did you mean %s?", near) : hint,
                "there is no Canary \"%s\" in %s", name->text, from);
}

/* Add the Canaries of c->source that have this name and namespace. NULL matches any. */
static void play_named(struct loader *l, struct choice *c, const char *name, const char *ns)
{
    const struct object *o;

    for (struct object_walk w = walk_canaries(c->source, name); (o = objects_next(&w)) != NULL;) {
        if (!namespaces_fit(namespace_in(c->source, o), ns) || !is_canary(o->root))
            continue;
        if (name && c->found)
            field_error(&l->r, node_get(c->node, "name"),
                        "write NAMESPACE/NAME, or a narrower path",
                        "both %s:%u and %s:%u have a Canary \"%s\"", c->found->file,
                        c->found->root->line, o->file, o->root->line, name);
        c->found = o;
        play_object(l, take_object(l, c->source, o));
    }
}

static void add_chosen(struct loader *l, const struct node *n)
{
    static const char *const keys[] = {"from", "name", "namespace", NULL};
    const char *name = NULL, *ns = l->options->ns, *sign;
    size_t errors = l->diags->errors;
    struct choice c = {.node = n};

    if (!field_map(&l->r, n, keys))
        return;
    field_text(&l->r, node_get(n, "name"), &name);
    field_text(&l->r, node_get(n, "namespace"), &ns);
    c.source = add_source(l, node_get(n, "from"), ns, name);
    if (!c.source)
        return;
    play_named(l, &c, name, NULL);
    if (name && (sign = strchr(name, '/')) != NULL)
        play_named(l, &c, sign + 1, arena_strndup(l->arena, name, (size_t)(sign - name)));
    if (name && (sign = strrchr(name, '.')) != NULL)
        play_named(l, &c, arena_strndup(l->arena, name, (size_t)(sign - name)), sign + 1);
    if (name && !c.found && l->diags->errors == errors)
        tell_not_found(l, &c);
}

static struct node *make_text(struct loader *l, const struct node *near, const char *text)
{
    struct node *n = arena_alloc(l->arena, sizeof *n);

    if (!n)
        return NULL;
    *n = (struct node){.kind = NODE_STRING,
                       .line = near->line,
                       .col = near->col,
                       .text = text,
                       .text_len = strlen(text),
                       .quoted = true};
    return n;
}

static struct node *make_map(struct loader *l, const struct node *near, size_t room)
{
    struct node *n = arena_alloc(l->arena, sizeof *n);

    if (!n)
        return NULL;
    *n = (struct node){.kind = NODE_MAP, .line = near->line, .col = near->col};
    n->u.map.members = arena_alloc(l->arena, room * sizeof(struct member));
    return n->u.map.members ? n : NULL;
}

static void put(struct node *map, const char *key, struct node *value)
{
    if (!value)
        return;
    map->u.map.members[map->u.map.count++] = (struct member){
        .key = key, .key_len = strlen(key), .line = value->line, .col = value->col, .value = value};
}

/*
 * Expand the short form of `canary:` into a whole Canary, and add it. The short form is a spec that
 * may omit the name, the target and the service.
 */
static void add_short_canary(struct loader *l, const struct node *n)
{
    const struct node *name = node_get(n, "name"), *ns = node_get(n, "namespace");
    struct node *object = make_map(l, n, 4), *meta = make_map(l, n, 3);
    struct node *spec = make_map(l, n, n->u.map.count + 2), *target, *service, *port;
    const char *own = name && node_str(name) ? node_str(name) : "podinfo";

    if (!object || !meta || !spec)
        return;
    put(meta, "name", name ? make_text(l, name, own) : make_text(l, n, own));
    put(meta, "namespace", make_text(l, n, ns && node_str(ns) ? node_str(ns) : "test"));
    put(meta, "annotations", node_get(n, "annotations"));
    for (size_t i = 0; i < n->u.map.count; i++) {
        const struct member *m = &n->u.map.members[i];

        if (strcmp(m->key, "name") != 0 && strcmp(m->key, "namespace") != 0 &&
            strcmp(m->key, "annotations") != 0)
            spec->u.map.members[spec->u.map.count++] = *m;
    }
    if (!node_get(n, "targetRef") && (target = make_map(l, n, 3)) != NULL) {
        put(target, "apiVersion", make_text(l, n, "apps/v1"));
        put(target, "kind", make_text(l, n, "Deployment"));
        put(target, "name", make_text(l, n, own));
        put(spec, "targetRef", target);
    }
    if (!node_get(n, "service") && (service = make_map(l, n, 1)) != NULL) {
        port = make_text(l, n, "80");
        if (port) {
            port->kind = NODE_INT;
            port->u.integer = 80;
            port->quoted = false;
        }
        put(service, "port", port);
        put(spec, "service", service);
    }
    put(object, "apiVersion", make_text(l, n, "flagger.app/v1beta1"));
    put(object, "kind", make_text(l, n, "Canary"));
    put(object, "metadata", meta);
    put(object, "spec", spec);
    add_inline(l, object);
    if (!ns && l->canaries.count > 0)
        draft_at(l, l->canaries.count - 1)->has_made_up_namespace = true;
}

/* Add one entry of `canary:`, which is a path, a {from: PATH}, a whole Canary or a short spec. */
static void add_canary(struct loader *l, const struct node *n)
{
    if (n->kind == NODE_STRING)
        add_path(l, n);
    else if (field_is_map(&l->r, n) && is_canary(n))
        add_inline(l, n);
    else if (node_get(n, "from"))
        add_chosen(l, n);
    else if (n->kind == NODE_MAP)
        add_short_canary(l, n);
}

/* Read the field `canary:`, which has one entry or a list of them. */
static void read_canary(struct loader *l, const struct node *n)
{
    if (!n)
        return;
    field_enter(&l->r, "canary");
    if (n->kind != NODE_LIST)
        add_canary(l, n);
    for (size_t i = 0; n->kind == NODE_LIST && i < n->u.list.count; i++) {
        field_enter_index(&l->r, i);
        add_canary(l, n->u.list.items[i]);
        field_leave(&l->r);
    }
    field_leave(&l->r);
}

static void read_manifests(struct loader *l, const struct node *n)
{
    if (!n)
        return;
    field_enter(&l->r, "manifests");
    for (size_t i = 0; field_is_list(&l->r, n) && i < n->u.list.count; i++) {
        const struct node *item = n->u.list.items[i];

        field_enter_index(&l->r, i);
        if (item->kind != NODE_MAP)
            add_path(l, item);
        else if (!is_object(item))
            field_error(&l->r, item, NULL, "expected a path or an object with apiVersion and kind");
        else
            add_inline(l, item);
        field_leave(&l->r);
    }
    field_leave(&l->r);
}

void read_own_canaries(struct loader *l)
{
    read_canary(l, node_get(l->root, "canary"));
    read_manifests(l, node_get(l->root, "manifests"));
}

static void find_scenario(struct loader *l, const struct documents *docs)
{
    for (size_t i = 0; i < docs->count; i++) {
        const struct node *root = docs->items[i].root;

        if (root->kind == NODE_NULL || is_object(root) || is_helm_preamble(root))
            continue;
        if (l->root)
            field_error(&l->r, root,
                        node_get(root, "apiVersion") || node_get(root, "kind") ||
                                node_get(root, "metadata")
                            ? "a Kubernetes object needs both apiVersion and kind"
                            : "use one file for each scenario",
                        "a second scenario in one file");
        else
            l->root = root;
    }
}

void read_documents(struct loader *l, const struct documents *docs)
{
    const struct scenario_options *o = l->options;
    /* Another policy replaces the Canary of a user's scenario. A command's scenario has none. */
    const size_t chosen = o->canary && !o->healthy ? 0 : o->chosen_count;

    find_scenario(l, docs);
    for (size_t i = 0; i < chosen; i++) {
        struct canary_draft *c = add_draft(l, o->chosen[i]);

        if (c)
            c->chosen = o->chosen[i];
    }
    for (size_t i = 0; chosen == 0 && i < docs->count; i++)
        add_own(l, &docs->items[i]);
}

/* ---- what a Canary finds in the files ---- */

/*
 * Return the scenario's objects as a set of manifests. If a lookup matches several objects, it
 * prefers the one whose file is nearest to that of Canary `c`.
 */
static struct manifests own_files(struct loader *l, const struct canary_draft *c)
{
    return (struct manifests){.items = l->objects.items,
                              .objects = l->filed,
                              .count = l->objects.count,
                              .from = l->objects.count > 0 ? object_at(l, c->document) : NULL};
}

const struct document *draft_object(struct loader *l, const struct canary_draft *c,
                                    const char *kind, const char *ns, const char *name)
{
    const struct document *found = NULL;
    struct manifests files;

    if (c->chosen) {
        /* Another policy plays in the scenario's namespace, and its files are in its own. */
        const bool is_home = strcmp(ns, c->ns ? c->ns : "default") == 0;

        files = *l->options->files;
        files.from = c->chosen;
        found = manifests_find(&files, kind, is_home ? document_namespace(c->chosen) : ns, name);
    }
    if (found)
        return found;
    take_nearest(l, c, kind, ns, name);
    files = own_files(l, c);
    found = manifests_find(&files, kind, ns, name);
    if (found && l->options->paths && strcmp(kind, KNOWN_SERIES_KIND) == 0)
        named_paths_use_series(l->options->paths, found);
    return found;
}

/*
 * Add the Canary's target, autoscalers and Service to the scenario's objects, from the paths that
 * the scenario names. They are needed to work out the Canary's pods.
 */
static void take_workload(struct loader *l, const struct canary_draft *c)
{
    const struct document *canary = object_at(l, c->document);
    const struct node *spec = node_get(canary->root, "spec");
    const struct node *refs[] = {node_get(spec, "targetRef"), node_get(spec, "autoscalerRef")};
    const char *ns = document_namespace(canary),
               *service = node_text(node_at(spec, "service", "name", NULL));

    for (size_t i = 0; i < 2; i++)
        take_nearest(l, c, node_text(node_get(refs[i], "kind")), ns,
                     node_text(node_get(refs[i], "name")));
    take_nearest(l, c, "Service", ns, *service ? service : node_text(node_get(refs[0], "name")));
    if (c->spec->in_place)
        take_autoscalers(l, c, ns);
}

static struct target_draft target_in(struct manifests files, const struct document *canary,
                                     const struct spec *spec)
{
    const struct node *ref = node_at(canary->root, "spec", "targetRef", NULL);
    struct target_draft target = {.pods = manifests_pods(&files, canary)};
    const struct document *deployment = NULL;

    files.from = canary;
    if (node_is(node_get(ref, "kind"), "Deployment"))
        deployment = manifests_find(&files, "Deployment", document_namespace(canary),
                                    node_text(node_get(ref, "name")));
    target.spec = deployment ? node_get(deployment->root, "spec") : NULL;
    if (spec->in_place)
        target.range = manifests_pod_range(&files, canary);
    /* Simple pods ignore an autoscaler that the Canary does not name. Other pods use the range. */
    if (target.range.fewest > 0 && !node_at(canary->root, "spec", "autoscalerRef", NULL)) {
        cJSON *object = deployment ? node_to_json(deployment->root) : NULL;

        target.pods.replicas = pod_total_of(object).replicas;
        json_free(object);
    }
    return target;
}

void find_targets(struct loader *l)
{
    /* Each addition drops the index, so all workloads are added before the first lookup. */
    for (size_t i = 0; l->objects.count > 0 && i < l->canaries.count; i++)
        take_workload(l, draft_at(l, i));
    if (l->filed.count > 1 && !l->filed.by_name)
        (void)objects_index(&l->filed);
    for (size_t i = 0; i < l->canaries.count; i++) {
        struct canary_draft *c = draft_at(l, i);

        c->target = l->objects.count == 0
                        ? target_in(*l->options->files, c->chosen, c->spec)
                        : target_in(own_files(l, c), object_at(l, c->document), c->spec);
    }
}

/* ---- another Canary in place of the file's own ---- */

/*
 * Return the index of the Canary that `with` replaces: the only one, or the one with the same name.
 * Returns -1 after reporting an error.
 */
static int find_replaced(struct loader *l, const struct node *with)
{
    const char *name = node_str(node_at(with, "metadata", "name", NULL));
    const char *ns = node_str(node_at(with, "metadata", "namespace", NULL));
    struct strbuf names = STRBUF_INIT;
    int found = -1;

    if (l->canaries.count == 1)
        return 0;
    for (size_t i = 0; i < l->canaries.count; i++) {
        const struct canary_draft *c = draft_at(l, i);

        strbuf_addf(&names, "%s%s", i ? ", " : "", c->name);
        if (name && strcmp(c->name, name) == 0 && (!ns || !c->ns || strcmp(c->ns, ns) == 0))
            found = (int)i;
    }
    if (found < 0)
        field_error(&l->r, l->root, "with several Canaries, the one with the same name is used",
                    "none of its Canaries (%s) is called %s", strbuf_str(&names),
                    name ? name : "so");
    strbuf_release(&names);
    return found;
}

/*
 * Replace the spec and annotations of a scenario's Canary with those of l->options->canary. Keep
 * its name and namespace, by which the scenario refers to it, and its targetRef, from which the
 * simulated world is made.
 */
void replace_canary(struct loader *l)
{
    const struct node *with = node_from_json(l->arena, l->arena, l->options->canary), *spec, *old;
    struct node *object = make_map(l, with, 4), *meta, *made;
    struct canary_draft *c;
    int index = with && object ? find_replaced(l, with) : -1;

    if (index < 0)
        return;
    l->scenario->replaced = (uint16_t)index;
    c = draft_at(l, (size_t)index);
    spec = node_get(with, "spec");
    meta = make_map(l, with, 3);
    made = make_map(l, with, (spec && spec->kind == NODE_MAP ? spec->u.map.count : 0) + 1);
    if (!meta || !made)
        return;
    put(meta, "name", make_text(l, with, c->name));
    if (c->ns)
        put(meta, "namespace", make_text(l, with, c->ns));
    put(meta, "annotations", node_at(with, "metadata", "annotations", NULL));
    old = node_at(c->object, "spec", "targetRef", NULL);
    for (size_t i = 0; spec && spec->kind == NODE_MAP && i < spec->u.map.count; i++)
        if (!old || strcmp(spec->u.map.members[i].key, "targetRef") != 0)
            made->u.map.members[made->u.map.count++] = spec->u.map.members[i];
    put(made, "targetRef", (struct node *)(uintptr_t)old);
    put(object, "apiVersion", make_text(l, with, "flagger.app/v1beta1"));
    put(object, "kind", make_text(l, with, "Canary"));
    put(object, "metadata", meta);
    put(object, "spec", made);
    c->file = l->options->canary_file;
    c->chosen = l->options->chosen_count > 0 ? l->options->chosen[0] : NULL;
    c->object = object;
    ((const struct node **)c->objects.items)[0] = object;
}

void edit_canaries(struct loader *l)
{
    const struct canary_editor *editor = l->options->editor;

    for (size_t i = 0; editor && i < l->canaries.count; i++) {
        struct canary_draft *c = draft_at(l, i);
        struct document *doc = object_at(l, c->document);
        struct node *edited = editor->edit(editor->ctx, doc, l->arena);

        if (!edited)
            continue;
        doc->root = edited;
        c->object = edited;
        ((const struct node **)c->objects.items)[0] = edited;
    }
}

/* ---- for those who want the objects alone ---- */

const char *scenario_folder(struct arena *arena, const char *file)
{
    const char *slash = strrchr(file, '/');

    return slash ? arena_strndup(arena, file, (size_t)(slash - file) + 1) : "";
}

static void take_the_rest(struct loader *l, const struct named_source *source)
{
    const struct objects *all = &source->path->objects;

    for (size_t i = 0; !source->path->is_handed_out && i < all->count; i++)
        if (!is_canary(all->items[i].root))
            (void)take_object(l, source, &all->items[i]);
    source->path->is_handed_out = true;
}

int scenario_objects(struct arena *arena, struct diags *diags, const char *file,
                     const struct documents *docs, struct named_paths *paths,
                     struct documents *ret_objects)
{
    const struct scenario_options options = {.paths = paths};
    struct scenario scenario = {.file = file};
    struct loader l = {.arena = arena,
                       .diags = diags,
                       .r = {.arena = arena, .diags = diags, .file = file},
                       .options = &options,
                       .scenario = &scenario,
                       .root = scenario_root(docs),
                       .folder = scenario_folder(arena, file)};
    size_t errors = diags->errors;

    for (size_t i = 0; i < docs->count; i++)
        add_own_object(&l, &docs->items[i]);
    if (l.root)
        read_own_canaries(&l);
    for (size_t i = 0; i < l.sources.count; i++)
        take_the_rest(&l, (const struct named_source *)l.sources.items + i);
    *ret_objects = (struct documents){l.objects.items, l.objects.count};
    return arena_failed(arena) ? -ENOMEM : diags->errors > errors ? -EINVAL : 0;
}
