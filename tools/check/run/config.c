/* The configuration file of a check (docs/checks/README.md). */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/words.h"
#include "adapters/yaml/node.h"
#include "tools/check/state.h"
#include "adapters/router/router.h"

static void config_problem(struct check *c, const struct node *where, const char *path,
                           const char *what)
{
    check_find_as(c, SEVERITY_ERROR, CM016, where, path,
                  "coalmine check --explain CM016 shows the form", "%s", what);
}

static const struct check_rule *config_rule(struct check *c, const struct node *id,
                                            const char *path)
{
    const struct check_rule *rule = node_str(id) ? check_rule_find(id->text, id->text_len) : NULL;

    if (rule == NULL)
        config_problem(
            c, id, path,
            check_text(c, "'%.40s' is not a rule; rules are named CM101 and so on", node_text(id)));
    return rule;
}

/* Report the keys that an item of `ignore` does not read. A misspelt `paths` is an error. */
static void check_keys(struct check *c, const struct node *item, size_t index)
{
    static const char *const names[] = {"paths", NULL};

    for (size_t i = 0; i < node_member_count(item); i++) {
        const struct member *m = &item->u.map.members[i];

        if (strcmp(m->key, "paths") == 0 && m->value->kind != NODE_LIST)
            check_find(c, CM016, m->value, check_text(c, ".ignore[%zu].paths", index),
                       "write a list of globs, such as [legacy/**]",
                       "paths is not a list, so the rule is ignored in no file");
        if (part_is_listed(m->key, m->key_len, "id reason paths"))
            continue;
        if (!node_get(item, "paths") && (nearest_name(m->key, m->key_len, names) ||
                                         part_is_listed(m->key, m->key_len, "file files")))
            check_find_as(c, SEVERITY_ERROR, CM016, m->value,
                          check_text(c, ".ignore[%zu].%.40s", index, m->key),
                          "write paths, with a list of globs",
                          "'%.40s' is not a field, so the rule would be ignored in every file",
                          m->key);
        else
            check_find_member(c, CM016, m, check_text(c, ".ignore[%zu].%.40s", index, m->key),
                              "the fields are id, reason and paths",
                              "'%.40s' is not a field, so it does not limit what is ignored",
                              m->key);
    }
}

static void config_ignore(struct check *c, const struct node *list, const char *file)
{
    uint32_t index = check_file_index(c);

    (void)file;
    for (size_t i = 0; list->kind == NODE_LIST && i < list->u.list.count; i++) {
        const struct node *item = list->u.list.items[i];
        const struct node *paths = node_get(item, "paths");
        const struct check_rule *rule =
            config_rule(c, node_get(item, "id"), check_text(c, ".ignore[%zu].id", i));

        if (rule == NULL)
            continue;
        if (*node_text(node_get(item, "reason")) == 0)
            config_problem(c, item, check_text(c, ".ignore[%zu]", i),
                           "an ignored rule needs a reason");
        for (size_t k = 0; paths && paths->kind == NODE_LIST && k < paths->u.list.count; k++)
            suppressions_add_config(c->suppressions, (enum rule_id)(rule - check_rules),
                                    check_text(c, "%s", node_text(paths->u.list.items[k])), index,
                                    paths->u.list.items[k]->line, paths->u.list.items[k]->col);
        check_keys(c, item, i);
        if (paths != NULL)
            continue;
        suppressions_add_config(c->suppressions, (enum rule_id)(rule - check_rules), NULL, index,
                                item->line, item->col);
    }
}

static void config_severity(struct check *c, const struct node *map)
{
    static const char *const names[] = {"error", "warning", "info"};

    for (size_t i = 0; map->kind == NODE_MAP && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];
        const struct check_rule *rule = check_rule_find(m->key, m->key_len);
        const char *path = check_text(c, ".severity.%.20s", m->key);
        size_t k = 0;

        if (rule == NULL) {
            config_problem(c, m->value, path, check_text(c, "'%.40s' is not a rule", m->key));
            continue;
        }
        while (k < 3 && !node_is(m->value, names[k]))
            k++;
        if (k == 3)
            config_problem(c, m->value, path, "one of error, warning, info is expected");
        else
            c->severities[rule - check_rules] = (enum severity)k;
        c->is_severity_configured[rule - check_rules] |= k < 3;
    }
}

/* ---- settings: each returns false when the value is none ---- */

static bool set_ignore(struct check *c, const struct node *n, struct check_config *ret)
{
    (void)ret;
    config_ignore(c, n, NULL);
    return n->kind == NODE_LIST;
}

static bool set_severity(struct check *c, const struct node *n, struct check_config *ret)
{
    (void)ret;
    config_severity(c, n);
    return n->kind == NODE_MAP;
}

static bool set_fail_on(struct check *c, const struct node *n, struct check_config *ret)
{
    if (!node_is(n, "error") && !node_is(n, "warning") && !node_is(n, "info"))
        return false;
    ret->fail_on = check_text(c, "%s", n->text);
    return true;
}

