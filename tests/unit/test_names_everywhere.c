/* The tables of providers, metric servers and fields of a Canary: how strings resolve, and who else
 * must know them. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/canary_fields.h"
#include "adapters/yaml/node.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/providers/types.h"
#include "adapters/router/features.h"
#include "tests/support/suite.h"

static const struct resolve_case {
    const char *given, *want; /* want NULL = unknown */
} resolve_cases[] = {
    {"istio", "istio"},
    {"smi:v1alpha1:istio", "smi:v1alpha1"},
    {"gloo:edge", "gloo"},
    {"appmesh:v1beta2", "appmesh:v1beta2"},
    {"appmesh:v1beta1", NULL},
    {"gatewayapi:v1beta1", "gatewayapi:v1beta1"},
    {"gatewayapi:v1beta2", "gatewayapi:v1"},
    {"gatewayapi:v1alpha2", "gatewayapi:v1"},
    {"gatewayapi", NULL},
    {"smi", NULL},
    {"nop", NULL},
    {"", NULL},
};

START_TEST(provider_strings_resolve_as_flagger_resolves_them)
{
    const struct resolve_case *c = &resolve_cases[_i];
    const struct provider_features *f = provider_features_find(c->given);

    if (c->want == NULL) {
        ck_assert_msg(f == NULL, "%s: found", c->given);
        return;
    }
    ck_assert_msg(f != NULL, "%s: not found", c->given);
    ck_assert_ptr_eq(f, provider_features_find(c->want));
}
END_TEST

/* The schema's enum under `key`, as " a b c". The caller frees it. */
static char *names_in_schema(const char *path, const char *key)
{
    FILE *file = fopen(path, "rb");
    struct strbuf names = STRBUF_INIT;
    char line[400], word[60];
    int state = 0; /* before the key, before its enum, in it */

    ck_assert_msg(file != NULL, "cannot read %s", path);
    while (state < 3 && fgets(line, sizeof(line), file) != NULL) {
        if (state == 2 && sscanf(line, " - %59s", word) == 1)
            strbuf_addf(&names, " %s", word);
        else if (state == 2)
            state = 3;
        else if (sscanf(line, " %59s", word) == 1 && strcmp(word, state == 0 ? key : "enum:") == 0)
            state++;
    }
    fclose(file);
    return strbuf_detach(&names);
}

START_TEST(the_schema_names_every_provider)
{
    char *want = names_in_schema("crds/canary.yaml", "provider:");
    struct strbuf got = STRBUF_INIT;

    for (const struct provider_row *r = provider_rows; r->provider; r++)
        strbuf_addf(&got, " %s", r->provider);
    ck_assert_str_eq(strbuf_str(&got), want);
    strbuf_release(&got);
    free(want);
}
END_TEST

START_TEST(the_schema_names_every_metric_server)
{
    char *want = names_in_schema("crds/metrictemplate.yaml", "type:");
    struct strbuf got = STRBUF_INIT;

    for (const char *const *name = metric_type_names(); *name; name++)
        strbuf_addf(&got, " %s", *name);
    ck_assert_str_eq(strbuf_str(&got), want);
    strbuf_release(&got);
    free(want);
}
END_TEST

/* Its first table says how each is asked, its second which number counts. */
START_TEST(the_reference_names_every_metric_server_twice)
{
    static const char path[] = "docs/reference/metric-sources.md";
    FILE *file = fopen(path, "r");
    struct strbuf rows = STRBUF_INIT;
    char line[1000], word[60];
    size_t count = 0, names = 0;

    ck_assert_msg(file != NULL, "cannot read %s", path);
    while (fgets(line, sizeof(line), file)) {
        if (sscanf(line, "| `%59[^`]` |", word) != 1 || strcmp(word, "type") == 0)
            continue;
        strbuf_addf(&rows, " %s ", word);
        count++;
    }
    fclose(file);
    for (const char *const *name = metric_type_names(); *name; name++) {
        const char *first;

        snprintf(word, sizeof(word), " %s ", *name);
        first = strstr(strbuf_str(&rows), word);
        ck_assert_msg(first && strstr(first + 1, word), "%s: '%s' needs a row in both tables", path,
                      *name);
        names++;
    }
    ck_assert_msg(count == 2 * names, "%s has a row for a type that is none", path);
    strbuf_release(&rows);
}
END_TEST

