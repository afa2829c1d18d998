/* An edit is {code, words, place}, and reads "`code` words `place`". Only `code` is always there.
 */
#include "tools/diff/diff_edits.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/operator/stored.h"
#include "adapters/yaml/node.h"
#include "tools/prove/policy.h"

enum { VALUE_MAX = 80, SHOWN_MAX = 12, WORDS_MAX = 256, CHANGED_BYTES_MAX = 120 };

struct walk {
    cJSON *edits;
    const char *place; /* the metric, webhook or field around the edit; or NULL */
    bool is_in_item;   /* `place` is the name of an item, which says more than a field does */
    bool hides_values;
};

static void compare(struct walk w, const char *key, const cJSON *was, const cJSON *is);

/* Append an edit to w.edits. Takes ownership of `code`. */
static void add(struct walk w, cJSON *code, const char *words, const char *place)
{
    build_append(w.edits, build_object("code", code, "words", build_str(words), "place",
                                       build_str(place), NULL));
}

static void add_value(struct strbuf *out, const cJSON *value)
{
    if (value == NULL || cJSON_IsNull(value)) {
        strbuf_adds(out, "(unset)");
    } else if (cJSON_IsString(value) && *value->valuestring != '\0') {
        strbuf_adds(out, value->valuestring);
    } else if (cJSON_IsArray(value)) {
        strbuf_addc(out, '[');
        for (const cJSON *item = value->child; item != NULL; item = item->next) {
            strbuf_adds(out, item == value->child ? "" : ", ");
            add_value(out, item);
        }
        strbuf_addc(out, ']');
    } else {
        json_add_to(out, value);
    }
}

/* Check whether a text has a URL with a user, a path or a query. Each can be a credential. */
static bool may_hold_credential(const char *text)
{
    for (const char *at = url_after_scheme(text); at; at = url_after_scheme(at)) {
        at += strcspn(at, "@/?# \n");
        if (*at && strchr("@/?#", *at))
            return true;
    }
    return false;
}

/* ---- the changed words of a long text ---- */

struct words {
    struct word {
        const char *text;
        size_t len; /* 0 = the other text has this word too */
    } items[WORDS_MAX];
    size_t count;
};

/* Split a text into words. Returns false if it has too many. */
static bool split_words(const char *text, const char *separators, struct words *ret)
{
    ret->count = 0;
    for (text += strspn(text, separators); *text && ret->count < WORDS_MAX;
         text += strspn(text, separators)) {
        const size_t len = strcspn(text, separators);

        ret->items[ret->count++] = (struct word){text, len};
        text += len;
    }
    return *text == '\0';
}

static void drop_common_words(struct words *a, struct words *b)
{
    for (struct word *x = a->items; x < a->items + a->count; x++)
        for (struct word *y = b->items; x->len > 0 && y < b->items + b->count; y++)
            if (x->len == y->len && memcmp(x->text, y->text, x->len) == 0)
                x->len = y->len = 0;
}

static void join_words(struct strbuf *out, const struct words *words)
{
    for (const struct word *w = words->items; w < words->items + words->count; w++)
        if (w->len > 0)
            strbuf_addf(out, "%s%.*s", out->len > 0 ? " " : "", (int)w->len, w->text);
}

/*
 * Add an edit that shows the words removed from `was` and added in `is`. Returns false, and adds
 * nothing, if no word has changed or there are too many words.
 */
static bool add_changed_words(struct walk w, const char *key, const char *was, const char *is,
                              const char *separators)
{
    struct strbuf removed = STRBUF_INIT, added = STRBUF_INIT;
    const char *place = w.place ? w.place : key;
    struct words old_words, new_words;
    bool fits;

    if (!split_words(was, separators, &old_words) || !split_words(is, separators, &new_words))
        return false;
    drop_common_words(&old_words, &new_words);
    join_words(&removed, &old_words);
    join_words(&added, &new_words);
    fits = removed.len + added.len > 0 && removed.len + added.len <= CHANGED_BYTES_MAX;
    if (fits && removed.len == 0)
        add(w, build_str(strbuf_str(&added)), "added to", place);
    else if (fits && added.len == 0)
        add(w, build_str(strbuf_str(&removed)), "removed from", place);
    else if (fits)
        add(w, build_strf("%s → %s", strbuf_str(&removed), strbuf_str(&added)), "in", place);
    strbuf_release(&removed);
    strbuf_release(&added);
    return fits;
}

