/*
 * A config may change with a push, or at rest, as a certificate does. The stable version's
 * PodTemplate tells them apart, by three maps whose keys are "configmap/NAME" and "secret/NAME":
 *
 *     configs   the checksum that belongs to the stable version
 *     edits     another `checksum`, when it was `seen`, whether that is when it was made (`dated`),
 *               and whether a push has followed (`pushed`)
 *     unread    `seen` of an edit at rest with which no pod has started, and the earlier
 *               `checksum`
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/time.h"
#include "adapters/workload/build.h"
#include "adapters/workload/replica_sets.h"

#define WITH_PUSH_MS 300000 /* an edit belongs to a push that follows within this time */
#define NOTICE_MS 1000      /* a reloader may start a pod before the operator has seen the edit */

/*
 * Parse the annotation in which the stable version's PodTemplate `note` records config checksums
 * and edits. Returns NULL if it is missing. The caller frees the result.
 */
static cJSON *content_of(const cJSON *note)
{
    const char *text =
        json_text(json_at(note, "metadata", "annotations", NULL), MADE_OF_ANNOTATION);

    return json_parse(text, strlen(text), NULL);
}

static int checksum_of(const struct workload_request *q, const char *key,
                       struct config_facts *ret_facts)
{
    struct strbuf unused = STRBUF_INIT;
    const int code = strchr(key, '/') ? stable_config_facts(q, key, ret_facts, &unused) : -EINVAL;

    strbuf_release(&unused);
    return code;
}

static void name_config(struct strbuf *out, const char *key, const char *checksum)
{
    strbuf_addf(out, "%s %s has %s", configs_resource(key)->kind, strchr(key, '/') + 1,
                *checksum ? "changed" : "gone");
}

/* ---- noting edits ---- */

struct noting {
    const struct replica_sets *sets;
    const struct config_moment *moment;
    cJSON *configs, *edits, *unread;
};

static bool has_checksum(const cJSON *entry, const char *checksum)
{
    return json_str(entry, "checksum") && strcmp(json_text(entry, "checksum"), checksum) == 0;
}

/*
 * Is this config edit unrelated to a deploy, because none followed within WITH_PUSH_MS? The
 * deploy's time is the creation of the newest ReplicaSet, since the operator may have been down
 * then.
 */
static bool has_rested(const struct noting *n, const cJSON *edit)
{
    const int64_t seen_ms = json_time(edit, "seen");
    const int64_t made_ms = json_time(json_get(n->sets->newest, "metadata"), "creationTimestamp");
    const bool knows_push = n->moment->awaits_verdict && made_ms >= seen_ms;

    if (json_bool(edit, "pushed", false) && (sets_hold_a_push(n->sets) || *n->moment->blamed))
        return false;
    return (knows_push ? made_ms : n->moment->now_ms) > seen_ms + WITH_PUSH_MS;
}

static void accept_edit(const struct noting *n, const char *key, const cJSON *edit)
{
    build_set(n->unread, key,
              build_object("seen", build_copy(json_get(edit, "seen")), "checksum",
                           build_str(json_str_or(json_get(n->unread, key), "checksum",
                                                 json_text(n->configs, key))),
                           NULL));
    build_set(n->configs, key, build_str(json_text(edit, "checksum")));
    json_remove(n->edits, key);
}

/*
 * Does the condition RejectedConfig name this config? Older operators set that condition without
 * recording the config's edit.
 */
static bool is_blamed(const struct noting *n, const char *key, const char *checksum)
{
    struct strbuf name = STRBUF_INIT;
    bool is_named;

    name_config(&name, key, checksum);
    is_named = strncmp(n->moment->blamed, strbuf_str(&name), name.len) == 0;
    strbuf_release(&name);
    return is_named;
}

static void note_edit(const struct noting *n, const char *key, const char *checksum)
{
    const struct config_moment *m = n->moment;
    cJSON *edit = build_child(n->edits, key);
    const bool stays_pushed =
        json_bool(edit, "pushed", false) && (sets_hold_a_push(n->sets) || *m->blamed);

    if (!has_checksum(edit, checksum) && !stays_pushed) {
        build_set(edit, "seen", kube_time_json(m->now_ms));
        build_set(edit, "dated", build_bool(m->was_watching));
    }
    build_set(edit, "checksum", build_str(checksum));
    build_set(edit, "pushed",
              build_bool(stays_pushed || m->awaits_verdict || is_blamed(n, key, checksum)));
}