static bool set_exclude(struct check *c, const struct node *n, struct check_config *ret)
{
    const size_t count = n->kind == NODE_LIST ? n->u.list.count : 0;
    const char **globs = arena_alloc(c->keep, (count + 1) * sizeof *globs);

    for (size_t i = 0; globs && i < count; i++)
        globs[i] = check_text(c, "%s", node_text(n->u.list.items[i]));
    ret->exclude = globs;
    return n->kind == NODE_LIST;
}

static bool set_provider(struct check *c, const struct node *n, struct check_config *ret)
{
    const char *near;

    if (node_str(n) == NULL)
        return false;
    if (router_is_missing(n->text, &near)) {
        check_find_as(c, SEVERITY_ERROR, CM016, n, ".provider",
                      near ? check_text(c, "did you mean '%s'?", near) : NULL,
                      "there is no provider '%.40s'", n->text);
        return true;
    }
    if (c->options.provider_told)
        return true; /* the command line has the last word */
    c->options.provider = check_text(c, "%s", n->text);
    c->options.provider_told = true;
    ret->provider = c->options.provider;
    return true;
}

static bool set_rps(struct check *c, const struct node *n, struct check_config *ret)
{
    double rps;

    if (!check_number(n, &rps) || !(rps > 0))
        return false;
    ret->rps = rps;
    c->options.rps = c->options.rps > 0 ? c->options.rps : rps;
    return true;
}

static bool set_scrape_interval(struct check *c, const struct node *n, struct check_config *ret)
{
    int64_t ms;

    if (!check_duration(n, &ms) || ms <= 0)
        return false;
    ret->scrape_ms = ms;
    c->options.scrape_ms = c->options.scrape_told ? c->options.scrape_ms : ms;
    return true;
}

static const struct setting {
    const char *name, *takes;
    bool (*set)(struct check *c, const struct node *n, struct check_config *ret);
} settings[] = {
    {"ignore", "a list of rules, each with id, reason and perhaps paths", set_ignore},
    {"severity", "a map such as CM206: warning", set_severity},
    {"failOn", "one of error, warning, info", set_fail_on},
    {"exclude", "a list of globs, such as [legacy/**]", set_exclude},
    {"provider", "the name of a provider, such as nginx", set_provider},
    {"rps", "a number above 0, without quotes", set_rps},
    {"scrapeInterval", "a duration such as 15s", set_scrape_interval},
};

static void config_setting(struct check *c, const struct member *m, struct check_config *ret)
{
    const char *names[sizeof settings / sizeof *settings + 1] = {NULL}, *near;

    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        names[i] = settings[i].name;
        if (strcmp(m->key, settings[i].name) != 0)
            continue;
        if (!settings[i].set(c, m->value, ret))
            check_find_as(c, SEVERITY_ERROR, CM016, m->value, check_text(c, ".%s", m->key), NULL,
                          "%s takes %s", m->key, settings[i].takes);
        return;
    }
    near = nearest_name(m->key, m->key_len, names);
    check_find_as(
        c, SEVERITY_ERROR, CM016, m->value, check_text(c, ".%.40s", m->key),
        near ? check_text(c, "did you mean '%s'?", near)
             : "settings are ignore, severity, failOn, exclude, provider, rps and scrapeInterval",
        "'%.40s' is not a setting", m->key);
}

/* Reads all settings, `severity` first, because it also applies to the mistakes in the others. */
static void config_settings(struct check *c, const struct node *map, struct check_config *ret)
{
    const struct node *severity = node_get(map, "severity");

    for (size_t i = 0; i < map->u.map.count; i++)
        if (map->u.map.members[i].value == severity)
            config_setting(c, &map->u.map.members[i], ret);
    for (size_t i = 0; i < map->u.map.count; i++)
        if (map->u.map.members[i].value != severity)
            config_setting(c, &map->u.map.members[i], ret);
}

struct config_context {
    struct check *c;
    struct check_config *ret;
};

static bool on_config(void *ctx, const struct document *doc)
{
    struct config_context *x = ctx;

    x->c->document = doc;
    if (doc->root->kind == NODE_MAP)
        config_settings(x->c, doc->root, x->ret);
    else if (doc->root->kind != NODE_NULL)
        config_problem(x->c, doc->root, "", "a map of settings is expected");
    x->c->document = NULL;
    return false;
}

int check_configure(struct check *c, const char *file, const char *bytes, size_t len,
                    struct check_config *ret_config)
{
    struct config_context ctx = {c, ret_config};
    struct diags diags;
    int rc = check_begin_file(c, file);

    if (rc)
        return rc;
    check_begin_piece(c, bytes, len, 0);
    diags_init(&diags, c->piece);
    node_parse(c->doc, &diags, file, bytes, len, NULL, on_config, &ctx);
    check_find_diags(c, CM001, &diags);
    diags_release(&diags);
    arena_clear(c->doc);
    arena_clear(c->piece);
    c->source = NULL;
    return c->no_memory ? -ENOMEM : 0;
}
