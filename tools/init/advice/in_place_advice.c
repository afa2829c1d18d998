/* In place, a rollout takes as long as its analysis, and may end with the old pods. */
#include <string.h>

#include "tools/init/advice/merged_notes.h"
#include "tools/init/app.h"

#define HABITS "(docs/guides/in-place.md#habits-that-change)"

static const char *annotation_of(const struct object *o, const char *key)
{
    const char *text = text_of(node_at(o->root, "metadata", "annotations", NULL), key);

    return text ? text : "";
}

static const char *first_image(const struct object *workload)
{
    const struct node *containers = node_at(workload->spec, "template", "spec", "containers", NULL);

    return text_of(node_item(containers, 0), "image");
}

static void note_late_job(const struct object *job, struct strbuf *out)
{
    const bool is_helm = strstr(annotation_of(job, "helm.sh/hook"), "post-upgrade") != NULL;

    if (is_helm || strstr(annotation_of(job, "argocd.argoproj.io/hook"), "PostSync"))
        strbuf_addf(out,
                    "  - %s runs Job %s only after the promotion, and never after a rollback. If "
                    "the new version needs it, as it needs a migration, make it a %s hook.\n",
                    is_helm ? "Helm with --wait" : "Argo CD", job->name,
                    is_helm ? "pre-upgrade" : "PreSync");
}

static bool is_reloaded(const struct object *deployment)
{
    static const char *const keys[] = {"reloader.stakater.com/auto", "reloader.stakater.com/search",
                                       "configmap.reloader.stakater.com/reload",
                                       "secret.reloader.stakater.com/reload"};

    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const char *value = annotation_of(deployment, keys[i]);

        if (*value != '\0' && !text_is(value, "false"))
            return true;
    }
    return false;
}

static void note_same_image(const struct app *app, const struct object *other, struct strbuf *out)
{
    if (app->wishes->among_several)
        strbuf_adds(out, "  - Some Deployments share an image. Without a group, one keeps a "
                         "version that is rejected for another, until you revert the deploy.\n");
    else
        strbuf_addf(out,
                    "  - Deployment %s has the same image, and keeps a version that is rejected "
                    "for %s, until you revert the deploy.\n",
                    other->name, app->deployment->name);
}

static void list_habits(const struct app *app, struct strbuf *list)
{
    const struct object *own = app->deployment;
    const char *image = first_image(own);
    struct strbuf line = STRBUF_INIT;

    for (const struct object *o = NULL; (o = app_next(app, o));) {
        if (!namespaces_fit(o->ns, app->ns))
            continue;
        if (object_is(o, "batch", "Job"))
            note_late_job(o, &line);
        if (o != own && object_is(o, "apps", "Deployment") && image &&
            text_is(first_image(o), image))
            note_same_image(app, o, &line);
        merged_text_take(list, &line);
    }
    if (is_reloaded(own))
        strbuf_adds(&line,
                    "  - Each restart by Reloader is a whole release, and can be rejected.\n");
    merged_text_take(list, &line);
}

void apps_changed_habits(struct apps apps, struct strbuf *out)
{
    struct strbuf list = STRBUF_INIT;

    for (size_t i = 0; i < apps.count; i++)
        list_habits(apps.items[i], &list);
    if (list.len > 0)
        strbuf_addf(out, "What changes for you " HABITS ":\n%s", strbuf_str(&list));
    strbuf_release(&list);
}
