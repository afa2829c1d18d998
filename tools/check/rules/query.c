/* Query templates and PromQL: CM401 to CM403, CM407. */
#include <errno.h>
#include <string.h>

#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "adapters/metrics/pod_names.h"
#include "adapters/metrics/promql_lint.h"
#include "adapters/metrics/promql_text.h"
#include "adapters/metrics/promql_tree.h"
#include "adapters/metrics/template.h"
#include "adapters/metrics/types.h"

bool check_needs_duration(const char *provider_type)
{
    return (metric_type_find(provider_type)->used & SET_WINDOW) != 0;
}

/* ---- variables ---- */

struct words {
    struct strbuf text; /* " a b " */
};

static void note_word(void *ctx, enum template_word kind, const char *name, size_t offset)
{
    struct words *w = ctx;
    struct strbuf padded = STRBUF_INIT;

    (void)offset;
    if (kind != TEMPLATE_VARIABLE)
        return;
    if (w->text.len == 0)
        strbuf_addc(&w->text, ' ');
    strbuf_addf(&padded, " %s ", name);
    if (strstr(strbuf_str(&w->text), strbuf_str(&padded)) == NULL)
        strbuf_addf(&w->text, "%s ", name);
    strbuf_release(&padded);
}

static const char *words_of(struct check *c, const struct template *t)
{
    struct words w = {STRBUF_INIT};
    const char *text;

    template_each_word(t, note_word, &w);
    text = arena_strdup(check_scratch(c), strbuf_str(&w.text));
    strbuf_release(&w.text);
    return text;
}

const char *check_template_variables(struct check *c, const struct node *query)
{
    struct template_error error;
    struct template *t;

    if (query == NULL || query->kind != NODE_STRING)
        return NULL;
    if (strstr(query->text, "variables") == NULL)
        return "";
    t = template_parse(check_scratch(c), query->text, query->text_len, &error);
    return t ? words_of(c, t) : NULL;
}

struct search {
    const char *function;
    bool found;
};

static void note_call(void *ctx, enum template_word kind, const char *name, size_t offset)
{
    struct search *s = ctx;

    (void)offset;
    if (kind == TEMPLATE_FUNCTION && strcmp(name, s->function) == 0)
        s->found = true;
}

static bool calls(struct check *c, const char *query, const char *function, bool if_unreadable)
{
    struct search s = {function, false};
    struct template_error error;
    struct template *t;

    if (strstr(query, function) == NULL)
        return false;
    t = template_parse(check_scratch(c), query, strlen(query), &error);
    if (t == NULL)
        return if_unreadable;
    template_each_word(t, note_call, &s);
    return s.found;
}

bool check_template_window(struct check *c, const struct node *query)
{
    return calls(c, node_text(query), "interval", true);
}

const char *check_missing_word(struct check *c, const char *query, bool in_place,
                               enum object_kind target)
{
    if (!in_place && calls(c, query, "hash", false))
        return "{{ hash }}, which only a release in place has; write {{ pods }}";
    if (!check_has_template(target) && calls(c, query, "pods", false))
        return "{{ pods }}, which needs a Deployment or a DaemonSet as the target";
    return NULL;
}

bool check_cut_pods(struct check *c, const char *query, const char *target_name)
{
    return strlen(target_name) > POD_TARGET_NAME_MAX && calls(c, query, "pods", false);
}

/* An inline query and its own variables. */
static void inline_variables(struct check *c, const struct node *query, const char *path,
                             const char *words, const struct node *given)
{
    while (*words == ' ')
        words++;
    while (words && *words) {
        size_t len = strcspn(words, " ");
        const char *name = arena_strndup(check_scratch(c), words, len);

        if (name && node_get(given, name) == NULL)
            check_find_as(c, SEVERITY_ERROR, CM407, query, path, "add it to templateVariables",
                          "the query needs the variable '%s': Flagger sends an empty query", name);
        words += len;
        while (*words == ' ')
            words++;
    }
}

