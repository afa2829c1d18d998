/*
 * Findings about what was not read: charts (CM019), patches (CM020), hidden folders (CM023), and
 * unreadable files that a Canary may need (CM001, as an info).
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/base/words.h"
#include "tools/check/state.h"
#include "tools/scenario/read/named_paths.h"

bool finding_is_left_out(const struct finding *f)
{
    return f->rule == CM019 || f->rule == CM020 || f->rule == CM021 || f->rule == CM023 ||
           (f->rule == CM001 && f->severity == SEVERITY_INFO);
}

static enum rule_id rule_of(const struct left_out *item)
{
    if (item->reason == LEFT_HIDDEN)
        return CM023;
    return item->reason == LEFT_IN_CHART ? CM019 : CM020;
}

/*
 * Report an object or a patch of the current file that was not checked, because it must be rendered
 * first or lies in a hidden folder.
 */
static void report(struct check *c, const struct left_out *item)
{
    const enum rule_id rule = rule_of(item);
    const bool is_info = strcmp(item->kind, "AlertProvider") == 0 || item->reason == LEFT_ENCRYPTED;
    const size_t index = c->count;

    if (left_out_is_argos(item) && !c->options.argo)
        return;
    check_find_at(c, is_info ? SEVERITY_INFO : SEVERITY_WARNING, rule, check_file_index(c),
                  item->line, 0, "",
                  check_text(c, "%s, suppress this; 'coalmine check --explain %s' shows how",
                             item->reason == LEFT_UNLISTED
                                 ? "add the file to resources; if it is deployed in another way"
                                 : "if another step does that",
                             check_rules[rule].id),
                  left_out_text(c->keep, item, or_default(c->options.verb, "check")));
    if (c->count > index && !is_info)
        c->items[index].hides_canary =
            strcmp(item->kind, "Canary") == 0 || strcmp(item->kind, "Rollout") == 0;
}

void check_left_out(struct check *c, size_t charts, size_t patches)
{
    c->result.charts = charts;
    c->result.patches = patches;
    if (charts)
        cross_open(c->cross);
}

void check_add_left_out(struct check *c, const struct left_out *item)
{
    if (c->options.argo || !left_out_is_argos(item))
        left_outs_add(&c->left_out, *item);
}

void check_encrypted_canary(struct check *c, const struct node *root)
{
    c->encrypted_canaries++;
    report(c,
           &(struct left_out){.reason = LEFT_ENCRYPTED,
                              .kind = "Canary",
                              .line = root->line + c->line_base,
                              .folder = check_file_name(c, check_file_index(c)),
                              .why = "this Canary is left out, because its policy is encrypted"});
}

/* Report those of a deploy tool's `patches` that are for one of our objects. */
static void report_patches(struct check *c, const struct node *patches, struct left_out item)
{
    const struct node *patch;

    for (size_t i = 0; (patch = node_item(patches, i)) != NULL; i++) {
        item.kind =
            left_out_kind_patched(node_get(patch, "target"), node_str(node_get(patch, "patch")));
        item.file = check_file_name(c, check_file_index(c));
        item.line = patch->line + c->line_base;
        if (item.kind)
            report(c, &item);
    }
}

void check_deploy_patches(struct check *c, const struct node *root)
{
    const char *api = node_text(node_get(root, "apiVersion"));
    const bool is_fluxs = resource_in_group(api, "kustomize.toolkit.fluxcd.io");
    struct left_out item = {.reason = is_fluxs ? LEFT_FLUX_PATCH : LEFT_ARGO_CD_PATCH};
    const struct node *spec, *source;

    if (!is_fluxs && !resource_in_group(api, "argoproj.io"))
        return;
    if (node_is(node_get(root, "kind"), "ApplicationSet"))
        root = node_at(root, "spec", "template", NULL);
    spec = node_get(root, "spec");
    item.name = node_text(node_at(root, "metadata", "name", NULL));
    item.folder = or_default(node_str(node_get(spec, "path")), ".");
    report_patches(
        c, node_get(is_fluxs ? spec : node_at(spec, "source", "kustomize", NULL), "patches"), item);
    for (size_t i = 0; (source = node_item(node_get(spec, "sources"), i)) != NULL; i++)
        report_patches(c, node_at(source, "kustomize", "patches", NULL), item);
}

