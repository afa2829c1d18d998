#include "adapters/metrics/queries/query_side.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/strbuf.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/gateways.h"
#include "adapters/metrics/queries/query_meaning.h"

#define CANARY "canary"

const char *query_find_unquoted(const char *s, const char *ends)
{
    char quote = 0;

    for (; *s && (quote || !strchr(ends, *s)); s++) {
        if (quote && *s == '\\' && quote != '`' && s[1])
            s++;
        else if (quote ? *s == quote : strchr("\"'`", *s) != NULL)
            quote = (char)(quote ? 0 : *s);
        else if (!quote && *s == '#')
            s += strcspn(s, "\n") - 1;
    }
    return s;
}

/* ---- names ---- */

/* Does `text` start with `name`? Proxies may write `_` for the name's dashes. */
static bool begins_with_name(const char *text, const char *name)
{
    for (; *name; name++, text++)
        if (*text != *name && (*text != '_' || *name != '-'))
            return false;
    return true;
}

/* If the whole word NAME-canary starts at `at`, return the length of "NAME-"; otherwise 0. */
static size_t canary_service_at(const char *text, const char *at, const char *name)
{
    const size_t len = strlen(name);

    if ((at > text && is_letter_or_digit(at[-1])) || !begins_with_name(at, name) ||
        !begins_with_name(at + len, "-" CANARY) || is_letter_or_digit(at[len + sizeof CANARY]))
        return 0;
    return len + 1;
}

/*
 * Append `text` to `out`, replacing NAME-canary with NAME-primary, where NAME is the model's
 * Service or target. If NAME is already the primary's name (`turned_target`), only drop "-canary".
 */
static void add_with_primary_service(struct strbuf *out, const char *text,
                                     const struct metric_model *model, const char *turned_target)
{
    for (const char *at = text; *at;) {
        size_t len = canary_service_at(text, at, turned_target);

        if (len > 0) {
            strbuf_add(out, at, len - 1);
        } else if ((len = canary_service_at(text, at, model->service)) > 0 ||
                   (len = canary_service_at(text, at, model->target)) > 0) {
            strbuf_addf(out, "%.*sprimary", (int)len, at);
        } else {
            strbuf_addc(out, *at++);
            continue;
        }
        at += len + strlen(CANARY);
    }
}

/* ---- one matcher ---- */

struct turning {
    struct arena *arena;
    const struct metric_model *model;
    const char *turned_target;
    struct strbuf out;
    bool reads_nginx; /* whose label `canary` is empty for every other backend too */
};

/* A matcher as it is rendered with the name of the target, and with that of the primary. */
struct matcher_texts {
    const char *plain, *renamed;
};

static const struct promql_tree *selector_of(const struct turning *t, const char *matchers,
                                             size_t len)
{
    const char *text = arena_printf(t->arena, "x{%.*s\n}", (int)len, matchers);

    return text ? promql_tree(t->arena, text, strlen(text)) : NULL;
}

static void add_replaced(struct strbuf *out, const char *text, const char *at, size_t len,
                         const char *with)
{
    strbuf_addf(out, "%.*s%s%s", (int)(at - text), text, with, at + len);
}

static bool has_canary_service(const char *text, const struct metric_model *model)
{
    for (const char *at = text; *at; at++)
        if (canary_service_at(text, at, model->service) ||
            canary_service_at(text, at, model->target))
            return true;
    return false;
}

/*
 * Rewrite the matcher `m`, which selects only the new version, to select the primary, and append it
 * to t->out. The rewrite works on its source `texts`, so escapes are kept.
 */
static void add_turned(struct turning *t, const struct promql_matcher *m,
                       struct matcher_texts texts)
{
    const char *text = texts.plain, *op = query_find_unquoted(text, "=!");
    const char *target = strstr(op, t->model->target), *word = strstr(op, CANARY);

    if (strcmp(m->label, CANARY) == 0 && t->reads_nginx)
        strbuf_addf(&t->out, "%.*s=\"\", " NGINX_BACKEND("%s"), (int)(op - text), text,
                    t->model->service, t->model->service);
    else if (strcmp(m->label, CANARY) == 0)
        strbuf_addf(&t->out, "%.*s=\"\"", (int)(op - text), text);
    else if (m->op[0] == '!')
        add_replaced(&t->out, text, op, 2, m->op[1] == '~' ? "=~" : "=");
    else if (has_canary_service(op, t->model))
        add_with_primary_service(&t->out, text, t->model, t->turned_target);
    else if (strcmp(text, texts.renamed) != 0)
        strbuf_adds(&t->out, texts.renamed);
    else if (word && (!target || word >= target + strlen(t->model->target)))
        add_replaced(&t->out, text, word, strlen(CANARY), "primary");
    else if (target)
        add_replaced(&t->out, text, target + strlen(t->model->target), 0, "-primary");
    else
        strbuf_adds(&t->out, text);
}

