/* An object held to its schema, and what each breach means for a user. */
#include <pthread.h>
#include <string.h>

#include "tools/check/embedded.h"
#include "tools/check/state.h"
#include "adapters/manifest/defaults.h"

/* ObjectMeta, as far as people write it; nulls are fine there, as in Go. */
static const char object_meta[] =
    "type: object\n"
    "nullable: true\n"
    "properties:\n"
    "  name: {type: string}\n"
    "  generateName: {type: string}\n"
    "  namespace: {type: string, nullable: true}\n"
    "  labels: {type: object, nullable: true, additionalProperties: {type: string}}\n"
    "  annotations: {type: object, nullable: true, additionalProperties: {type: string}}\n"
    "  finalizers: {type: array, nullable: true, items: {type: string}}\n"
    "  ownerReferences: {type: array, nullable: true}\n"
    "  managedFields: {type: array, nullable: true}\n"
    "  creationTimestamp: {type: string, nullable: true}\n"
    "  deletionTimestamp: {type: string, nullable: true}\n"
    "  deletionGracePeriodSeconds: {type: integer, nullable: true}\n"
    "  generation: {type: integer}\n"
    "  resourceVersion: {type: string}\n"
    "  selfLink: {type: string}\n"
    "  uid: {type: string}\n";

/*
 * Special cases of schema errors. Each sets the hint, reports the error under another rule, or
 * drops it because a more specific rule reports it.
 */
static const struct {
    const char *path; /* with [] for any index */
    enum schema_keyword keyword;
    enum rule_id rule; /* RULE_COUNT: as usual */
    bool silent;       /* a semantic rule says it better */
    const char *hint;
} notes[] = {
    {".spec.analysis", KEYWORD_ONE_OF, RULE_COUNT, true, NULL},
    {".spec.analysis.interval", KEYWORD_PATTERN, RULE_COUNT, false,
     "write a duration such as 30s or 1m30s; Flagger's CRD may let this through, its operator then "
     "checks every 60s"},
    {".spec.analysis.webhooks[].timeout", KEYWORD_PATTERN, RULE_COUNT, false,
     "write a duration such as 30s; Flagger's CRD may let this through, then every call of the "
     "hook fails"},
    {".spec.analysis.metrics[].interval", KEYWORD_PATTERN, RULE_COUNT, false,
     "write a duration such as 30s or 1m"},
    {".spec." CANARY_ANALYSIS_ALIAS, KEYWORD_PROPERTIES, RULE_COUNT, true, NULL},
    {".namespace", KEYWORD_PROPERTIES, RULE_COUNT, false, "'namespace' belongs under metadata"},
    {".name", KEYWORD_PROPERTIES, RULE_COUNT, false, "'name' belongs under metadata"},
    {".labels", KEYWORD_PROPERTIES, RULE_COUNT, false, "'labels' belongs under metadata"},
    {".annotations", KEYWORD_PROPERTIES, RULE_COUNT, false, "'annotations' belongs under metadata"},
    {".spec.namespace", KEYWORD_PROPERTIES, RULE_COUNT, false,
     "'namespace' belongs under metadata"},
    {".spec.analysis.webhooks[].cmd", KEYWORD_PROPERTIES, RULE_COUNT, false,
     "'cmd' belongs under spec.analysis.webhooks[].metadata"},
    {".spec.service.trafficPolicy.portLevelSettings", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.service.trafficPolicy.connectionPool.tcp", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.service.trafficPolicy.loadBalancer.localityLbSetting.failover_priority",
     KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.metrics[].templateRef.apiVersion", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.metrics[].templateRef.kind", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.alerts[].providerRef.apiVersion", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.alerts[].providerRef.kind", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].uri", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].method", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].scheme", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].authority", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].withoutHeaders", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].port", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].gateways", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].name", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].sourceNamespace", KEYWORD_PROPERTIES, CM013, false, NULL},
    {".spec.analysis.match[].ignoreUriCase", KEYWORD_PROPERTIES, CM013, false, NULL},
};

static bool same_path(const char *pattern, const char *path)
{
    while (*pattern && *path) {
        if (*pattern != *path)
            return false;
        if (*path == '[')
            while (*path && *path != ']')
                path++;
        if (*pattern == '[')
            while (*pattern && *pattern != ']')
                pattern++;
        if (!*path || !*pattern)
            break;
        path++;
        pattern++;
    }
    return *pattern == *path;
}

struct schema_context {
    struct check *c;
    const char *prefix; /* ".metadata" or "" */
};