#define NAME(member, name, ...) name,
static const struct fields_case {
    const char *path[3]; /* below spec */
    const char *names[40];
} fields_cases[] = {
    {{NULL}, {SPEC_FIELDS(NAME, NAME)}},
    {{"service"}, {SERVICE_FIELDS(NAME)}},
    {{"analysis"}, {ANALYSIS_FIELDS(NAME, NAME)}},
    {{"analysis", "sessionAffinity"}, {AFFINITY_FIELDS(NAME)}},
    {{"autoscalerRef"}, {SCALER_FIELDS(NAME)}},
    {{"upstreamRef"}, {REF_FIELDS(NAME)}},
};

/* All but the old name of the analysis, which no schema has. */
START_TEST(the_schema_has_the_fields_that_are_read)
{
    const struct fields_case *c = &fields_cases[_i];
    struct arena *arena = arena_new(0);
    struct documents documents;
    const struct node *at;
    const char *text;
    struct diags diags;
    size_t len, count = 0;

    diags_init(&diags, arena);
    ck_assert_int_eq(file_read(arena, "crds/canary.yaml", 0, &text, &len), 0);
    ck_assert_int_eq(node_parse_all(arena, &diags, "", text, len, NULL, &documents), 0);
    at = node_at(documents.items[0].root, "spec", "versions", NULL)->u.list.items[0];
    at = node_at(at, "schema", "openAPIV3Schema", "properties", "spec", "properties", NULL);
    for (size_t i = 0; i < 3 && c->path[i]; i++)
        at = node_at(at, c->path[i], "properties", NULL);
    ck_assert_ptr_nonnull(at);
    for (const char *const *name = c->names; *name; name++) {
        if (strcmp(*name, CANARY_ANALYSIS_ALIAS) == 0)
            continue;
        count++;
        ck_assert_msg(node_get(at, *name) != NULL, "crds/canary.yaml does not know %s", *name);
    }
    ck_assert_msg(count == at->u.map.count, "crds/canary.yaml has a field that nobody reads");
    diags_release(&diags);
    arena_free(arena);
}
END_TEST

START_TEST(every_provider_has_its_own_queries)
{
    for (const struct provider_row *r = provider_rows; r->provider; r++)
        ck_assert_msg(strcmp(builtin_name(builtin_find(r->provider, BUILTIN_STRICT)), r->queries) ==
                          0,
                      "%s: queries/builtin.c has no queries '%s'", r->provider, r->queries);
}
END_TEST

/* Leases have a role of their own; nobody touches CRDs. */
static bool is_in_main_role(const struct resource *r)
{
    return r != &RESOURCE_LEASE && r != &RESOURCE_CRD;
}

START_TEST(the_chart_gives_rights_to_every_kind)
{
#define RESOURCE_LISTED(id, group, version, plural, kind, cluster_scoped) &RESOURCE_##id,
    static const struct resource *const kinds[] = {RESOURCES(RESOURCE_LISTED) NULL};
#undef RESOURCE_LISTED
    static const char path[] = "charts/coalmine/templates/_rules.tpl";
    struct arena *arena = arena_new(0);
    const char *text;
    size_t len;

    ck_assert_int_eq(file_read(arena, path, 0, &text, &len), 0);
    for (const struct resource *const *r = kinds; *r; r++) {
        const char *group = *(*r)->group ? (*r)->group : "\"\"", *at = text;
        const char *rule = arena_printf(arena, "- apiGroups: [%s]\n  resources: [", group);
        bool found = false;

        while (!found && (at = strstr(at, rule)) != NULL) {
            at += strlen(rule);
            found = strstr(arena_strndup(arena, at, strcspn(at, "]")), (*r)->plural) != NULL;
        }
        ck_assert_msg(found == is_in_main_role(*r), "%s: %s.%s", path, (*r)->plural, group);
    }
    arena_free(arena);
}
END_TEST

START_TEST(a_provider_without_ab_has_no_match_forms)
{
    for (const struct provider_row *r = provider_rows; r->provider != NULL; r++) {
        const struct provider_features *f = r->features;
        bool forms = f->ab_headers != 0 || f->ab_query_params != 0 || f->ab_source_labels;

        ck_assert_msg((f->ab == MATCH_LOGIC_NONE) == !forms, "%s", r->provider);
        ck_assert_msg(f->weights != f->forced_blue_green, "%s", r->provider);
    }
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(provider_strings_resolve_as_flagger_resolves_them, resolve_cases),
    TEST(the_schema_names_every_provider),
    TEST(the_schema_names_every_metric_server),
    TEST(the_reference_names_every_metric_server_twice),
    TEST_EACH(the_schema_has_the_fields_that_are_read, fields_cases),
    TEST(every_provider_has_its_own_queries),
    TEST(the_chart_gives_rights_to_every_kind),
    TEST(a_provider_without_ab_has_no_match_forms),
};

int main(void)
{
    return suite_run("names everywhere", tests, COUNT(tests));
}
