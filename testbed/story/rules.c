#include "testbed/story/rules.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "testbed/story/rules_parts.h"

static const char *const names[] = {
#define NAME(id, key, name) [RULE_##id] = name,
    STORY_RULES(NAME)
#undef NAME
};

const char *story_rule_name(enum story_rule rule)
{
    return names[rule];
}

const char *story_rule_switch(enum story_rule rule)
{
    static const char *const switches[] = {
#define SWITCH(id, key, name) [RULE_##id] = key,
        STORY_RULES(SWITCH)
#undef SWITCH
    };
    return switches[rule];
}

void rule_broken(struct stage *s, enum story_rule rule, const struct watched *w, const char *format,
                 ...)
{
    char text[320];
    va_list args;

    if (!(s->story->rules & ~s->broken_rules & RULE_BIT(rule)))
        return;
    s->broken_rules |= RULE_BIT(rule);
    if (s->result->broken_rule == NULL)
        s->result->broken_rule = names[rule];
    if (s->result->wrong_count == 0)
        memcpy(s->result->cause.phase, w->seen.phase, sizeof(w->seen.phase));
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    facts_wrong(s, 0, "%s: %s: %s", names[rule], w->name, text);
}
