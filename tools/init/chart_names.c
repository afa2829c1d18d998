#include "tools/init/chart_names.h"

#include <string.h>

#include "adapters/base/chars.h"

#define TEMPLATE_BYTES_MAX (1u << 20)
#define RELEASE_NAMESPACE "{{ .Release.Namespace }}"

/* ---- how the chart names its Deployment ---- */

/* Helm names the source from the chart's parent folder. A variable would be unknown elsewhere. */
static const char *name_in_source(struct arena *arena, const char *path)
{
    const char *text, *kind, *name;
    size_t len;

    if (file_read(arena, path, TEMPLATE_BYTES_MAX, &text, &len) != 0)
        return NULL;
    text = arena_strndup(arena, text, len);
    kind = text ? strstr(text, "kind: Deployment\n") : NULL;
    name = kind ? strstr(kind, "\n  name: ") : NULL;
    if (name == NULL || strstr(kind + 1, "kind: Deployment\n"))
        return NULL;
    name += strlen("\n  name: ");
    name = arena_strndup(arena, name, strcspn(name, "\r\n"));
    if (name == NULL || !text_starts(name, "{{") || strpbrk(name, "$#'") || strstr(name, "quote"))
        return NULL;
    return name;
}

/* As `helm create` does it: RELEASE-CHART, or RELEASE alone if that contains the chart's name. */
static const char *name_by_labels(struct arena *arena, const struct object *deployment)
{
    const struct node *labels = node_get(node_get(deployment->root, "metadata"), "labels");
    const char *release = text_of(labels, "app.kubernetes.io/instance");
    const char *chart = text_of(labels, "app.kubernetes.io/name"), *rest;

    release = release ? release : text_of(labels, "release");
    if (release == NULL || !text_starts(deployment->name, release))
        return NULL;
    rest = deployment->name + strlen(release);
    if (chart &&
        (strstr(release, chart) ? *rest == '\0' : *rest == '-' && text_is(rest + 1, chart)))
        return arena_printf(arena,
                            "{{ contains \"%s\" .Release.Name | ternary .Release.Name "
                            "(print .Release.Name \"-%s\") }}",
                            chart, chart);
    return *rest == '\0' || *rest == '-' ? arena_printf(arena, "{{ .Release.Name }}%s", rest)
                                         : NULL;
}

/* ---- the text ---- */

/* Replace `word` wherever it stands after `before`, and one of the characters `after` follows. */
static void replace(struct strbuf *text, const char *before, const char *word, const char *after,
                    const char *by)
{
    const size_t len = strlen(word);
    struct strbuf out = STRBUF_INIT;

    for (const char *at = strbuf_str(text); *at;) {
        if (text_starts(at, word) && strchr(after, at[len]) &&
            ends_with(strbuf_str(&out), before)) {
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

        if (!text_starts(at, "{{") || !(ends_with(strbuf_str(&out), "  name: ") ||
                                        ends_with(strbuf_str(&out), "  namespace: "))) {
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
    const char *ns = app->deployment->ns;

    if (ns == NULL || (app->wishes->ns && !text_is(app->wishes->ns, ns)))
        return;
    replace(canary, "\n  namespace: ", ns, "\n", RELEASE_NAMESPACE);
    replace(canary, "-canary.", ns, ":/ \n", RELEASE_NAMESPACE);
}

void app_follow_release(const struct app *app, struct strbuf *canary, struct strbuf *talk)
{
    const struct object *deployment = app->deployment;
    struct arena *arena = app->all->arena;
    const char *name = name_in_source(arena, deployment->template_file);
    const bool is_guessed = name == NULL;

    if (is_guessed)
        name = name_by_labels(arena, deployment);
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
                    "%s: note: init has guessed the Deployment's name from its labels, as %s; if "
                    "this template writes it differently, copy that into the Canary\n",
                    deployment->template_file, name);
    /* The entries of a list, which are metrics and webhooks, have names of their own. */
    replace(canary, "  name: ", deployment->name, "-\n", name);
    replace(canary, "://", deployment->name, "-", name);
    quote_templates(canary);
}
