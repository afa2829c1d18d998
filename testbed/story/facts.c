/* What a story expects, held against the cluster. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "testbed/story/watch.h"

void facts_wrong(struct stage *s, uint32_t line, const char *format, ...)
{
    struct story_result *r = s->result;
    va_list args;

    if (r->wrong_count++ >= STORY_WRONGS_MAX)
        return;
    r->wrongs[r->wrong_count - 1].line = line;
    va_start(args, format);
    vsnprintf(r->wrongs[r->wrong_count - 1].text, sizeof(r->wrongs[0].text), format, args);
    va_end(args);
    stage_tell(s, "WRONG line %d: %s", (int)line, r->wrongs[r->wrong_count - 1].text);
}

/* ---- what a workload reads ---- */

static const struct config_kind {
    const char *kind, *plural, *in_environment, *in_volume, *name_in_volume;
} config_kinds[] = {
    {"ConfigMap", "configmaps", "configMapRef", "configMap", "name"},
    {"Secret", "secrets", "secretRef", "secret", "secretName"},
};
enum { CONFIG_KINDS = sizeof(config_kinds) / sizeof(config_kinds[0]) };

static void add_config(const struct stage *s, const struct config_kind *k, const cJSON *ref,
                       const char *member, bool copies, cJSON **data)
{
    static const char end[] = "-primary";
    const char *name = json_text(ref, member);
    const size_t len = strlen(name), end_len = sizeof(end) - 1;
    const bool is_copy = len > end_len && strcmp(name + len - end_len, end) == 0;
    const cJSON *values;
    char key[300];

    if (ref == NULL || (copies && !is_copy))
        return;
    values = json_get(story_get(s->k, "", k->plural, name), "data");
    if (values == NULL && !is_copy && !json_bool(ref, "optional", false)) {
        snprintf(key, sizeof(key), "%s/%s", k->kind, name);
        values = json_get(s->deleted_configs, key);
    }
    if (values)
        *data = json_merge_patch(*data, values);
}

cJSON *facts_config(const struct stage *s, const char *workload, bool copies)
{
    const cJSON *pod = json_at(stage_workload(s, workload), "spec", "template", "spec", NULL),
                *container, *from;
    cJSON *data = cJSON_CreateObject();

    for (const struct config_kind *k = config_kinds; k < config_kinds + CONFIG_KINDS; k++) {
        cJSON_ArrayForEach(container, json_get(pod, "containers"))
        {
            cJSON_ArrayForEach(from, json_get(container, "envFrom"))
                add_config(s, k, json_get(from, k->in_environment), "name", copies, &data);
        }
        cJSON_ArrayForEach(from, json_get(pod, "volumes"))
            add_config(s, k, json_get(from, k->in_volume), k->name_in_volume, copies, &data);
    }
    return data;
}

static bool is_missing(const struct stage *s, const cJSON *from)
{
    for (const struct config_kind *k = config_kinds; k < config_kinds + CONFIG_KINDS; k++) {
        const cJSON *ref = json_get(from, k->in_environment);

        if (ref && !json_bool(ref, "optional", false))
            return story_get(s->k, "", k->plural, json_text(ref, "name")) == NULL;
    }
    return false;
}

uint64_t facts_missing_configs(const struct stage *s, const cJSON *pod)
{
    const cJSON *container, *from;
    uint64_t missing = 0;

    cJSON_ArrayForEach(container, json_at(pod, "spec", "containers", NULL))
    {
        cJSON_ArrayForEach(from, json_get(container, "envFrom"))
            missing = missing << 1 | is_missing(s, from);
    }
    return missing;
}

/* Is each member of `part` in `whole`? */
static bool holds(const cJSON *whole, const cJSON *part)
{
    const cJSON *m;

    cJSON_ArrayForEach(m, part)
    {
        if (!json_equal(json_get(whole, m->string), m))
            return false;
    }
    return true;
}

/* ---- one fact ---- */

struct event_search {
    const char *text;
    bool found;
};

static bool event_holds(void *ctx, const cJSON *event)
{
    struct event_search *e = ctx;

    e->found = e->found || strstr(json_text(event, "message"), e->text) != NULL;
    return !e->found;
}

static int64_t replicas_of(const struct stage *s, const char *target, enum story_side side)
{
    if (stage_in_place(s, target))
        return owned_sets_of(s->k, target).wanted[side];
    return json_int(json_get(stage_side(s, target, side), "spec"), "replicas", 0);
}

static const struct watched *watched_of(const struct stage *s, const char *canary)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        if (strcmp(s->watched[i].name, stage_canary_name(s, canary)) == 0)
            return &s->watched[i];
    }
    return NULL;
}

static int64_t alert_count(const struct stage *s)
{
    int64_t count = 0;

    for (const char *c = strbuf_str(&s->alerts); *c != '\0'; c++)
        count += *c == '\n';
    return count;
}