/*
 * Return a hint for certain schema errors, or NULL. Most are errors that Flagger's own CRD lets
 * through, and the hint says what Flagger's operator then does.
 */
static const char *flagger_differs(const struct schema_finding *f, const char *path)
{
    if (f->keyword == KEYWORD_TYPE && f->value->kind == NODE_FLOAT &&
        strncmp(path, ".spec.", 6) == 0)
        return "use a whole number; Flagger's CRD accepts fractions here, and its operator then "
               "cannot read the "
               "object";
    if ((f->keyword == KEYWORD_MINIMUM || f->keyword == KEYWORD_MAXIMUM) &&
        strcmp(path, ".spec.service.port") == 0)
        return "use 1 to 65535; Flagger's CRD accepts this, and its operator then cannot create "
               "the Services";
    if (f->keyword == KEYWORD_REQUIRED && strcmp(path, ".spec.targetRef") == 0)
        return "name the workload; a Kustomize patch is checked as part of what 'kustomize build' "
               "prints";
    if (f->keyword == KEYWORD_REQUIRED && strcmp(path, ".spec") == 0)
        return "Flagger's CRD accepts this, and its operator then crashes";
    if (f->keyword == KEYWORD_MIN_LENGTH && f->value->text_len == 0)
        return "Flagger's CRD accepts an empty name, and its operator then finds nothing";
    return NULL;
}

static void schema_found(void *ctx, const struct schema_finding *f)
{
    static const enum rule_id rules[] = {
        [KEYWORD_PROPERTIES] = CM002,     [KEYWORD_TYPE] = CM003,
        [KEYWORD_REQUIRED] = CM004,       [KEYWORD_ENUM] = CM005,
        [KEYWORD_MINIMUM] = CM006,        [KEYWORD_MAXIMUM] = CM006,
        [KEYWORD_INT32] = CM006,          [KEYWORD_MIN_LENGTH] = CM006,
        [KEYWORD_MAX_LENGTH] = CM006,     [KEYWORD_MIN_ITEMS] = CM006,
        [KEYWORD_MAX_ITEMS] = CM006,      [KEYWORD_MIN_PROPERTIES] = CM006,
        [KEYWORD_MAX_PROPERTIES] = CM006, [KEYWORD_PATTERN] = CM007,
        [KEYWORD_DATE_TIME] = CM007,      [KEYWORD_ONE_OF] = CM008,
        [KEYWORD_ANY_OF] = CM008,         [KEYWORD_NOT] = CM008,
        [KEYWORD_LIST_TYPE] = CM009,      [KEYWORD_RULE] = CM009,
    };
    const struct schema_context *s = ctx;
    struct check *c = s->c;
    enum rule_id rule = rules[f->keyword];
    const char *hint = f->hint;
    struct strbuf path = STRBUF_INIT;
    size_t i;

    strbuf_adds(&path, s->prefix);
    schema_path_add(&path, f->path);
    for (i = 0; i < sizeof notes / sizeof *notes; i++)
        if (notes[i].keyword == f->keyword && same_path(notes[i].path, strbuf_str(&path)))
            break;
    if (hint == NULL)
        hint = flagger_differs(f, strbuf_str(&path));
    if (i < sizeof notes / sizeof *notes) {
        if (notes[i].silent)
            goto out;
        if (notes[i].rule != RULE_COUNT)
            rule = notes[i].rule;
        if (notes[i].hint)
            hint = notes[i].hint;
    }
    if (f->keyword == KEYWORD_REQUIRED &&
        strcmp(strbuf_str(&path), ".spec." CANARY_ANALYSIS) == 0 &&
        node_member(f->value, CANARY_ANALYSIS_ALIAS))
        check_find_member(c, rule, node_member(f->value, CANARY_ANALYSIS_ALIAS),
                          ".spec." CANARY_ANALYSIS,
                          "rename " CANARY_ANALYSIS_ALIAS " to " CANARY_ANALYSIS, "%s", f->what);
    else if (rule == CM013)
        check_find_member(c, rule, f->member, check_text(c, "%s", strbuf_str(&path)), "remove it",
                          "'%.60s' is dropped by the API server and has no effect", f->member->key);
    else if (f->keyword == KEYWORD_PROPERTIES || (rules[f->keyword] == CM008 && f->member))
        check_find_member(c, rule, f->member, check_text(c, "%s", strbuf_str(&path)),
                          hint ? check_text(c, "%s", hint) : NULL, "%s", f->what);
    else
        check_find(c, rule, f->value, check_text(c, "%s", strbuf_str(&path)),
                   hint ? check_text(c, "%s", hint) : NULL, "%s", f->what);
out:
    strbuf_release(&path);
}