static void follow_config(const struct noting *n, const char *key, const char *checksum)
{
    const cJSON *edit = json_get(n->edits, key), *unread;

    if (edit && has_rested(n, edit))
        accept_edit(n, key, edit);
    unread = json_get(n->unread, key);
    if (has_checksum(unread, checksum)) /* the pods have started with this one */
        build_set(n->configs, key, build_str(checksum));
    if (has_checksum(unread, checksum) ||
        n->moment->started_ms + NOTICE_MS >= json_time(unread, "seen"))
        json_remove(n->unread, key);
    if (strcmp(json_text(n->configs, key), checksum) == 0)
        json_remove(n->edits, key);
    else
        note_edit(n, key, checksum);
}

static void plan_content(const cJSON *live, const cJSON *content, struct object_plan *plan)
{
    char *text = json_print_sorted(content);
    cJSON *note = build_copy(live);

    if (text == NULL)
        abort(); /* memory is out */
    build_set(json_at(note, "metadata", "annotations", NULL), MADE_OF_ANNOTATION, build_str(text));
    plan_write(plan, WRITE_PUT, &RESOURCE_POD_TEMPLATE, object_name(live), note,
               "writing PodTemplate %s.%s failed: ", object_name(live), plan->ns);
    free(text);
}

static void plan_edits(const struct workload_request *q, struct noting *n, const cJSON *live,
                       struct object_plan *plan)
{
    cJSON *content = content_of(live), *before;

    n->configs = json_get(content, "configs");
    if (n->configs == NULL) {
        json_free(content);
        return;
    }
    n->edits = build_child(content, "edits");
    n->unread = build_child(content, "unread");
    before = build_copy(content);
    for (const cJSON *c = build_members(json_get(before, "configs")); c; c = c->next) {
        struct config_facts now;
        const int code = checksum_of(q, c->string, &now);

        if (code != 0) {
            plan_fail(plan, code, "reading %s failed", c->string);
            break;
        }
        follow_config(n, c->string, now.checksum);
    }
    if (plan->code == 0 && !json_equal(before, content))
        plan_content(live, content, plan);
    json_free(before);
    json_free(content);
}

int stable_note_edits(const struct workload_request *q, const struct replica_sets *s,
                      const struct config_moment *m, struct object_plan *ret_plan)
{
    cJSON *live = NULL;

    plan_open(ret_plan, q->world, q->canary->spec.ns);
    if (!q->options->no_config_tracking && stable_note_get(q, ret_plan, &live) == 0)
        plan_edits(q, &(struct noting){.sets = s, .moment = m}, live, ret_plan);
    json_free(live);
    return ret_plan->code;
}

/* ---- asking ---- */

static int read_content(const struct workload_request *q, cJSON **ret_content)
{
    struct object_plan unused;
    cJSON *note = NULL;
    int code;

    plan_open(&unused, q->world, q->canary->spec.ns);
    code = q->options->no_config_tracking ? 0 : stable_note_get(q, &unused, &note);
    *ret_content = content_of(note);
    json_free(note);
    plan_release(&unused);
    return code;
}

int stable_changed_config(const struct workload_request *q, struct strbuf *out)
{
    cJSON *content;
    int code = read_content(q, &content);
    const cJSON *configs = json_get(content, "configs");

    for (const cJSON *c = build_members(configs); c && code == 0 && out->len == 0; c = c->next) {
        struct config_facts now;

        code = checksum_of(q, c->string, &now);
        if (code == 0 && (strcmp(now.checksum, json_text(configs, c->string)) != 0 ||
                          json_at(content, "unread", c->string, NULL)))
            name_config(out, c->string, now.checksum);
    }
    json_free(content);
    return code;
}

int stable_pushed_config(const struct workload_request *q, struct strbuf *out, int64_t *ret_at_ms)
{
    cJSON *content;
    const int code = read_content(q, &content);
    const cJSON *found = NULL;

    for (const cJSON *e = build_members(json_get(content, "edits")); e; e = e->next) {
        if (json_bool(e, "pushed", false) && strchr(e->string, '/') &&
            !json_bool(found, "dated", false))
            found = e;
    }
    if (found)
        name_config(out, found->string, json_text(found, "checksum"));
    *ret_at_ms = json_bool(found, "dated", false) ? json_time(found, "seen") - NOTICE_MS : 0;
    json_free(content);
    return code;
}
