#include "adapters/flight/same_query.h"

#include <string.h>

#include "adapters/base/secrets.h"
#include "adapters/base/words.h"

#define BLANKS " \t\r\n"

/* Are two texts equal, apart from white space? NULL equals "". */
static bool is_same_but_for_layout(const char *a, const char *b)
{
    for (a = or_default(a, ""), b = or_default(b, "");; a++, b++) {
        a += strspn(a, BLANKS);
        b += strspn(b, BLANKS);
        if (*a != *b || *a == '\0')
            return *a == *b;
    }
}

/* A value that the record hides as a secret is taken to be unchanged. */
static bool has_same_variables(const struct metric_spec *recorded, const struct metric_spec *wanted)
{
    if (recorded->variable_count != wanted->variable_count)
        return false;
    for (uint32_t i = 0; i < wanted->variable_count; i++) {
        const struct pair *was = &recorded->variables[i], *is = &wanted->variables[i];

        if (strcmp(was->name, is->name) != 0 ||
            (strcmp(was->value, is->value) != 0 && !strstr(was->value, SECRETS_MARK)))
            return false;
    }
    return true;
}

bool has_same_query(const struct spec *recorded, const struct metric_spec *wanted)
{
    for (uint32_t i = 0; i < recorded->analysis.metric_count; i++) {
        const struct metric_spec *m = &recorded->analysis.metrics[i];

        if (is_same_text(m->name, wanted->name) &&
            is_same_text(m->template_name, wanted->template_name) &&
            is_same_text(m->template_namespace, wanted->template_namespace) &&
            is_same_but_for_layout(m->query, wanted->query) &&
            is_same_but_for_layout(m->series, wanted->series) && has_same_variables(m, wanted) &&
            (judge_inputs(&wanted->judge) & ~judge_inputs(&m->judge)) == 0)
            return true;
    }
    return false;
}