/*
 * Add an edit that shows only the changed words of a long text, splitting at commas too if needed.
 * Returns false, and adds nothing, if the text is short, is JSON or may contain a credential, or if
 * its words cannot show the change.
 */
static bool add_long_change(struct walk w, const char *key, const char *was, const char *is)
{
    /* kubectl keeps the whole Canary as JSON in an annotation, and so the hidden fields too. */
    if (w.hides_values || *was == '{' || *is == '{' || strlen(was) + strlen(is) <= VALUE_MAX ||
        may_hold_credential(was) || may_hold_credential(is))
        return false;
    return add_changed_words(w, key, was, is, " \t\r\n") ||
           add_changed_words(w, key, was, is, " \t\r\n,");
}

/* ---- a plain value ---- */

static void add_change(struct walk w, const char *key, const cJSON *was, const cJSON *is)
{
    struct strbuf values = STRBUF_INIT;
    const char *verb = !was ? "added" : !is ? "removed" : "changed";
    const char *verb_in = !was ? "added to" : !is ? "removed from" : "changed in";

    if (was && is && cJSON_IsString(was) && cJSON_IsString(is) &&
        add_long_change(w, key, was->valuestring, is->valuestring))
        return;
    add_value(&values, was);
    strbuf_adds(&values, " → ");
    add_value(&values, is);
    if (w.hides_values || values.len > (size_t)2 * VALUE_MAX ||
        may_hold_credential(strbuf_str(&values)))
        add(w, build_str(key), w.place ? verb_in : verb, w.place);
    else
        add(w, build_strf("%s: %s", key, strbuf_str(&values)), w.place ? "in" : NULL, w.place);
    strbuf_release(&values);
}

/* ---- lists of metrics, webhooks and alerts ---- */

static bool has_named_items(const cJSON *list)
{
    const cJSON *item = list ? list->child : NULL;

    while (item != NULL && json_str(item, "name") != NULL)
        item = item->next;
    return list == NULL || (cJSON_IsArray(list) && item == NULL);
}

/*
 * Find the item of `other` that corresponds to `item` of `list`, or NULL. The n-th item with a name
 * in `list` belongs to the n-th one with that name in `other`.
 */
static const cJSON *counterpart(const cJSON *list, const cJSON *item, const cJSON *other)
{
    const char *name = json_text(item, "name");
    size_t earlier = 0;

    for (const cJSON *one = list->child; one != item; one = one->next)
        earlier += is_same_text(json_text(one, "name"), name);
    for (const cJSON *one = other ? other->child : NULL; one != NULL; one = one->next) {
        if (is_same_text(json_text(one, "name"), name) && earlier-- == 0)
            return one;
    }
    return NULL;
}

static void compare_members(struct walk w, const cJSON *was, const cJSON *is)
{
    for (const cJSON *m = build_members(was); m != NULL; m = m->next)
        compare(w, m->string, m, json_get(is, m->string));
    for (const cJSON *m = build_members(is); m != NULL; m = m->next) {
        if (json_get(was, m->string) == NULL)
            compare(w, m->string, NULL, m);
    }
}

static void compare_items(struct walk w, const char *key, const cJSON *was, const cJSON *is)
{
    w.is_in_item = true;
    for (const cJSON *item = was ? was->child : NULL; item != NULL; item = item->next) {
        const cJSON *now = counterpart(was, item, is);

        w.place = json_text(item, "name");
        if (now != NULL)
            compare_members(w, item, now);
        else
            add(w, build_str(w.place), "removed from", key);
    }
    for (const cJSON *item = is ? is->child : NULL; item != NULL; item = item->next) {
        if (counterpart(is, item, was) == NULL)
            add(w, build_str(json_text(item, "name")), "added to", key);
    }
}

/* ---- any value ---- */

