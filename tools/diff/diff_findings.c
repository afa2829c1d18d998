#include "tools/diff/diff_findings.h"

#include <stdio.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "engine/hash.h"
#include "sim/array.h"
#include "tools/check/check.h"
#include "tools/diff/diff_namesakes.h"

enum { ROOM = 10000 }; /* in bytes of a comment */

struct kept_finding {
    enum rule_id rule;
    enum severity severity;
    const char *file, *path, *what;
    const char *inner_file; /* below the side's folder */
    const char *object;     /* "Canary shop/web", or NULL */
    uint32_t line;
    bool is_paired; /* with a finding of the other side */
    struct kept_finding *next;
};

void side_findings_add(struct side_findings *all, struct arena *arena, const struct finding *f)
{
    struct kept_finding *kept;

    if (f->severity == SEVERITY_INFO)
        return;
    kept = or_abort(arena_alloc(arena, sizeof *kept));
    *kept = (struct kept_finding){.rule = f->rule,
                                  .severity = f->severity,
                                  .file = or_abort(arena_strdup(arena, f->file)),
                                  .path = or_abort(arena_strdup(arena, f->path)),
                                  .what = or_abort(arena_strdup(arena, f->what)),
                                  .line = f->line};
    *(all->last ? &all->last->next : &all->first) = kept;
    all->last = kept;
}

static bool lies_in(const struct kept_finding *f, const struct document *doc)
{
    return f->line >= doc->root->line && f->line <= doc->root->end_line &&
           is_same_text(doc->file, f->file);
}

void side_findings_locate(struct side_findings *all, const struct manifests *files,
                          const char *root)
{
    size_t last = 0; /* findings come in the order of the objects, so the next one is near */

    for (struct kept_finding *f = all->first; f; f = f->next) {
        f->inner_file = diff_path_below(root, f->file);
        for (size_t i = 0; i < files->count; i++) {
            const struct document *doc = &files->items[(last + i) % files->count];

            if (!lies_in(f, doc))
                continue;
            f->object =
                or_abort(arena_printf(files->arena, "%.63s %.63s/%.253s", document_kind(doc),
                                      document_namespace(doc), document_name(doc)));
            last = (last + i) % files->count;
            break;
        }
    }
}

/* ---- which findings are new ---- */

enum { SAME_OBJECT = 1, SAME_MESSAGE = 2, SAME_FIELD = 4, SAME_FILE = 8 };

struct candidate {
    uint64_t key; /* equal for findings that are alike */
    size_t order;
    struct kept_finding *finding;
};

struct candidates {
    struct candidate *items;
    size_t count, cap;
};

/* Hash a finding's rule, its severity, and the parts that `same` names. */
static uint64_t key_of(const struct kept_finding *f, unsigned same)
{
    const char *const parts[] = {check_rules[f->rule].id,
                                 f->severity == SEVERITY_ERROR ? "error" : "warning",
                                 same & SAME_OBJECT ? or_default(f->object, "") : "",
                                 same & SAME_MESSAGE ? f->what : "",
                                 same & SAME_FIELD ? f->path : "",
                                 same & SAME_FILE ? f->inner_file : ""};
    uint64_t key = FNV1A_64_INIT;

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        key = fnv1a_64(key, parts[i], strlen(parts[i]) + 1);
    return key;
}

static int compare_candidates(const void *left, const void *right)
{
    const struct candidate *a = left, *b = right;

    if (a->key != b->key)
        return a->key < b->key ? -1 : 1;
    return (a->order > b->order) - (a->order < b->order);
}

/* List the unpaired findings of a side, sorted by their keys. The caller frees the items. */
static struct candidates list_unpaired(const struct side_findings *side, unsigned same)
{
    struct candidates all = {0};

    for (struct kept_finding *f = side->first; f; f = f->next) {
        if (f->is_paired)
            continue;
        all.items = or_abort(RESERVE(all.items, all.cap, all.count + 1) ? all.items : NULL);
        all.items[all.count] = (struct candidate){key_of(f, same), all.count, f};
        all.count++;
    }
    if (all.count > 1)
        qsort(all.items, all.count, sizeof *all.items, compare_candidates);
    return all;
}

static void pair_alike(struct side_findings *before, struct side_findings *after, unsigned same)
{
    const struct candidates was = list_unpaired(before, same), is = list_unpaired(after, same);

    for (size_t a = 0, b = 0; a < was.count && b < is.count;) {
        const uint64_t old_key = was.items[a].key, new_key = is.items[b].key;

        if (old_key == new_key)
            was.items[a].finding->is_paired = is.items[b].finding->is_paired = true;
        a += old_key <= new_key;
        b += new_key <= old_key;
    }
    free(was.items);
    free(is.items);
}

/*
 * Pair each old finding with a new one of its rule and severity, the most similar ones first. The
 * findings that remain are then the likeliest to be new.
 */
static void pair_findings(struct side_findings *before, struct side_findings *after)
{
    static const unsigned rounds[] = {SAME_MESSAGE | SAME_OBJECT | SAME_FIELD | SAME_FILE,
                                      SAME_MESSAGE | SAME_OBJECT, SAME_MESSAGE, SAME_OBJECT, 0};

    for (size_t i = 0; i < sizeof rounds / sizeof *rounds; i++)
        pair_alike(before, after, rounds[i]);
}

/*
 * Return a finding's message, or the title of its rule if the message may quote a credential. CI
 * may have rendered one into the files, and a comment is often public.
 */