/* ---- the template ---- */

static void template_problem(struct check *c, const struct node *query, const char *path,
                             const struct template_error *e)
{
    struct node place = check_inside(c, query, e->line, e->col);
    const bool unknown = e->fault == TEMPLATE_NO_FUNCTION;
    const char *near = NULL, *meant = NULL;

    if (e->name && unknown)
        near = nearest_name(e->name, strlen(e->name), template_function_names());
    else if (e->name)
        meant = check_pointed_function(e->name, strlen(e->name));
    check_find(c, unknown ? CM402 : CM401, &place, path,
               meant ? check_text(c, "write {{ %s }}, without a point", meant)
               : e->unsupported
                   ? "Flagger may fill this in, and Coalmine cannot: write it differently"
               : near    ? check_text(c, "did you mean '%s'?", near)
               : unknown ? "name, namespace, target, pods, hash, service, ingress, route, interval "
                           "and variables can be used"
                         : NULL,
               "%s", e->what);
}

const struct metric_variable *check_sample_variables(struct check *c, const char *words,
                                                     const char *value, size_t *ret_count)
{
    struct metric_variable *out =
        arena_alloc(check_scratch(c), (strlen(words) / 2 + 1) * sizeof *out);

    *ret_count = 0;
    while (out && *(words += strspn(words, " "))) {
        size_t len = strcspn(words, " ");

        out[(*ret_count)++] =
            (struct metric_variable){arena_strndup(check_scratch(c), words, len), value};
        words += len;
    }
    return out;
}

/*
 * Returns false if the template fails. Names are as long as they can be, so that parts of them are
 * there. So is each variable that `given` lacks, which is the matter of CM407.
 */
static bool fill(struct check *c, const struct template *t, const struct node *given,
                 size_t *ret_len, struct template_error *reterr)
{
    static const char name[] = "podinfo-podinfo-podinfo-podinfo-podinfo-podinfo-podinfo-podinfo";
    struct metric_model m = {name, name, name, name, name,
                             name, "1m", NULL, 0,    {PODS_OF_HASH, name}};
    const size_t given_count = node_member_count(given);
    size_t count;
    const struct metric_variable *needed = check_sample_variables(c, words_of(c, t), name, &count);
    struct metric_variable *all =
        arena_alloc(check_scratch(c), (given_count + count + 1) * sizeof *all);
    struct strbuf out = STRBUF_INIT;
    bool failed;

    for (size_t i = 0; all && i < given_count; i++) {
        const struct member *v = &given->u.map.members[i];

        all[m.variable_count++] = (struct metric_variable){
            v->key, check_is_variable(v->value) ? name : node_text(v->value)};
    }
    for (size_t i = 0; all && i < count; i++)
        if (!node_get(given, needed[i].key))
            all[m.variable_count++] = needed[i];
    m.variables = all;
    *reterr = (struct template_error){.line = 1, .col = 1, .what = ""};
    failed = template_render(t, &m, check_scratch(c), &out, reterr) == -EINVAL &&
             reterr->fault != TEMPLATE_NO_KEY;
    *ret_len = out.len;
    strbuf_release(&out);
    return !failed;
}

size_t check_filled_length(struct check *c, const char *query, const struct node *given,
                           const char **reterr)
{
    struct template_error error, with_samples;
    const struct template *t = template_parse(check_scratch(c), query, strlen(query), &error);
    size_t len = 0;

    if (t == NULL || fill(c, t, given, &len, &error))
        return len;
    if (fill(c, t, NULL, &len, &with_samples))
        *reterr = error.what;
    return 0;
}

/* ---- PromQL ---- */

struct node check_in_query(struct check *c, const struct node *query, size_t offset)
{
    uint32_t line, col;

    template_locate(query->text, query->text_len, offset, &line, &col);
    return check_inside(c, query, line, col);
}

