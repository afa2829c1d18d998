/* Query templates and PromQL: CM401 to CM403, CM407. */
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/metrics/providers/refusal.h"
#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "adapters/metrics/pod_names.h"
#include "adapters/metrics/promql/promql_lint.h"
#include "adapters/metrics/promql/promql_text.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/metrics/template/template.h"
#include "adapters/metrics/providers/types.h"

bool check_needs_duration(const char *provider_type)
{
    return (metric_type_find(provider_type)->used & SET_WINDOW) != 0;
}

/* ---- words ---- */

/* Check whether the template is readable, and calls this function. */
static bool calls(struct check *c, const char *query, const char *function)
{
    return query_has_word(query, TEMPLATE_FUNCTION, function) &&
           template_parse(check_scratch(c), query, strlen(query), &(struct template_error){0});
}

const char *check_missing_word(struct check *c, const char *query, bool in_place,
                               enum object_kind target)
{
    if (!in_place && calls(c, query, "hash"))
        return "{{ hash }}, which only a release in place has; write {{ pods }}";
    if (!check_has_template(target) && calls(c, query, "pods"))
        return "{{ pods }}, which needs a Deployment or a DaemonSet as the target";
    return NULL;
}

bool check_cut_pods(struct check *c, const char *query, const char *target_name)
{
    return strlen(target_name) > POD_TARGET_NAME_MAX && calls(c, query, "pods");
}

/* Render a query with this window, as it is sent to Prometheus. Returns NULL if that fails. */
static const char *sent_with(struct check *c, const char *query, struct metric_model model,
                             const char *window)
{
    const char *text;

    model.interval = window;
    text = query_fill(check_scratch(c), query, &model, FILL_NAMES).text;
    return text ? promql_as_sent(check_scratch(c), text, false) : NULL;
}

const char *check_gather_problem(struct check *c, const char *type, const char *query,
                                 const struct metric_model *canary)
{
    const char *why = metric_gather_refusal(type, query), *shorter;

    if (check_has_variable(type) || !canary)
        return NULL;
    if (why)
        return why;
    /* The operator is content with the word, even in a comment or in the name of a variable. */
    shorter = sent_with(c, query, *canary, "1m");
    return shorter && is_same_text(shorter, sent_with(c, query, *canary, "2m"))
               ? GATHER_NEEDS_INTERVAL
               : NULL;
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
    const uint32_t *origins; /* as in struct filled; NULL = the text is the query itself */
    bool said;         /* one finding for a query: the rest often follows from it */
};

/*
 * Choose the severity of a finding. If only a Canary's variables make the query readable, what may
 * be MetricsQL is a warning, so that a shared template that works fails no pipeline.
 */
static enum severity severity_of(const struct judged *j, const struct promql_finding *f)
{
    struct filled alone = {.is_known = true};

    if (j->origins && !f->is_typo)
        alone = query_fill(check_scratch(j->c), j->query->text, NULL, FILL_MARKS);
    return j->has_guess || alone.has_guess || !alone.is_known ? SEVERITY_WARNING : SEVERITY_ERROR;
}

static void promql_problem(void *ctx, const struct promql_finding *f)
{
    struct judged *j = ctx;
    struct node place;

    if (j->said)
        return;
    j->said = true;
    place = check_in_query(j->c, j->query, j->origins ? j->origins[f->offset] : f->offset);
    if (j->is_metricsql)
        check_find_as(j->c, SEVERITY_WARNING, CM403, &place, j->path,
                      "VictoriaMetrics may take it as MetricsQL: `coalmine metric` asks the server",
                      "%s", f->what);
    else
        check_find_as(j->c, severity_of(j, f), CM403, &place, j->path,
                      f->hint ? check_text(j->c, "%s", f->hint) : NULL, "%s", f->what);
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

static void judge_comments(struct check *c, const struct node *query, const char *path,
                           const struct filled *f)
{
    const char *comment = f->text ? promql_hiding_comment(f->text) : NULL;
    struct node place;

    if (!comment)
        return;
    place = check_in_query(c, query, f->origins[comment - f->text]);
    check_find(c, CM417, &place, path, "write it as {{/* … */}}, or move it above the query",
               "Flagger and the profile flagger-1.44 send the query as one line, so this comment "
               "hides the rest of it");
}

static void judge_promql(struct check *c, const struct node *query, const char *path,
                         const char *address, const struct metric_model *canary)
{
    const struct filled f = query_fill(check_scratch(c), query->text, canary, FILL_TRACED);
    struct judged j = {c, query, path, is_victoria(address), f.has_guess, f.origins, false};

    judge_comments(c, query, path, &f);
    if (f.is_known && promql_lint(check_scratch(c), f.text, strlen(f.text), promql_problem, &j))
        rules_promql(c, query, path, &f);
}

void rules_foreign_promql(struct check *c, const struct node *query, const char *path,
                          const char *text, const char *address, bool needs_data)
{
    struct judged j = {c, query, path, is_victoria(address), false, NULL, false};
    const struct promql_tree *t;

    if (promql_lint(check_scratch(c), text, strlen(text), promql_problem, &j) &&
        (t = promql_tree(check_scratch(c), text, strlen(text))) != NULL) {
        (void)rules_pairing(c, query, path, t);
        rules_promql_meaning(c, query, path, t, needs_data);
    }
}

const char *rules_filled(struct check *c, const char *query, const struct metric_model *canary)
{
    const struct filled f = query_fill(check_scratch(c), query, canary, FILL_MARKS);

    return f.is_known ? f.text : NULL;
}

void rules_query(struct check *c, const struct node *query, const char *path, const char *provider,
                 const char *address, const struct metric_model *canary)
{
    const struct filled f = query_fill(check_scratch(c), query->text, canary, FILL_LONGEST);

    if (f.missing)
        check_find_as(c, SEVERITY_ERROR, CM407, query, path, "add it to templateVariables",
                      "the query needs the variable '%s': Flagger sends an empty query", f.missing);
    if (f.error.what)
        template_problem(c, query, path, &f.error);
    else if (metric_type_is_promql(provider))
        judge_promql(c, query, path, address, canary);
    else
        rules_vendor_query(c, query, path, provider, canary);
}