static int64_t number_of(const struct stage *s, const struct story_expectation *x,
                         const cJSON *canary, const char *target)
{
    const cJSON *status = json_get(canary, "status");
    const struct watched *w = watched_of(s, x->canary);

    switch (x->fact) {
    case FACT_CANARY_WEIGHT:
        return users_of(s->k, canary).share[SIDE_CANARY];
    case FACT_PRIMARY_WEIGHT:
        return users_of(s->k, canary).share[SIDE_PRIMARY];
    case FACT_STATUS_WEIGHT:
        return json_int(status, "canaryWeight", 0);
    case FACT_FAILED_CHECKS:
        return json_int(status, "failedChecks", 0);
    case FACT_CANARY_PODS:
        return replicas_of(s, target, SIDE_CANARY);
    case FACT_PRIMARY_PODS:
        return replicas_of(s, target, SIDE_PRIMARY);
    case FACT_PODS:
        return replicas_of(s, target, SIDE_PRIMARY) + replicas_of(s, target, SIDE_CANARY);
    case FACT_SERVING:
        return w ? serving_pods(s, w, &w->seen) : 0;
    case FACT_ALERTS:
        return alert_count(s);
    case FACT_STARTS:
        return w ? w->starts : 0;
    case FACT_OUTAGE:
        return watch_outage_ms(s, stage_canary_name(s, x->canary));
    case FACT_PHASE:
    case FACT_ROLLOUT:
    case FACT_IN_SYNC:
    case FACT_HELD:
    case FACT_APPLIED:
    case FACT_PROMOTED:
    case FACT_CONFIG:
    case FACT_EVENT:
    case FACT_ALERT:
    case FACT_COUNT:
        break;
    }
    return 0;
}

/* What is so, as text into `is`. Returns whether it is as written. */
static bool look(const struct stage *s, const struct story_expectation *x, struct strbuf *is)
{
    const cJSON *canary = stage_canary(s, x->canary);
    const struct watched *deleted = canary ? NULL : watched_of(s, x->canary);
    const char *target = deleted ? deleted->target : stage_subject(s, canary);
    struct strbuf primary = STRBUF_INIT;
    struct event_search search = {x->text, false};
    cJSON *data, *wanted;
    int64_t number;
    bool right;

    strbuf_addf(&primary, "%s-primary", target);
    if (story_fact_is_number(x->fact)) {
        number = number_of(s, x, canary, target);
        right = number >= x->least && number <= x->most;
        if (x->fact == FACT_OUTAGE)
            strbuf_addf(is, "%lld.%03llds", (long long)(number / 1000), (long long)(number % 1000));
        else
            strbuf_addf(is, "%lld", (long long)number);
    } else if (x->fact == FACT_CONFIG) {
        data = facts_config(s, strbuf_str(&primary), false);
        wanted = node_to_json(x->n);
        right = holds(data, wanted);
        json_add_to(is, data);
        json_free(data);
        json_free(wanted);
    } else if (x->fact == FACT_EVENT) {
        simkube_each(s->k, "", "events", NULL, event_holds, &search);
        right = search.found;
        strbuf_adds(is, right ? "one" : "none");
    } else if (x->fact == FACT_ROLLOUT) {
        strbuf_adds(is, story_rollout_status(stage_workload(s, target)));
        right = strcmp(strbuf_str(is), x->text) == 0;
    } else if (x->fact == FACT_IN_SYNC) {
        strbuf_adds(is, json_text(condition_find(json_get(canary, "status"), "InSync"), "reason"));
        right = strcmp(strbuf_str(is), x->text) == 0;
    } else if (x->fact == FACT_HELD) {
        const struct held_by held = held_read(json_get(canary, "status"));

        if (held.reason == FOR_NOTHING)
            strbuf_adds(is, "nothing");
        else
            strbuf_addf(is, "%s: %s", held_reason_name(held.reason), held.message);
        right = strstr(strbuf_str(is), x->text) != NULL;
    } else if (x->fact == FACT_ALERT) {
        right = strstr(strbuf_str(&s->alerts), x->text) != NULL;
        strbuf_adds(is, right ? "one" : "none");
    } else {
        strbuf_adds(is, x->fact == FACT_PHASE     ? json_text(json_get(canary, "status"), "phase")
                        : x->fact == FACT_APPLIED ? stage_version(s, target)
                                                  : stage_side_version(s, target, SIDE_PRIMARY));
        right = strcmp(strbuf_str(is), x->text) == 0;
    }
    strbuf_release(&primary);
    return right;
}

/* As it is written: a value, or `below 15s`. */
static void add_wanted(const struct story_expectation *x, struct strbuf *out)
{
    cJSON *wanted;

    strbuf_adds(out, story_fact_name(x->fact));
    if (x->fact == FACT_CONFIG) {
        wanted = node_to_json(x->n);
        strbuf_addc(out, ' ');
        json_add_to(out, wanted);
        json_free(wanted);
    } else if (x->n->kind == NODE_MAP) {
        for (size_t i = 0; i < x->n->u.map.count; i++)
            strbuf_addf(out, " %s %s", x->n->u.map.members[i].key, x->n->u.map.members[i].value->text);
    } else {
        strbuf_addf(out, " %s", x->n->text);
    }
}

static bool judge(struct stage *s, const struct story_expectation *x)
{
    struct strbuf is = STRBUF_INIT, wanted = STRBUF_INIT;
    bool never = x->kind == STORY_NEVER, right = look(s, x, &is) != never;

    if (!right) {
        add_wanted(x, &wanted);
        facts_wrong(s, x->line, "%s%sexpected %s%s, %s is %s", x->canary ? x->canary : "",
                    x->canary ? ": " : "", never ? "never " : "", strbuf_str(&wanted),
                    x->fact == FACT_EVENT || x->fact == FACT_ALERT ? "there" : "it",
                    strbuf_str(&is));
    }
    strbuf_release(&is);
    strbuf_release(&wanted);
    return right;
}

void facts_look(struct stage *s, ms_t at_ms)
{
    for (size_t i = 0; i < s->story->expectation_count; i++) {
        const struct story_expectation *x = &s->story->expectations[i];

        if (x->kind == STORY_IS && x->at_ms == at_ms)
            (void)judge(s, x);
    }
}

void facts_look_at_nevers(struct stage *s)
{
    for (size_t i = 0; i < s->story->expectation_count; i++) {
        if (s->story->expectations[i].kind == STORY_NEVER && !s->broken[i])
            s->broken[i] = !judge(s, &s->story->expectations[i]);
    }
}