struct judged {
    struct check *c;
    const struct node *query;
    const char *path;
    bool is_metricsql; /* the server may take more than PromQL */
    bool has_guess;    /* a variable was replaced by a likely value */
    bool said;         /* one finding for a query: the rest often follows from it */
};

static void promql_problem(void *ctx, const struct promql_finding *f)
{
    struct judged *j = ctx;
    struct node place;

    if (j->said)
        return;
    j->said = true;
    place = check_in_query(j->c, j->query, f->offset);
    if (j->is_metricsql)
        check_find_as(j->c, SEVERITY_WARNING, CM403, &place, j->path,
                      "VictoriaMetrics may take it as MetricsQL: `coalmine metric` asks the server",
                      "%s", f->what);
    else
        check_find_as(j->c, j->has_guess ? SEVERITY_WARNING : SEVERITY_ERROR, CM403, &place,
                      j->path, f->hint ? check_text(j->c, "%s", f->hint) : NULL, "%s", f->what);
}

/* Return the length of the first `len` bytes of `text` without their trailing blanks. */
static size_t trimmed_length(const char *text, size_t len)
{
    while (len > 0 && strchr(" \t\r\n", text[len - 1]))
        len--;
    return len;
}

/*
 * Choose a value for the variable from `start` to `end`, if it stands for a whole window or for a
 * quantile. Returns NULL in any other place.
 */
static const char *value_by_place(const char *text, size_t start, size_t end)
{
    static const char quantile[] = "histogram_quantile(";
    const size_t len = sizeof quantile - 1;
    const char after = text[end + strspn(text + end, " \t\r\n")];
    size_t before = trimmed_length(text, start);

    if (after == ',' && before >= len && strncmp(text + before - len, quantile, len) == 0)
        return ".99";
    if (after != ']' || before == 0 || text[before - 1] != '[')
        return NULL;
    before = trimmed_length(text, before - 1);
    /* After these characters it is a JSON list, or a subquery whose step may be in the variable. */
    return before > 0 && !strchr(":,[)", text[before - 1]) ? "1m" : NULL;
}

/*
 * Put something of the same length in the place of every `{{ … }}`, so that offsets stay: a
 * duration for the interval, letters for names. False when that cannot be done without guessing:
 * conditions, loops, and variables outside of quotes whose place does not tell their type. Sets
 * `*has_guess` if it replaces a variable outside of quotes.
 */
static bool fill_in(char *text, size_t len, bool *has_guess)
{
    bool quoted = false;
    char quote = 0;

    for (size_t i = 0; i < len; i++) {
        size_t end, word;

        if (text[i] == '\\' && quoted && quote != '`') {
            i++;
        } else if (!quoted && text[i] == '#') {
            i = (size_t)(promql_piece_end(text + i) - text);
        } else if (!quoted && (text[i] == '"' || text[i] == '\'' || text[i] == '`')) {
            quoted = true;
            quote = text[i];
        } else if (quoted && text[i] == quote) {
            quoted = false;
        } else if (text[i] == '{' && i + 1 < len && text[i + 1] == '{') {
            const char *close = strstr(text + i, "}}"), *value;

            if (close == NULL)
                return false;
            end = (size_t)(close - text) + 2;
            word = i + 2 + strspn(text + i + 2, " \t\n-");
            if (text[word] == '/' && !quoted) { /* a comment of the template */
                memset(text + i, ' ', end - i);
            } else if (strncmp(text + word, "interval", 8) == 0 && !quoted) {
                memset(text + i, '0', end - i);
                memcpy(text + end - 2, "1m", 2);
            } else if (!quoted && strncmp(text + word, "variables", 9) == 0 &&
                       (value = value_by_place(text, i, end)) != NULL) {
                memset(text + i, '0', end - i);
                memcpy(text + end - strlen(value), value, strlen(value));
                *has_guess = true;
            } else if (quoted || (strcspn(text + word, " }") < 10 &&
                                  strncmp(text + word, "variables", 9) != 0 &&
                                  strncmp(text + word, "if", 2) != 0 &&
                                  strncmp(text + word, "else", 4) != 0 &&
                                  strncmp(text + word, "end", 3) != 0 &&
                                  strncmp(text + word, "range", 5) != 0 &&
                                  strncmp(text + word, "with", 4) != 0 &&
                                  strncmp(text + word, "printf", 6) != 0 && text[word] != '$')) {
                memset(text + i, 'x', end - i);
            } else {
                return false;
            }
            i = end - 1;
        }
    }
    return true;
}

