#include "tests/support/fragments.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/file_write.h"
#include "adapters/base/json.h"
#include "tools/files/inputs.h"

static cJSON *yaml(const char *text, size_t len)
{
    struct arena *arena = arena_new(0);
    struct documents docs;
    struct diags diags;
    cJSON *v;

    diags_init(&diags, arena);
    ck_assert_int_eq(node_parse_all(arena, &diags, "fragment", text, len, NULL, &docs), 0);
    ck_assert_uint_eq(docs.count, 1);
    v = node_to_json(docs.items[0].root);
    diags_release(&diags);
    arena_free(arena);
    return v;
}

static char *read_text(const char *path)
{
    FILE *f = fopen(path, "rb");
    static char buffer[8192];
    size_t n;

    ck_assert_msg(f != NULL, "run from the top of the repository");
    n = fread(buffer, 1, sizeof buffer - 1, f);
    buffer[n] = 0;
    fclose(f);
    return buffer;
}

static const char *read_base(void)
{
    return read_text("docs/checks/base.yaml");
}

/* Cuts the first document off; returns the rest, or NULL. */
static char *cut_document(char *text)
{
    char *end = strstr(text, "\n---\n");

    if (end == NULL)
        return NULL;
    end[1] = 0;
    return end + strlen("\n---\n");
}

static const char *other_base(const char *kind)
{
    char line[80];

    snprintf(line, sizeof line, "\nkind: %s\n", kind);
    for (char *text = read_text("docs/checks/others.yaml"), *next; text; text = next) {
        next = cut_document(text);
        if (strstr(text, line))
            return text;
    }
    ck_abort_msg("docs/checks/others.yaml has no %s", kind);
    return NULL;
}

/* Frees the patch. */
static char *lay_over(const char *base, cJSON *patch)
{
    cJSON *merged = json_merge_patch(yaml(base, strlen(base)), patch);
    char *text = json_print(merged);

    json_free(patch);
    json_free(merged);
    return text;
}

char *lay_over_base(const char *fragment)
{
    return lay_over(read_base(), yaml(fragment, strlen(fragment)));
}

/* On a page, `iterations` and `stepWeights` replace the steps of the base. */
static char *whole_object(const char *fragment)
{
    cJSON *patch = yaml(fragment, strlen(fragment)),
          *analysis = json_at(patch, "spec", "analysis", NULL);
    const char *kind = json_str(patch, "kind");

    if (json_get(analysis, "iterations") || json_get(analysis, "stepWeights")) {
        if (!json_get(analysis, "stepWeight"))
            json_set(analysis, "stepWeight", cJSON_CreateNull());
        if (!json_get(analysis, "maxWeight"))
            json_set(analysis, "maxWeight", cJSON_CreateNull());
    }
    return lay_over(kind ? other_base(kind) : read_base(), patch);
}

/*
 * A document that begins with its kind is laid over that kind's base, and one without a kind over
 * the Canary. If there is no Canary, the base stands beside. `raw` leaves the Canary out of both.
 */
static char *with_bases(char *text, bool raw)
{
    struct strbuf out = STRBUF_INIT;
    bool has_canary = false;

    for (char *next; text; text = next) {
        char *whole = NULL;

        next = cut_document(text);
        if (strncmp(text, "kind:", 5) == 0) {
            whole = whole_object(text);
        } else if (!raw && !strstr(text, "\nkind:")) {
            whole = whole_object(text);
            has_canary = true;
        }
        strbuf_addf(&out, "%s%s\n", out.len ? "---\n" : "", whole ? whole : text);
        free(whole);
    }
    if (!has_canary && !raw)
        strbuf_addf(&out, "---\n%s", read_base());
    return strbuf_detach(&out);
}

char *page_fragment(const char *page, bool fixed, char *ret_info, size_t info_size)
{
    struct strbuf side = STRBUF_INIT;
    const char *line = strstr(page, "```diff");
    char *text, *whole;

    ck_assert_msg(line != NULL, "no diff in: %s", page);
    snprintf(ret_info, info_size, "%.*s", (int)strcspn(line, "\n"), line);
    while ((line = strchr(line, '\n')) != NULL && *++line != '`')
        if (*line != (fixed ? '-' : '+'))
            strbuf_add(&side, line + 1, strcspn(line, "\n"));
    text = strbuf_detach(&side);
    whole = with_bases(text, strstr(ret_info, "raw") != NULL);
    free(text);
    return whole;
}

/* A line `# file: PATH` begins another file. */
static void add_files(struct check *c, const char *text)
{
    static const char mark[] = "# file: ";
    char path[80] = "page.yaml";

    for (const char *end; (end = strstr(text, mark)) != NULL; text = end + strcspn(end, "\n")) {
        ck_assert_int_eq(check_add(c, path, text, (size_t)(end - text)), 0);
        end += strlen(mark);
        snprintf(path, sizeof path, "%.*s", (int)strcspn(end, "\n"), end);
    }
    ck_assert_int_eq(check_add(c, path, text, strlen(text)), 0);
}

/* The same files in a real folder, for the rules about what a search leaves out. */
static void check_folder(struct check *c, const char *text)
{
    static const char mark[] = "# file: ";
    char top[] = "/tmp/coalmine-page-XXXXXX";
    const char *made[16] = {mkdtemp(top)};
    struct arena *arena = arena_new(0);
    struct inputs in = {0};
    size_t count = 1;

    ck_assert_ptr_nonnull(made[0]);
    for (text = strstr(text, mark); text;) {
        const char *name = text + strlen(mark), *body = strchr(name, '\n');
        const char *path = arena_printf(arena, "%s/%.*s", top, (int)(body - name), name);
        struct strbuf bytes = STRBUF_INIT;

        for (const char *at = path + strlen(top); (at = strchr(at + 1, '/')) != NULL;) {
            made[count] = arena_strndup(arena, path, (size_t)(at - path));
            count += mkdir(made[count], 0700) == 0;
        }
        text = strstr(body, mark);
        strbuf_add(&bytes, body, text ? (size_t)(text - body) : strlen(body));
        ck_assert(file_write(path, &bytes));
        made[count++] = path;
        strbuf_release(&bytes);
    }
    inputs_find(&in, made, 1);
    inputs_tell(&in, c);
    check_finish(c);
    while (count > 0)
        ck_assert_int_eq(remove(made[--count]), 0);
    inputs_release(&in);
    arena_free(arena);
}

struct check *check_fragment(const char *text, const char *info)
{
    struct check_options options = {0};
    const char *rps = strstr(info, "rps=");
    struct check *c;

    options.rps = rps ? atof(rps + 4) : 0;
    options.cross_refs_blocked = strstr(info, "no-cross-namespace-refs") != NULL;
    options.argo = strstr(info, "argo") != NULL;
    c = check_new(&options);
    ck_assert(c != NULL);
    if (strstr(info, "folder")) {
        check_folder(c, text);
        return c;
    }
    add_files(c, text);
    check_finish(c);
    return c;
}

bool has_rule(const struct check *c, enum rule_id rule)
{
    const struct findings *r = check_findings(c);

    for (size_t i = 0; i < r->count; i++)
        if (r->items[i].rule == rule)
            return true;
    return false;
}