static const struct node *parse_schema(struct arena *arena, const char *name)
{
    const struct embedded_file *file = embedded_find(embedded_crds, name);
    const char *text = file ? schema_text_of(arena, (const char *)file->bytes) : object_meta;
    struct documents docs = {0};
    struct diags diags;
    bool is_read;

    diags_init(&diags, arena);
    is_read = text && node_parse_all(arena, &diags, name, text, strlen(text), NULL, &docs) == 0;
    diags_release(&diags);
    return is_read && docs.count == 1 ? docs.items[0].root : NULL;
}

/*
 * Return the YAML tree of a built-in schema, or NULL. Each thread needs a compiled schema of its
 * own, but parsing takes five times as long as compiling, so the process keeps one tree for all.
 */
static const struct node *schema_tree(size_t index, const char *name)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static const struct node *trees[CRD_COUNT];
    static struct arena *arena;
    const struct node *tree;

    (void)pthread_mutex_lock(&lock);
    if (!arena)
        arena = arena_new(0);
    if (arena && !trees[index])
        trees[index] = parse_schema(arena, name);
    tree = trees[index];
    (void)pthread_mutex_unlock(&lock);
    return tree;
}

/*
 * Return the built-in schema at `index`, and compile it on first use. Our schemas are tested, but
 * if one does not compile, that is reported and never skipped in silence.
 */
struct schema *check_crd_schema(struct check *c, size_t index)
{
    struct check *owner = c->options.schemas ? c->options.schemas : c;
    struct crd *crd = &owner->crds[index];
    const char *what = "unreadable";
    const struct node *tree;

    if (crd->schema || crd->failed)
        return crd->schema;
    tree = schema_tree(index, crd->name);
    crd->failed = !tree || schema_read(owner->keep, tree, &crd->schema, &what) != 0;
    if (crd->failed)
        check_find(c, CM001, NULL, "", NULL, "the built-in schema of %s cannot be used: %s",
                   crd->name, what);
    return crd->schema;
}

void check_schema(struct check *c, struct node *root, size_t crd)
{
    struct schema_context ctx = {c, ""};
    struct schema *schema = check_crd_schema(c, crd);
    struct node *metadata = node_get(root, "metadata");

    if (schema) {
        schema_drop_nulls(schema, root);
        schema_explain(schema, root, schema_found, &ctx);
    }
    ctx.prefix = ".metadata";
    schema = check_crd_schema(c, CRD_METADATA);
    if (schema && metadata) {
        schema_drop_nulls(schema, metadata);
        schema_explain(schema, metadata, schema_found, &ctx);
    }
}

static void word_found(void *ctx, const struct schema_finding *f)
{
    static const char *const own[] = {".spec.name", ".spec.namespace", ".spec.annotations",
                                      (".spec." CANARY_ANALYSIS_ALIAS), NULL};
    struct strbuf path = STRBUF_INIT;
    bool known = false; /* what a scenario may say in short */

    schema_path_add(&path, f->path);
    for (size_t i = 0; own[i]; i++)
        known = known || strcmp(strbuf_str(&path), own[i]) == 0;
    if (f->keyword == KEYWORD_PROPERTIES && !known)
        check_find_member(ctx, CM017, f->member, check_text(ctx, "%s", strbuf_str(&path)),
                          f->hint ? check_text(ctx, "%s", f->hint) : NULL, "%s", f->what);
    else if (f->keyword == KEYWORD_ENUM)
        check_find(ctx, CM017, f->value, check_text(ctx, "%s", strbuf_str(&path)),
                   f->hint ? check_text(ctx, "%s", f->hint) : NULL, "%s", f->what);
    strbuf_release(&path);
}

void check_words(struct check *c, const struct node *canary)
{
    struct schema *schema = check_crd_schema(c, CRD_CANARY);

    if (schema)
        schema_explain(schema, canary, word_found, c);
}

void check_short_words(struct check *c, const struct node *scenario)
{
    struct node *canary = node_get(scenario, "canary");
    struct member spec = {.key = "spec", .key_len = 4, .value = canary};
    struct node whole = {.kind = NODE_MAP};

    whole.u.map.members = &spec;
    whole.u.map.count = 1;
    if (canary && canary->kind == NODE_MAP && !node_get(canary, "from"))
        check_words(c, node_get(canary, "spec") ? canary : &whole);
}