static void compare(struct walk w, const char *key, const cJSON *was, const cJSON *is)
{
    /* CI may have rendered a credential into these, and a comment is often public. */
    static const char *const hidden[] = {"url",     "address",  "metricsServer",
                                         "headers", "metadata", "templateVariables",
                                         "match",   NULL};
    const size_t count = json_count(w.edits);
    struct walk inner;

    if (json_equal(was, is))
        return;
    w.hides_values |= is_one_of(key, hidden);
    inner = w;
    if (!w.is_in_item && strcmp(key, "analysis") != 0)
        inner.place = key;
    if ((!was || !is) && strcmp(key, "autoscalerRef") == 0)
        w.hides_values = true; /* one edit, and not one for each field */
    else if ((!was || cJSON_IsObject(was)) && (!is || cJSON_IsObject(is)))
        compare_members(inner, was, is);
    else if (has_named_items(was) && has_named_items(is))
        compare_items(w, key, was, is);
    if (json_count(w.edits) == count) /* a plain value, or only the order of a list */
        add_change(w, key, was, is);
}

/*
 * Add the edits of the MetricTemplates that both sides refer to. A template that only one side
 * refers to shows as an edit of the metric.
 */
static void compare_templates(struct walk w, const cJSON *was, const cJSON *is)
{
    w.is_in_item = true;
    for (const cJSON *t = build_members(was); t != NULL; t = t->next) {
        const cJSON *now = json_get(is, t->string);

        w.place = t->string;
        if (cJSON_IsObject(t) && cJSON_IsObject(now))
            compare_members(w, t, now);
        else if (now != NULL && !json_equal(t, now))
            add(w, build_strf("MetricTemplate %s", t->string),
                cJSON_IsNull(now) ? "removed" : "added", NULL);
    }
}

/* File the templates of the namespace `from` under `to` as well, for a Canary that has moved. */
static void move_templates(cJSON *templates, const char *from, const char *to)
{
    for (const cJSON *t = build_members(templates); t != NULL; t = t->next) {
        const size_t len = strcspn(t->string, "/");
        char *key = build_text("%s%s", to, t->string + len);

        if (part_is(t->string, len, from) && !json_get(templates, key))
            build_set(templates, key, build_copy(t));
        free(key);
    }
}

bool edits_override_replicas(struct pod_total was, struct pod_total is, const struct spec *spec)
{
    return spec->declares_replicas && is.replicas > 0 && is.replicas != was.replicas &&
           is.replicas != spec->replicas;
}

/*
 * Check whether a change of the target's or autoscaler's replicas matters to the Canary `doc`:
 * coalmine.dev/replicas overrides it, or fewer pods enlarge a step. More pods only round the shares
 * differently.
 */
static bool replicas_matter(struct pod_total was, struct pod_total is, const struct document *doc)
{
    struct canary_options options = {
        .mesh_provider = "kubernetes", .lenient = true, .pods = is, .deviations = DEVIATIONS_ALL};
    struct arena *arena = or_abort(arena_new(0));
    struct canary before, after;
    struct diags unsaid;
    bool matters = false;

    diags_init(&unsaid, arena);
    if (canary_read(arena, &unsaid, doc, &options, &after) == 0) {
        options.pods = was;
        matters = edits_override_replicas(was, is, &after.spec) ||
                  (is.replicas < was.replicas &&
                   canary_read(arena, &unsaid, doc, &options, &before) == 0 &&
                   change_enlarges_step(&before.spec, &after.spec) > 0);
    }
    diags_release(&unsaid);
    arena_free(arena);
    return matters;
}

static void compare_pods(struct walk w, struct pod_total was, struct pod_total is,
                         const struct document *doc)
{
    if (was.replicas == is.replicas || !replicas_matter(was, is, doc))
        return;
    if (was.replicas > 0)
        add(w, build_strf("replicas: %d → %d", (int)was.replicas, (int)is.replicas), NULL, NULL);
    else
        add(w, build_strf("replicas: %d", (int)is.replicas), NULL, NULL);
}

/* ---- the pace ---- */

static void copy_members(cJSON *to, const cJSON *from, const char *const *names)
{
    for (; to != NULL && *names != NULL; names++) {
        if (json_get(from, *names) != NULL)
            build_set(to, *names, build_copy(json_get(from, *names)));
        else
            json_remove(to, *names);
    }
}

static cJSON *analysis_of(const cJSON *canary)
{
    cJSON *analysis = json_at(canary, "spec", "analysis", NULL);

    return cJSON_IsObject(analysis) ? analysis : json_at(canary, "spec", "canaryAnalysis", NULL);
}