/*
 * Is `m` a negative matcher about something other than the version? `decides` is the matcher that
 * selects the version, or NULL. For example, if pod names select the version, role!="primary"
 * probably refers to a database.
 */
static bool is_unrelated(const struct promql_matcher *m, const struct promql_matcher *decides)
{
    return m->op[0] == '!' && exporter_label_subject(m->label) == LABEL_OTHER &&
           strcmp(m->label, CANARY) != 0 && !(decides && strcmp(decides->label, m->label) == 0);
}

static void add_matcher(struct turning *t, struct matcher_texts texts,
                        const struct selector_versions *all)
{
    const struct query_target target = {t->model->target, t->model->service, NULL, NULL};
    const struct promql_tree *alone = selector_of(t, texts.plain, strlen(texts.plain));
    const struct promql_matcher *m = alone ? alone->matchers : NULL;
    const bool names_side = all->versions == QUERY_OF_CANARY || all->versions == QUERY_OF_PRIMARY;

    if (m && query_selector_versions(alone, &target).versions == QUERY_OF_CANARY &&
        !is_unrelated(m, all->by))
        add_turned(t, m, texts);
    else if (names_side || (m && exporter_label_subject(m->label) == LABEL_SHARED))
        strbuf_adds(&t->out, texts.plain);
    else /* nobody can tell what the label means, so it follows {{ target }} */
        add_with_primary_service(&t->out, texts.renamed, t->model, t->turned_target);
}

/* ---- the query ---- */

/*
 * Append one selector's matchers to t->out, rewritten for the primary. Both pointers in `at` must
 * start just after the selector's `{`, and are advanced to its `}`.
 */
static void add_matchers(struct turning *t, struct matcher_texts *at)
{
    const struct query_target target = {t->model->target, t->model->service, NULL, NULL};
    const struct promql_tree *selector =
        selector_of(t, at->plain, (size_t)(query_find_unquoted(at->plain, "}") - at->plain));
    const struct selector_versions all = query_versions(selector, &target);

    for (;; at->plain++, at->renamed++) {
        const char *plain_end = query_find_unquoted(at->plain, ",}");
        const char *renamed_end = query_find_unquoted(at->renamed, ",}");
        const struct matcher_texts one = {
            arena_strndup(t->arena, at->plain, (size_t)(plain_end - at->plain)),
            arena_strndup(t->arena, at->renamed, (size_t)(renamed_end - at->renamed))};

        if (one.plain && one.renamed)
            add_matcher(t, one, &all);
        *at = (struct matcher_texts){plain_end, renamed_end};
        if (*plain_end != ',' || *renamed_end != ',')
            return;
        strbuf_addc(&t->out, ',');
    }
}

static void add_selectors(struct turning *t, struct matcher_texts at)
{
    for (;;) {
        const char *open = query_find_unquoted(at.renamed, "{");

        at.plain = query_find_unquoted(at.plain, "{");
        if (*open == '\0' || *at.plain == '\0')
            break;
        strbuf_add(&t->out, at.renamed, (size_t)(open + 1 - at.renamed));
        at = (struct matcher_texts){at.plain + 1, open + 1};
        add_matchers(t, &at);
    }
    strbuf_adds(&t->out, at.renamed);
}

const char *query_of_side(struct arena *arena, const char *text, const struct metric_model *model,
                          bool primary, const char **reterr)
{
    struct metric_model side = metric_model_of_side(arena, model, primary);
    struct turning t = {arena, model, side.target, STRBUF_INIT,
                        strstr(text, "nginx_ingress_controller_") != NULL};
    struct matcher_texts texts = {.renamed = metric_render(arena, text, &side, reterr)};
    const char *query;

    if (!texts.renamed || !primary || model->pods.naming == PODS_OF_HASH)
        return texts.renamed;
    side.target = model->target;
    texts.plain = metric_render(arena, text, &side, reterr);
    if (texts.plain && promql_tree(arena, texts.plain, strlen(texts.plain)))
        add_selectors(&t, texts);
    else
        add_with_primary_service(&t.out, texts.renamed, model, t.turned_target);
    query = arena_strdup(arena, strbuf_str(&t.out));
    strbuf_release(&t.out);
    return query;
}
