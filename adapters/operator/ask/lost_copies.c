/*
 * Creates a deleted copy of a ConfigMap or Secret again, because no new pod of the primary starts
 * without it. The original may have unreleased content by now, and then a person has to decide.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/operator/ask/perform.h"

/* Append the owners of the primaries of this kind that read the config `key`. */
static void add_readers(struct op_tick *t, const struct resource *kind, const char *key,
                        cJSON *owners)
{
    const struct feed *f = t->op->cluster.feeds;
    const struct kube_entry *entry;

    while (f != NULL && f->resource != kind) /* feed_find() would start a watch */
        f = f->next;
    for (size_t i = f ? kube_cache_place(f->cache, t->job->ns, "") : 0;
         f && (entry = kube_cache_at(f->cache, i)) && strcmp(entry->ns, t->job->ns) == 0; i++) {
        const cJSON *workload = kube_cache_look(f->cache, entry);
        cJSON *named = configs_named(json_at(workload, "spec", "template", "spec", NULL));

        if (json_get(named, key) && object_has_canary(workload))
            build_append(owners, build_copy(object_owners(workload)->child));
        json_free(named);
    }
}

/*
 * Create the copy. All Canaries that share it become its owners, so that none of them changes it
 * under another one's primary. Returns 0 or -Exxx with t->text.
 */
static int create_copy(struct op_tick *t, const struct workload_request *q, const cJSON *copy)
{
    char *key = build_text("%.*s/%s", (int)strcspn(copy->string, "/"), copy->string,
                           json_text(copy, "copy"));
    cJSON *owners = build_list(NULL);
    struct object_plan plan;
    int code;

    add_readers(t, &RESOURCE_DEPLOYMENT, key, owners);
    add_readers(t, &RESOURCE_DAEMONSET, key, owners);
    (void)workload_copy_again(q, copy, owners, &plan);
    code = plan_perform(t, &plan, &t->text);
    plan_release(&plan);
    json_free(owners);
    free(key);
    return code;
}

/* Create a missing copy if that is safe. Returns the text of a warning, or NULL. */
static const char *repair(struct op_tick *t, const struct workload_request *q, const cJSON *copy)
{
    const struct resource *r = configs_resource(copy->string);
    const char *original = strchr(copy->string, '/') + 1, *name = json_text(copy, "copy");
    const char *ns = t->job->ns, *target = t->spec->target_name;
    struct config_facts facts;
    int code = cluster_config(t, r, ns, original, &facts, &t->text);

    if (code == -ENOENT || (code == 0 && strcmp(facts.checksum, json_text(copy, "checksum")) != 0))
        return arena_printf(t->arena,
                            "%s %s.%s is gone, so new pods of %s-primary cannot start. %s %s does "
                            "not have the promoted content: put that content back into %s, or "
                            "restore %s from a backup",
                            r->kind, name, ns, target, r->kind, original, original, name);
    if (code == 0)
        code = create_copy(t, q, copy);
    t->needs_tick = true;
    if (code == 0)
        tell_event(t, LEVEL_NORMAL, "",
                   arena_printf(t->arena, "%s %s.%s was gone, and was created again from %s",
                                r->kind, name, ns, original));
    if (code == 0 || code == -EAGAIN) /* another Canary was quicker, or the original has changed */
        return NULL;
    clean_text(t, &t->text);
    return arena_printf(t->arena,
                        "%s %s.%s is gone, so new pods of %s-primary cannot start. Let the "
                        "operator create it again: %s",
                        r->kind, name, ns, target, strbuf_str(&t->text));
}

void lost_copies_repair(struct op_tick *t)
{
    const char *warning = NULL;
    struct requests r;
    cJSON *copies;

    if (!deviates(&t->op->o, REMAKE_COPIES) || t->op->o.dry_run || t->spec->suspend ||
        t->spec->in_place || !t->spec->tracks_configs || canary_is_deleted(t->canary) ||
        read_has_failed(t))
        return;
    requests_init(t, &r);
    r.workload.object = newest(t);
    copies = workload_copies(&r.workload);
    for (const cJSON *c = build_members(copies); c != NULL; c = c->next) {
        const char *text = NULL;

        strbuf_clear(&t->text);
        if (cluster_lacks_copy(t, configs_resource(c->string), json_text(c, "copy")))
            text = repair(t, &r.workload, c);
        if (text != NULL)
            warning = warning ? arena_printf(t->arena, "%s. %s", warning, text) : text;
    }
    json_free(copies);
    strbuf_clear(&t->text);
    strbuf_clear(&t->reads.failed);
    if (warning != NULL && (uint32_t)text_revision(warning) != t->job->ask->told_copies) {
        tell_event(t, LEVEL_WARNING, "", warning);
        tell_warning(t, warning);
        tell_rest(t);
    }
    t->job->ask->told_copies = (uint32_t)text_revision(warning);
}