/* By the ports and paths of VictoriaMetrics, or by what people call it. */
static bool is_victoria(const char *address)
{
    static const char *const signs[] = {"/select/", "victoria", "vmselect", "vmsingle",
                                        "vmauth",   ":8428",    ":8481"};

    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (strstr(address, signs[i]))
            return true;
    }
    return false;
}

static void judge_comments(struct check *c, const struct node *query, const char *path)
{
    char *text = arena_strdup(check_scratch(c), query->text), *action = text, *end;
    const char *comment;
    struct node place;

    /* What stands in {{ … }} is not PromQL. */
    while (action && (action = strstr(action, "{{")) && (end = strstr(action, "}}")))
        memset(action, ' ', (size_t)(end + 2 - action));
    comment = text ? promql_hiding_comment(text) : NULL;
    if (!comment)
        return;
    place = check_in_query(c, query, (size_t)(comment - text));
    check_find(c, CM417, &place, path, "write it as {{/* … */}}, or move it above the query",
               "Flagger and the profile flagger-1.44 send the query as one line, so this comment "
               "hides the rest of it");
}

static void judge_promql(struct check *c, const struct node *query, const char *path,
                         const char *address)
{
    struct judged j = {c, query, path, is_victoria(address), false, false};
    char *text = arena_strndup(check_scratch(c), query->text, query->text_len);

    if (text && fill_in(text, query->text_len, &j.has_guess) &&
        promql_lint(check_scratch(c), text, query->text_len, promql_problem, &j))
        rules_promql(c, query, path, text);
}

void rules_foreign_promql(struct check *c, const struct node *query, const char *path,
                          const char *text, const char *address, bool needs_data)
{
    struct judged j = {c, query, path, is_victoria(address), false, false};
    const struct promql_tree *t;

    if (promql_lint(check_scratch(c), text, strlen(text), promql_problem, &j) &&
        (t = promql_tree(check_scratch(c), text, strlen(text))) != NULL) {
        (void)rules_pairing(c, query, path, t);
        rules_promql_meaning(c, query, path, t, needs_data);
    }
}

const char *rules_filled(struct check *c, const struct node *query)
{
    char *text = arena_strndup(check_scratch(c), query->text, query->text_len);

    return text && fill_in(text, query->text_len, &(bool){false}) ? text : NULL;
}

void rules_query(struct check *c, const struct node *query, const char *path, const char *provider,
                 const char *address, const struct node *variables)
{
    struct template_error error;
    struct template *t = NULL;
    bool prometheus = metric_type_is_promql(provider);

    if (strstr(query->text, "{{") || query->text_len > TEMPLATE_BYTES_MAX) {
        t = template_parse(check_scratch(c), query->text, query->text_len, &error);
        if (t == NULL) {
            template_problem(c, query, path, &error);
            return;
        }
        if (strncmp(path, ".spec.analysis.", 15) == 0)
            inline_variables(c, query, path, words_of(c, t), variables);
        if (!fill(c, t, variables, &(size_t){0}, &error)) {
            template_problem(c, query, path, &error);
            return; /* what PromQL would say of it follows from that */
        }
    }
    if (!prometheus) {
        rules_vendor_query(c, query, path, provider);
        return;
    }
    judge_comments(c, query, path);
    judge_promql(c, query, path, address);
}