static const char *public_message(const struct kept_finding *f)
{
    static const char *const fields[] = {
        ".url", ".address", ".metricsServer", ".headers", ".match", ".templateVariables", NULL};
    const struct check_rule *rule = &check_rules[f->rule];
    const bool quotes_hook_metadata = rule->group == GROUP_SCHEMA && strstr(f->path, "].metadata");

    if (contains_one_of(f->path, fields) || quotes_hook_metadata || url_after_scheme(f->what))
        return rule->title;
    return f->what;
}

static void add_unpaired(cJSON *list, const struct side_findings *after, enum severity severity)
{
    uint32_t counts[RULE_COUNT] = {0};

    for (const struct kept_finding *f = after->first; f; f = f->next)
        counts[f->rule] += !f->is_paired && f->severity == severity;
    for (const struct kept_finding *f = after->first; f; f = f->next) {
        if (f->is_paired || f->severity != severity || counts[f->rule] == 0)
            continue;
        build_append(list,
                     build_object("id", build_str(check_rules[f->rule].id), "severity",
                                  build_str(severity == SEVERITY_ERROR ? "error" : "warning"),
                                  "count", build_int(counts[f->rule]), "message",
                                  build_str(public_message(f)), "object", build_str(f->object),
                                  "file", build_str(f->file), "line", build_int(f->line), NULL));
        counts[f->rule] = 0;
    }
}

cJSON *new_findings_between(struct side_findings *before, struct side_findings *after)
{
    cJSON *list = build_list(NULL);

    pair_findings(before, after);
    add_unpaired(list, after, SEVERITY_ERROR);
    add_unpaired(list, after, SEVERITY_WARNING);
    return list;
}

/* ---- which findings have gone ---- */

bool side_findings_fail_metric(const struct side_findings *all, const struct document *canary,
                               uint32_t metric)
{
    char path[32];

    (void)snprintf(path, sizeof path, ".metrics[%u]", metric);
    for (const struct kept_finding *f = all->first; f; f = f->next)
        if (f->severity == SEVERITY_ERROR && (f->rule == CM305 || f->rule == CM307) &&
            lies_in(f, canary) && strstr(f->path, path))
            return true;
    return false;
}

struct reported {
    bool in_canary[RULE_COUNT], anywhere[RULE_COUNT];
};

static struct reported rules_reported(const struct side_findings *all,
                                      const struct document *canary)
{
    struct reported rules = {0};

    for (const struct kept_finding *f = all->first; f; f = f->next) {
        rules.anywhere[f->rule] = true;
        rules.in_canary[f->rule] = rules.in_canary[f->rule] || lies_in(f, canary);
    }
    return rules;
}

cJSON *gone_findings_between(const struct side_findings *before, const struct document *old_canary,
                             const struct side_findings *after, const struct document *new_canary,
                             bool counts_all_files)
{
    const struct reported was = rules_reported(before, old_canary);
    const struct reported is = rules_reported(after, new_canary);
    cJSON *list = build_list(NULL);

    for (size_t rule = 0; rule < RULE_COUNT; rule++)
        if ((was.in_canary[rule] && !is.in_canary[rule]) ||
            (counts_all_files && was.anywhere[rule] && !is.anywhere[rule]))
            build_append(list, build_str(check_rules[rule].id));
    return list;
}

/* ---- the lines ---- */

static bool is_error(const cJSON *item)
{
    return is_same_text(json_str(item, "severity"), "error");
}

bool new_findings_have_error(const cJSON *list)
{
    return is_error(list->child);
}

static void write_item(struct strbuf *out, const cJSON *item, bool markdown)
{
    void (*const quote_name)(struct strbuf *, const char *) =
        markdown ? quote_markdown_code : quote_line;
    const char *bold = markdown ? "**" : "";
    const int others = (int)json_int(item, "count", 1) - 1;

    strbuf_addf(out, "%s %sNew %s %s:%s ", is_error(item) ? "✗" : "?", bold,
                json_text(item, "severity"), json_text(item, "id"), bold);
    (markdown ? quote_markdown : quote_line)(out, json_text(item, "message"));
    strbuf_adds(out, " (");
    if (json_str(item, "object")) {
        quote_name(out, json_text(item, "object"));
        strbuf_adds(out, " in ");
    }
    quote_name(out, json_text(item, "file"));
    strbuf_addf(out, ", line %d", (int)json_int(item, "line", 0));
    if (others > 0)
        strbuf_addf(out, "; and %d more", others);
    strbuf_adds(out, markdown ? ").\n\n" : ").\n");
}

void new_findings_write(struct strbuf *out, const cJSON *list, bool markdown)
{
    const size_t start = out->len;

    for (const cJSON *item = list->child; item; item = item->next) {
        if (markdown && out->len - start > ROOM) {
            strbuf_adds(out, "… and more, which `coalmine check` lists.\n\n");
            return;
        }
        write_item(out, item, markdown);
    }
}

/* This never says "repairs", because deleting a test ends its findings too. */
void gone_findings_write(struct strbuf *out, const cJSON *list, bool markdown)
{
    if (!list || !list->child)
        return;
    strbuf_adds(out, "`check` no longer reports ");
    for (const cJSON *id = list->child; id; id = id->next)
        strbuf_addf(out, "%s%s",
                    id == list->child ? ""
                    : id->next        ? ", "
                                      : " or ",
                    id->valuestring);
    strbuf_adds(out, markdown ? ".\n\n" : ".\n");
}