/* Report an unreadable file. It may be a template for another tool, so it fails no command. */
static void report_unreadable(struct check *c, const struct left_out *item)
{
    uint32_t file = 0;

    while (file < c->file_count && strcmp(c->files[file], item->file) != 0)
        file++;
    if (file == c->file_count && check_begin_file(c, item->file) != 0)
        c->no_memory = true;
    else
        check_find_at(c, SEVERITY_INFO, CM001, file, item->line, 0, "",
                      "a Canary may need its objects; correct it, or render it if it is a template",
                      left_out_text(c->keep, item, "check"));
}

static bool names_a_target(const struct check *c, const struct left_out *item)
{
    for (size_t i = 0; i < c->targets.count; i++)
        if (left_out_has_name(item, c->targets.items[i].name))
            return true;
    return false;
}

/*
 * Report an unchecked object or patch in a file that was skipped. Nothing else in that file is
 * checked, so only the suppression comments for this rule count.
 */
static void report_in_own_file(struct check *c, const struct left_out *item)
{
    const char *text;
    size_t len;

    if (item->reason == LEFT_UNREADABLE) {
        report_unreadable(c, item);
        return;
    }
    if (check_begin_file(c, item->file) != 0) {
        c->no_memory = true;
        return;
    }
    if (file_read(c->doc, item->file, 0, &text, &len) == 0) {
        const size_t before = c->count;

        suppressions_scan(c->suppressions, c, check_file_index(c), text, len, 0);
        suppressions_keep_only(c->suppressions, check_file_index(c), rule_of(item));
        c->count = before; /* a faulty comment is reported where the file is checked */
    }
    report(c, item);
    arena_clear(c->doc);
}

/*
 * An object or patch that was not checked, with the device and inode of its file and its folder.
 * Their paths may have several spellings.
 */
struct located {
    const struct left_out *item;
    struct input_id file, folder;
};

static int compare_located(const void *left, const void *right)
{
    const struct left_out *a = ((const struct located *)left)->item;
    const struct left_out *b = ((const struct located *)right)->item;
    const int order = strcmp(a->file, b->file);

    if (order != 0)
        return order;
    if (a->line != b->line)
        return a->line < b->line ? -1 : 1;
    return strcmp(a->folder, b->folder);
}

static bool is_repeated(const struct located *first, const struct located *x)
{
    for (const struct located *y = x; y > first; y--)
        if (input_id_equal(x->file, y[-1].file) && input_id_equal(x->folder, y[-1].folder) &&
            x->item->line == y[-1].item->line)
            return true;
    return false;
}

void check_left_out_finish(struct check *c)
{
    const struct left_out *item = c->options.paths ? named_paths_left_out(c->options.paths) : NULL;
    struct located *all;
    size_t count = 0;

    for (; item; item = item->next)
        check_add_left_out(c, item);
    for (item = c->unreadable.first; item; item = item->next)
        if (names_a_target(c, item))
            check_add_left_out(c, item);
    all = arena_alloc(c->keep, (c->left_out.count + 1) * sizeof *all);
    if (!all) {
        c->no_memory = true;
        return;
    }
    for (item = c->left_out.first; item; item = item->next)
        all[count++] = (struct located){item, input_id_of(item->file), input_id_of(item->folder)};
    qsort(all, count, sizeof *all, compare_located);
    for (size_t i = 0; i < count; i++)
        if (!is_repeated(all, &all[i]) &&
            !(c->options.paths && named_paths_cover(c->options.paths, all[i].item)))
            report_in_own_file(c, all[i].item);
}

bool check_missed_all_canaries(const struct check *c)
{
    if (c->kind_counts[KIND_CANARY] > 0 || c->scenarios > 0 ||
        (c->options.argo && c->argo_counts[0] > 0)) /* Rollouts */
        return false;
    for (size_t i = 0; i < c->count; i++)
        if (c->items[i].hides_canary)
            return true;
    return false;
}

size_t check_encrypted_count(const struct check *c)
{
    return c->encrypted_canaries;
}

void check_empty_pipe(struct check *c)
{
    check_find_at(c, SEVERITY_ERROR, CM001, check_file_index(c), 0, 0, "",
                  "the command before the pipe may have failed", "the input is empty");
}
