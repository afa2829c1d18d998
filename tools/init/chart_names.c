#include "tools/init/chart_names.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/router/auth_metadata.h"

#define TEMPLATE_BYTES_MAX (1u << 20)
#define RELEASE_NAMESPACE "{{ .Release.Namespace }}"

/* ---- how the chart names its objects ---- */

/* Helm names the source from the chart's parent folder. A variable would be unknown elsewhere. */
static const char *name_in_source(struct arena *arena, const struct object *o)
{
    const char *line = arena_printf(arena, "\nkind: %s\n", o->kind);
    const char *text, *kind, *name;
    size_t len;

    if (line == NULL || file_read(arena, o->template_file, TEMPLATE_BYTES_MAX, &text, &len) != 0)
        return NULL;
    text = arena_printf(arena, "\n%.*s", (int)len, text);
    kind = text ? strstr(text, line) : NULL;
    name = kind ? strstr(kind, "\n  name: ") : NULL;
    if (name == NULL || strstr(kind + 1, line))
        return NULL;
    name += strlen("\n  name: ");
    name = arena_strndup(arena, name, strcspn(name, "\r\n"));
    if (name == NULL || !text_starts(name, "{{") || strpbrk(name, "$#'") || strstr(name, "quote"))
        return NULL;
    return name;
}

static const struct node *labels_of(const struct app *app)
{
    return node_at(app->deployment->root, "metadata", "labels", NULL);
}

static const char *release_of(const struct app *app)
{
    const char *release = text_of(labels_of(app), "app.kubernetes.io/instance");

    return release ? release : text_of(labels_of(app), "release");
}

/* As `helm create` does it: RELEASE-CHART, or RELEASE alone if that contains the chart's name. */
static const char *name_by_labels(const struct app *app, const struct object *o)
{
    struct arena *arena = app->all->arena;
    const char *release = release_of(app);
    const char *chart = text_of(labels_of(app), "app.kubernetes.io/name"), *rest;

    if (release == NULL || !text_starts(o->name, release))
        return NULL;
    rest = o->name + strlen(release);
    if (chart &&
        (strstr(release, chart) ? *rest == '\0' : *rest == '-' && text_is(rest + 1, chart)))
        return arena_printf(arena,
                            "{{ contains \"%s\" .Release.Name | ternary .Release.Name "
                            "(print .Release.Name \"-%s\") }}",
                            chart, chart);
    return *rest == '\0' || *rest == '-' ? arena_printf(arena, "{{ .Release.Name }}%s", rest)
                                         : NULL;
}

/* `own` is the template of the Deployment's name. NULL if the name does not follow the release. */
static const char *name_of_other(const struct app *app, const struct object *o, const char *own)
{
    const char *name = name_in_source(app->all->arena, o);
    const size_t len = strlen(app->deployment->name);

    if (name == NULL && text_starts(o->name, app->deployment->name) && strchr("-", o->name[len]))
        return arena_printf(app->all->arena, "%s%s", own, o->name + len);
    return name ? name : name_by_labels(app, o);
}

/* ---- the text ---- */

/* Helm would take the variables of a query, or braces in a route's match, for its own. */
static void escape_braces(struct strbuf *text)
{
    struct strbuf out = STRBUF_INIT;

    for (const char *at = strbuf_str(text); *at;) {
        size_t len = 1;

        if (text_starts(at, "{{")) {
            len = strcspn(at, "}`\n");
            len = text_starts(at + len, "}}") ? len + 2 : strspn(at, "{");
            strbuf_addf(&out, "{{`%.*s`}}", (int)len, at);
        } else {
            strbuf_addc(&out, *at);
        }
        at += len;
    }
    strbuf_release(text);
    *text = out;
}

/* A refit reads the quotes that quote_templates() has added. */
static bool stands_between(const struct strbuf *left, const char *before, const char *right,
                           const char *after)
{
    const size_t quote = ends_with(strbuf_str(left), "'") ? 1 : 0, len = strlen(before);

    return left->len >= len + quote && text_starts(left->data + left->len - quote - len, before) &&
           strchr(after, right[*right == '\'']);
}

/* Replace `word` wherever it stands after `before`, and one of the characters `after` follows. */
static void replace(struct strbuf *text, const char *before, const char *word, const char *after,
                    const char *by)
{
    const size_t len = word ? strlen(word) : 0;
    struct strbuf out = STRBUF_INIT;

    if (before == NULL || word == NULL || by == NULL) /* memory is out */
        return;
    for (const char *at = strbuf_str(text); *at;) {
        if (text_starts(at, word) && stands_between(&out, before, at + len, after)) {
            strbuf_adds(&out, by);
            at += len;
        } else {
            strbuf_addc(&out, *at++);
        }
    }
    strbuf_release(text);
    *text = out;
}