void edits_copy_pace(cJSON *canary, const cJSON *from)
{
    static const char *const fields[] = {
        "interval",  "threshold",  "stepWeight",          "stepWeights",
        "maxWeight", "iterations", "stepWeightPromotion", NULL};
    static const char *const annotations[] = {"coalmine.dev/step-lengths", "coalmine.dev/watch",
                                              "coalmine.dev/replicas", NULL};

    copy_members(analysis_of(canary), analysis_of(from), fields);
    copy_members(build_child(build_child(canary, "metadata"), "annotations"),
                 json_at(from, "metadata", "annotations", NULL), annotations);
}

bool edits_change_pace(const cJSON *was, const cJSON *is)
{
    cJSON *same = build_copy(is), *reverted = build_copy(is);
    bool differs;

    edits_copy_pace(same, is);
    edits_copy_pace(reverted, was);
    differs = !json_equal(same, reverted);
    json_free(same);
    json_free(reverted);
    return differs;
}

/* ---- a Canary ---- */

/* Remove the fields of a Canary that lie outside the scope. */
static void narrow(cJSON *canary, enum edits_scope scope)
{
    cJSON *spec = build_child(canary, "spec");

    if (scope != EDITS_ALL)
        json_remove(build_child(build_child(canary, "metadata"), "annotations"),
                    VERSION_ANNOTATION);
    if (scope == EDITS_BESIDE_SERVICE) {
        static const char *const reference[] = {"apiVersion", "kind", "name", NULL};

        json_remove(spec, "service");
        copy_members(build_child(spec, "autoscalerRef"), NULL, reference);
    }
    if (scope == EDITS_BESIDE_PACE)
        edits_copy_pace(canary, NULL);
    if (scope == EDITS_BESIDE_ALERTS) {
        json_remove(build_child(spec, "analysis"), "alerts");
        json_remove(build_child(spec, "canaryAnalysis"), "alerts");
    }
}

cJSON *edits_between(const struct manifests *old_files, const struct document *old_canary,
                     const struct manifests *new_files, const struct document *new_canary,
                     enum edits_scope scope)
{
    const struct walk w = {.edits = build_list(NULL)};
    cJSON *was = node_to_json(old_canary->root);
    cJSON *is = node_to_json(new_canary->root);
    cJSON *old_templates = manifests_templates(old_files, old_canary);
    cJSON *new_templates = manifests_templates(new_files, new_canary);

    narrow(was, scope);
    narrow(is, scope);
    compare_members(w, json_get(was, "spec"), json_get(is, "spec"));
    compare_members(w, json_at(was, "metadata", "annotations", NULL),
                    json_at(is, "metadata", "annotations", NULL));
    move_templates(old_templates, document_namespace(old_canary), document_namespace(new_canary));
    compare_templates(w, old_templates, new_templates);
    compare_pods(w, manifests_pods(old_files, old_canary), manifests_pods(new_files, new_canary),
                 new_canary);
    json_free(was);
    json_free(is);
    json_free(old_templates);
    json_free(new_templates);
    return w.edits;
}

void edits_add_move(cJSON *edits, const char *was, const char *is)
{
    if (!is_same_text(was, is))
        add((struct walk){.edits = edits}, build_strf("name: %s → %s", was, is), NULL, NULL);
}

void edits_add_scrape(cJSON *edits)
{
    add((struct walk){.edits = edits}, build_str("scrape"), "changed", NULL);
}

void edits_write(struct strbuf *out, const char *name, const cJSON *edits, bool markdown)
{
    void (*const quote)(struct strbuf *, const char *) =
        markdown ? quote_markdown_query : quote_line;
    size_t count = 0;

    quote(out, name);
    strbuf_adds(out, !edits ? " is new" : ": ");
    for (const cJSON *e = edits ? edits->child : NULL; e != NULL && count < SHOWN_MAX;
         e = e->next, count++) {
        strbuf_adds(out, count > 0 ? "; " : "");
        quote(out, json_text(e, "code"));
        if (json_str(e, "words") != NULL)
            strbuf_addf(out, " %s", json_text(e, "words"));
        if (json_str(e, "place") != NULL) {
            strbuf_addc(out, ' ');
            quote(out, json_text(e, "place"));
        }
    }
    if (count < json_count(edits))
        strbuf_addf(out, "; and %zu more", json_count(edits) - count);
    strbuf_adds(out, markdown ? "\n\n" : "\n");
}
