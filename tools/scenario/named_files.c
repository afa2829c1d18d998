/* The objects that a scenario holds or names. Paths mean what they mean on a command line. */
#include <string.h>
#include <sys/stat.h>

#include "tools/paths/find.h"
#include "tools/paths/input.h"
#include "tools/paths/kustomizations.h"
#include "tools/scenario/draft.h"
#include "tools/scenario/objects.h"

struct named_file {
    struct input_id id;
    size_t first, count; /* its objects */
};

bool is_object(const struct node *n)
{
    return node_get(n, "apiVersion") && node_get(n, "kind");
}

/* What stands in a List is as good as a document of its own. */
static const struct node *list_items(const struct node *n)
{
    const char *kind = node_str(node_get(n, "kind"));
    const struct node *items = node_get(n, "items");
    size_t len = kind ? strlen(kind) : 0;

    return len >= 4 && strcmp(kind + len - 4, "List") == 0 && items && items->kind == NODE_LIST
               ? items
               : NULL;
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits how deep Lists are */
static void add_object(struct loader *l, struct document doc, const struct file_home *home,
                       const char *ns)
{
    const struct node *items = list_items(doc.root);
    struct document *slot;

    for (size_t i = 0; items && i < items->u.list.count; i++) {
        doc.root = items->u.list.items[i];
        add_object(l, doc, home, ns);
    }
    if (items || !is_object(doc.root))
        return;
    manifest_settle(l->arena, doc.root, home, ns);
    doc.line = doc.root->line;
    l->filed.arena = l->arena;
    slot = grow_add(l->arena, &l->objects, sizeof *slot);
    if (slot == NULL)
        return;
    *slot = doc;
    if (!manifest_add(&l->filed, &doc, home->place))
        l->objects.count--;
}

void add_own_object(struct loader *l, const struct document *doc)
{
    add_object(l, *doc, &(struct file_home){.place = ""}, l->options->ns);
}

/* A folder also holds other scenarios, and files of other programs, which need not be YAML. */
static bool is_bystander(struct loader *l, const char *path, const char *bytes, size_t len)
{
    struct documents docs = {0};
    struct diags ignored;
    bool is_yaml;

    diags_init(&ignored, l->arena);
    is_yaml = node_parse_all(l->arena, &ignored, path, bytes, len, NULL, &docs) == 0;
    diags_release(&ignored);
    return is_yaml ? scenario_root(&docs) != NULL : strstr(bytes, "flagger.app") == NULL;
}

static void read_file(struct loader *l, const struct node *n, const char *path, bool by_chance,
                      const struct file_home *home, const char *ns)
{
    struct documents docs = {0};
    const char *bytes = NULL;
    size_t len = 0;
    int rc = input_read(l->arena, path, &bytes, &len);

    if (rc != 0) {
        field_error(&l->r, n, NULL, "%s: %s", path, file_problem(rc));
        return;
    }
    if ((by_chance && is_bystander(l, path, bytes, len)) ||
        node_parse_all(l->arena, l->diags, path, bytes, len, NULL, &docs) != 0)
        return;
    for (size_t i = 0; i < docs.count; i++)
        add_object(l, docs.items[i], home, ns);
}

static const struct named_file *read_once(struct loader *l, const struct node *n,
                                          const struct inputs *in, const char *word,
                                          const char *found, const char *ns)
{
    const struct named_file *known = l->named_files.items;
    struct named_file file = {.id = input_id_of(found), .first = l->objects.count}, *slot;
    const char *path = arena_strdup(l->arena, found);
    struct file_home home = {.place = ""};

    for (size_t i = 0; i < l->named_files.count; i++)
        if (input_id_equal(known[i].id, file.id))
            return &known[i];
    if (in->kustomizations)
        kustomizations_home(in->kustomizations, found, &home);
    home.place = arena_strdup(l->arena, home.place);
    home.ns = home.ns ? arena_strdup(l->arena, home.ns) : NULL;
    if (!path || !home.place)
        return NULL;
    read_file(l, n, path, strcmp(found, word) != 0, &home, ns);
    file.count = l->objects.count - file.first;
    slot = grow_add(l->arena, &l->named_files, sizeof *slot);
    if (slot)
        *slot = file;
    return slot;
}

/* A slip such as `canary: /` must not search the whole machine. */
static bool is_absolute_search(const char *path)
{
    struct stat st;

    if (path[0] != '/')
        return false;
    return stat(path, &st) == 0 ? S_ISDIR(st.st_mode) : strpbrk(path, "*?") != NULL;
}

void add_named_objects(struct loader *l, const struct node *path, const char *ns,
                       struct grow *ret_found)
{
    struct strbuf talk = STRBUF_INIT;
    struct inputs in = {.talk = &talk};
    const char *word;

    if (!field_text(&l->r, path, &word))
        return;
    if (is_absolute_search(word)) {
        field_error(&l->r, path, "write it as seen from the scenario, such as ../deploy",
                    "%s: the path of a folder or a glob must be relative", word);
        return;
    }
    if (word[0] != '/' && strcmp(word, "-") != 0)
        word = arena_printf(l->arena, "%s%s", l->folder, word);
    if (!word)
        return;
    inputs_find(&in, &word, 1);
    if (in.failed || (in.count == 0 && talk.len > 0))
        field_error(&l->r, path, NULL, "%s", strbuf_str(&talk));
    for (size_t i = 0; i < in.count; i++) {
        const struct named_file *file = read_once(l, path, &in, word, in.items[i], ns);

        for (size_t k = 0; file && k < file->count; k++) {
            size_t *index = grow_add(l->arena, ret_found, sizeof *index);

            if (index)
                *index = file->first + k;
        }
    }
    inputs_release(&in);
    strbuf_release(&talk);
}
