/* Queries of Datadog and New Relic that have no value (CM409), or several (CM419). */
#include <string.h>
#include <strings.h>

#include "adapters/base/words.h"
#include "adapters/metrics/queries/query_labels.h"
#include "adapters/metrics/queries/query_tags.h"
#include "tools/check/internal.h"

#define BLANKS " \t\r\n"

static void datadog(struct check *c, const struct node *query, const char *path,
                    const struct filled *f)
{
    const char *text = f->text;
    const char *errors = query_tags_unfilled_errors(text);
    size_t len = 0;
    const char *group = query_tags_splitting_group(text, &len);
    struct node place;

    if (errors) {
        place = check_in_query(c, query, f->origins[errors - text]);
        check_find(c, CM409, &place, path,
                   "write the ratio of the query guide: 100 * default_zero(ERRORS) / REQUESTS",
                   "a count of errors has no points while nothing fails: then the query has no "
                   "value, and a flawless release is rolled back");
    }
    if (group) {
        place = check_in_query(c, query, f->origins[group - text]);
        check_find(c, CM419, &place, path, "remove by {…}, or select one value of that tag",
                   QUERY_SPLIT_TEXT, check_text(c, "%.*s", (int)len, group));
    }
}

/* Find a word of the outermost NRQL query, in any case. Texts and subqueries are skipped. */
static const char *nrql_word(const char *at, const char *word, size_t len)
{
    int depth = 0;

    while (*at) {
        const size_t here = strcspn(at, "()'`=," BLANKS);
        const char *close = *at == '\'' || *at == '`' ? strchr(at + 1, *at) : NULL;

        if (depth == 0 && here == len && strncasecmp(at, word, len) == 0)
            return at;
        depth += (*at == '(') - (*at == ')');
        at = close ? close + 1 : at + (here > 0 ? here : 1);
    }
    return NULL;
}

static const char *behind(const char *word, size_t len)
{
    return word + len + strspn(word + len, BLANKS);
}

/* A facet is one series if the query keeps only the first, or fixes its attribute. */
static void new_relic(struct check *c, const struct node *query, const char *path,
                      const struct filled *f)
{
    const char *text = f->text;
    const char *facet = nrql_word(text, "FACET", strlen("FACET"));
    const char *limit = nrql_word(text, "LIMIT", strlen("LIMIT"));
    const char *name = facet ? behind(facet, strlen("FACET")) : "";
    const size_t len = strcspn(name, "(," BLANKS);
    const char *count = limit ? behind(limit, strlen("LIMIT")) : "";
    struct node place;

    if (len == 0 || *name == QUERY_TAGS_UNKNOWN || part_is(count, strcspn(count, BLANKS), "1"))
        return;
    for (const char *at = text; (at = nrql_word(at, name, len)) != NULL; at += len)
        if (*behind(at, len) == '=')
            return;
    place = check_in_query(c, query, f->origins[facet - text]);
    check_find(c, CM419, &place, path, "remove FACET, or select one value of that attribute",
               QUERY_SPLIT_TEXT, check_text(c, "%.*s", (int)len, name));
}

void rules_vendor_query(struct check *c, const struct node *query, const char *path,
                        const char *provider, const struct metric_model *canary)
{
    const struct filled f = query_fill(check_scratch(c), query->text, canary, FILL_VENDOR);

    if (f.text && strcmp(provider, "datadog") == 0)
        datadog(c, query, path, &f);
    if (f.text && strcmp(provider, "newrelic") == 0)
        new_relic(c, query, path, &f);
}
