/* Say what a refit has changed and kept. Both come from comparing objects, so nothing is missed. */
#include "tools/init/refit/refit.h"

#include "adapters/base/chars.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"

struct comparison {
    bool is_brief; /* a metric that comes or goes is one difference */
    /* `owner` is the name of a metric, template or reference, or "". Either value may be NULL. */
    void (*on_difference)(struct strbuf *out, const char *owner, const char *key,
                          const cJSON *before, const cJSON *after);
    struct strbuf *out;
};

static void compare(const struct comparison *c, const char *owner, const char *key,
                    const cJSON *before, const cJSON *after);

/* Copy a list of metrics, with `threshold` rewritten as `thresholdRange`. */
static cJSON *with_ranges(const cJSON *metrics)
{
    cJSON *copy = metrics ? build_copy(metrics) : build_list(NULL);

    for (cJSON *m = copy->child; m; m = m->next) {
        const char *side = text_is(json_str(m, "name"), "request-success-rate") ? "min" : "max";

        if (json_get(m, "threshold") && !json_get(m, "thresholdRange")) {
            build_set(build_child(m, "thresholdRange"), side, build_copy(json_get(m, "threshold")));
            json_remove(m, "threshold");
        }
    }
    return copy;
}

/*
 * Report the differences between two lists of metrics to c->on_difference. Pair the metrics by
 * name. --queries shortens names but keeps the order, so a full comparison also pairs a metric with
 * the next old one whose name ends in the new name.
 */
static void compare_metrics(const struct comparison *c, const cJSON *before, const cJSON *after)
{
    cJSON *old = with_ranges(before), *now = with_ranges(after);

    for (const cJSON *m = now->child; m; m = m->next) {
        const char *name = json_text(m, "name");
        cJSON *had = canary_json_named(old, name);

        if (!had && !c->is_brief && ends_with(json_text(old->child, "name"), name))
            had = old->child;
        compare(c, name, "", had, m);
        json_free(cJSON_DetachItemViaPointer(old, had));
    }
    for (const cJSON *m = old->child; m; m = m->next)
        compare(c, json_text(m, "name"), "", m, NULL);
    json_free(old);
    json_free(now);
}

static void compare(const struct comparison *c, const char *owner, const char *key,
                    const cJSON *before, const cJSON *after)
{
    static const char *const opened[] = {"", "annotations", "thresholdRange", NULL};

    if (json_equal(before, after))
        return;
    if (text_is(key, "metrics") && cJSON_IsArray(after)) {
        compare_metrics(c, before, after);
    } else if ((cJSON_IsObject(before) && cJSON_IsObject(after)) ||
               (!c->is_brief && is_one_of(key, opened))) {
        owner = !*owner && ends_with(key, "Ref") ? key : owner;
        for (const cJSON *m = build_members(after); m; m = m->next)
            compare(c, owner, m->string, json_get(before, m->string), m);
        for (const cJSON *m = build_members(before); m; m = m->next)
            if (!json_get(after, m->string))
                compare(c, owner, m->string, m, NULL);
    } else if ((before && after) || !text_is(cJSON_GetStringValue(after ? after : before), owner)) {
        c->on_difference(c->out, owner, key, before, after); /* not the name of a new metric */
    }
}

static void add_name(struct strbuf *out, const char *owner, const char *key)
{
    quote_line(out, owner);
    strbuf_adds(out, *owner && *key ? " " : "");
    quote_line(out, key);
}

static void add_value(struct strbuf *out, const char *before, const cJSON *value)
{
    if (value == NULL)
        return;
    strbuf_adds(out, before);
    if (cJSON_IsString(value))
        quote_wrapped(out, "", value->valuestring, SIZE_MAX); /* a query on one line */
    else
        json_add_to(out, value);
}

static void add_change(struct strbuf *out, const char *owner, const char *key, const cJSON *before,
                       const cJSON *after)
{
    const double rise = cJSON_GetNumberValue(after) - cJSON_GetNumberValue(before);
    const bool is_looser =
        (text_is(key, "min") && (!after || rise < 0)) ||
        (text_is(key, "max") && (!after || rise > 0)) ||
        (text_is(key, "stepWeights") && after &&
         cJSON_GetArraySize(after) < cJSON_GetArraySize(before));

    strbuf_addf(out, "  %-11s ", !before ? "added" : !after ? "removed" : "changed");
    add_name(out, owner, key);
    add_value(out, ": ", before);
    add_value(out, before ? " → " : ": ", after);
    strbuf_adds(out, before && is_looser ? " (looser)\n" : "\n");
}

void refit_add_changes(const char *name, const cJSON *before, const cJSON *after,
                       struct strbuf *out)
{
    compare(&(struct comparison){false, add_change, out}, name, "", before, after);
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
    const struct comparison c = {true, add_kept, &names};

    compare(&c, "", "analysis", json_at(r->draft, "spec", "analysis", NULL),
            json_at(r->canary, "spec", "analysis", NULL));
    for (const cJSON *m = build_members(json_at(r->canary, "metadata", "annotations", NULL)); m;
         m = m->next)
        if (starts_with(m->string, "coalmine.dev/"))
            compare(&c, "", m->string, json_at(r->draft, "metadata", "annotations", m->string, NULL),
                    m);
    if (names.len > 0)
        strbuf_addf(out, "  kept        %s\n", strbuf_str(&names));
    strbuf_release(&names);
}
