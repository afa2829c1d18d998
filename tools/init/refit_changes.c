/* Say what a refit has changed and kept. Both come from comparing objects, so nothing is missed. */
#include "tools/init/refit.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

struct comparison {
    const cJSON *before, *after; /* the whole objects */
    /* `owner` is the name of a metric or template, or "". Either value may be NULL. */
    void (*on_difference)(struct strbuf *out, const char *owner, const char *key,
                          const cJSON *before, const cJSON *after);
    struct strbuf *out;
};

/* The annotations of a metric come and go with it. */
static bool follows_its_metric(const struct comparison *c, const char *key)
{
    const char *dot =
        starts_with(key, JUDGE_ANNOTATION) ? strchr(key + strlen(JUDGE_ANNOTATION), '.') : NULL;

    return dot && !refit_named(refit_metrics(c->before), dot + 1) !=
                      !refit_named(refit_metrics(c->after), dot + 1);
}

static void compare(const struct comparison *c, const char *owner, const char *key,
                    const cJSON *before, const cJSON *after);

static void compare_metrics(const struct comparison *c, const cJSON *before, const cJSON *after)
{
    const cJSON *metric;

    cJSON_ArrayForEach(metric, after)
    {
        const char *name = json_text(metric, "name");

        compare(c, name, "", refit_named(before, name), metric);
    }
    cJSON_ArrayForEach(metric, before)
    {
        if (!refit_named(after, json_text(metric, "name")))
            compare(c, json_text(metric, "name"), "", metric, NULL);
    }
}

static void compare(const struct comparison *c, const char *owner, const char *key,
                    const cJSON *before, const cJSON *after)
{
    if ((before && after && json_equal(before, after)) || follows_its_metric(c, key))
        return;
    if (after && after == refit_metrics(c->after)) {
        compare_metrics(c, before, after);
    } else if ((cJSON_IsObject(before) && cJSON_IsObject(after)) ||
               (cJSON_IsObject(after) && text_is(key, "annotations"))) {
        for (const cJSON *m = build_members(after); m; m = m->next)
            compare(c, owner, m->string, json_get(before, m->string), m);
        for (const cJSON *m = build_members(before); m; m = m->next)
            if (!json_get(after, m->string))
                compare(c, owner, m->string, m, NULL);
    } else {
        c->on_difference(c->out, owner, key, before, after);
    }
}

static void add_name(struct strbuf *out, const char *owner, const char *key)
{
    quote_line(out, owner);
    strbuf_adds(out, *owner && *key ? " " : "");
    quote_line(out, key);
}

/* Queries and whole objects are too long for a row. */
static bool is_long(const cJSON *value)
{
    const char *text = cJSON_GetStringValue(value);

    return (text && strchr(text, '\n')) || cJSON_IsObject(value) ||
           (cJSON_IsArray(value) && cJSON_IsObject(cJSON_GetArrayItem(value, 0)));
}

static void add_value(struct strbuf *out, const char *before, const cJSON *value)
{
    if (value == NULL)
        return;
    strbuf_adds(out, before);
    if (cJSON_IsString(value))
        quote_line(out, value->valuestring);
    else
        json_add_to(out, value);
}

static void add_change(struct strbuf *out, const char *owner, const char *key, const cJSON *before,
                       const cJSON *after)
{
    strbuf_addf(out, "  %-11s ", !before ? "added" : !after ? "removed" : "changed");
    add_name(out, owner, key);
    if (!is_long(before) && !is_long(after)) {
        add_value(out, ": ", before);
        add_value(out, before ? " → " : ": ", after);
    }
    strbuf_addc(out, '\n');
}

void refit_add_changes(const char *name, const cJSON *before, const cJSON *after,
                       struct strbuf *out)
{
    compare(&(struct comparison){before, after, add_change, out}, name, "", before, after);
}

static void add_kept(struct strbuf *out, const char *owner, const char *key, const cJSON *draft,
                     const cJSON *kept)
{
    (void)draft;
    if (kept == NULL)
        return;
    strbuf_adds(out, out->len > 0 ? ", " : "");
    add_name(out, owner, key);
}

void refit_add_kept(const struct refit *r, struct strbuf *out)
{
    struct strbuf names = STRBUF_INIT;
    const struct comparison c = {r->draft, r->canary, add_kept, &names};

    compare(&c, "", "analysis", json_at(r->draft, "spec", "analysis", NULL),
            json_at(r->canary, "spec", "analysis", NULL));
    for (const cJSON *m = build_members(json_at(r->canary, "metadata", "annotations", NULL)); m;
         m = m->next)
        if (starts_with(m->string, "coalmine.dev/"))
            compare(&c, "", m->string, json_at(r->draft, "metadata", "annotations", m->string, NULL),
                    m);
    if (names.len > 0)
        strbuf_addf(out, "  kept        %s%s\n", strbuf_str(&names),
                    r->app->judging.tried ? "; the figures above leave these out" : "");
    strbuf_release(&names);
}
