#include "tests/support/fragments.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json.h"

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

/* The first block below a heading. `*ret_info` is what follows its three backticks. */
static char *block_below(const char *page, const char *heading, const char **ret_info)
{
    const char *at = strstr(page, heading), *end;

    ck_assert_msg(at != NULL, "no '%s'", heading);
    at = strstr(at, "```");
    ck_assert_msg(at != NULL, "no block below '%s'", heading);
    *ret_info = at + 3;
    at += strcspn(at, "\n") + 1;
    end = strstr(at, "\n```");
    ck_assert(end != NULL);
    return strndup(at, (size_t)(end - at) + 1);
}

/* `diff` is one hunk, whose old lines must stand in the text exactly once. */
static char *patched(const char *text, const char *diff)
{
    struct strbuf old = STRBUF_INIT, made = STRBUF_INIT, out = STRBUF_INIT;
    const char *at;

    for (size_t len; *diff; diff += len + 1) {
        len = strcspn(diff, "\n");
        if (*diff != '+')
            strbuf_add(&old, diff + 1, len);
        if (*diff != '-')
            strbuf_add(&made, diff + 1, len);
    }
    at = strstr(text, strbuf_str(&old));
    ck_assert_msg(at && !strstr(at + 1, strbuf_str(&old)), "not once in the example:\n%s",
                  strbuf_str(&old));
    strbuf_addf(&out, "%.*s%s%s", (int)(at - text), text, strbuf_str(&made), at + old.len);
    strbuf_release(&old);
    strbuf_release(&made);
    return strbuf_detach(&out);
}

char *page_fragment(const char *page, const char *heading, char *ret_info, size_t info_size)
{
    const char *info;
    char *text = block_below(page, heading, &info), *whole;

    if (strncmp(info, "diff", 4) == 0) {
        char *diff = text, *example = block_below(page, "## Example", &info);

        text = patched(example, diff);
        free(example);
        free(diff);
    }
    snprintf(ret_info, info_size, "%.*s", (int)strcspn(info, "\n"), info);
    whole = with_bases(text, strstr(ret_info, "raw") != NULL);
    free(text);
    return whole;
}

struct check *check_fragment(const char *text, const char *info)
{
    struct check_options options = {0};
    const char *rps = strstr(info, "rps=");
    struct check *c;

    options.rps = rps ? atof(rps + 4) : 0;
    c = check_new(&options);
    ck_assert(c != NULL);
    ck_assert_int_eq(check_add(c, "page.yaml", text, strlen(text)), 0);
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