/* A value that begins with {{ is no YAML, and as an extra object the Canary is part of the values.
 */
static void quote_templates(struct strbuf *text)
{
    struct strbuf out = STRBUF_INIT;

    for (const char *at = strbuf_str(text); *at;) {
        const char *end = at + strcspn(at, "\n"), *comment = strstr(at, "  #");

        if (!text_starts(at, "{{") || text_starts(at, "{{`") ||
            !(ends_with(strbuf_str(&out), ": ") || ends_with(strbuf_str(&out), " - "))) {
            strbuf_addc(&out, *at++);
            continue;
        }
        end = comment && comment < end ? comment : end;
        strbuf_addf(&out, "'%.*s'", (int)(end - at), at);
        at = end;
    }
    strbuf_release(text);
    *text = out;
}

static void replace_namespace(const struct app *app, struct strbuf *canary)
{
    const char *ns = app->ns ? app->ns : "default";

    if (app->wishes->ns && !text_is(app->wishes->ns, ns))
        return;
    replace(canary, "\n  namespace: ", ns, "\n", RELEASE_NAMESPACE);
    replace(canary, "-canary.", ns, ":/ \n", RELEASE_NAMESPACE);
}

/* Replace the name of another object of the chart, wherever a Canary refers to one of its kind. */
static void replace_references(const struct app *app, const struct object *o, const char *name,
                               struct strbuf *canary)
{
    const char *as_filter = arena_printf(app->all->arena, "/%s/", o->kind);
    const bool is_gateway = text_is(o->kind, "Gateway");

    if (o == app->service || o == app->autoscaler || o == app->route.object)
        replace(canary, "  name: ", o->name, "\n", name);
    if (o == app->service || is_gateway) /* Istio's hosts and gateways */
        replace(canary, " - ", o->name, "\n", name);
    if (o == app->service)
        replace(canary, "://", arena_printf(app->all->arena, "%s-canary", o->name), ".:/",
                arena_printf(app->all->arena, "%s-canary", name));
    if (is_gateway)
        replace(canary, "- name: ", o->name, "\n", name);
    if (text_starts(o->kind, "Kong")) {
        replace(canary, KONG_PLUGINS ": ", o->name, ",\n", name);
        replace(canary, ",", o->name, ",\n", name);
    }
    replace(canary, as_filter, o->name, ",\n", name);
}

static void replace_others(const struct app *app, const char *own, struct strbuf *canary)
{
    const char *release = release_of(app);

    for (const struct object *o = NULL; (o = app_next(app, o));) {
        const bool may_be_named =
            o != app->deployment && o->template_file && strstr(strbuf_str(canary), o->name);
        const char *name = may_be_named ? name_of_other(app, o, own) : NULL;

        if (name != NULL)
            replace_references(app, o, name, canary);
    }
    if (release != NULL) { /* a ServiceMonitor selects the Services by these labels */
        replace(canary, " app.kubernetes.io/instance: ", release, "\n", "{{ .Release.Name }}");
        replace(canary, " release: ", release, "\n", "{{ .Release.Name }}");
    }
}

void app_follow_release(const struct app *app, struct strbuf *canary, struct strbuf *talk)
{
    const struct object *deployment = app->deployment;
    struct arena *arena = app->all->arena;
    const char *name = name_in_source(arena, deployment);
    const bool is_guessed = name == NULL;

    if (is_guessed)
        name = name_by_labels(app, deployment);
    escape_braces(canary);
    replace_namespace(app, canary);
    if (name == NULL) {
        strbuf_addf(talk,
                    "%s: note: the Canary has the fixed name %s; for a second release, write it as "
                    "this template does\n",
                    deployment->template_file, deployment->name);
        quote_templates(canary);
        return;
    }
    if (is_guessed)
        strbuf_addf(talk,
                    "%s: note: init has guessed the name; in the Canary, write it as this template "
                    "does\n",
                    deployment->template_file);
    replace_others(app, name, canary);
    /* The entries of a list, which are metrics and webhooks, have names of their own. */
    replace(canary, "  name: ", deployment->name, "-\n", name);
    replace(canary, "://", deployment->name, "-", name);
    quote_templates(canary);
}
