/* One rollout, with all that is known of it. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/words.h"
#include "adapters/flight/pod_words.h"
#include "adapters/yaml/yaml_out.h"
#include "adapters/flight/why.h"
#include "adapters/operator/stored.h"
#include "tools/status/actions.h"
#include "tools/status/checks.h"
#include "tools/status/detail.h"
#include "tools/status/serving.h"
#include "engine/facts.h"
#include "engine/pace.h"
#include "engine/pod_split.h"

/* ---- what was, and what comes ---- */

static cJSON *build_holder(const struct outlook *o)
{
    const struct holder *h = &o->holder;

    if (h->kind == HOLDER_NONE)
        return cJSON_CreateNull();
    return build_object("kind", build_str(holder_kind_name(h->kind)), "name",
                        build_text_or_null(h->name), "answer", build_text_or_null(h->answer),
                        "since", build_time(h->since_ms), "until", build_time(h->until_ms),
                        "advice", build_text_or_null(h->advice), "endsByItself",
                        outlook_wait_ends_ms(o) > 0 ? build_bool(true) : NULL, "promoteSkips",
                        o->waiting.what == FOR_OLD_ERRORS ? build_bool(true) : NULL, NULL);
}

/*
 * Build the JSON for a release's start time, versions and result. `record` is the release record in
 * the Canary's status, or an entry of its list "earlier". Returns NULL if no release began.
 */
static cJSON *build_release(const struct outlook *o, const cJSON *record)
{
    const char *change = release_record_change(o->arena, record);

    if (change == NULL)
        return NULL;
    return build_object("began", build_copy(json_get(record, "began")), "change", build_str(change),
                        "before", build_copy(json_get(record, "before")), "after",
                        build_copy(json_get(record, "after")), "configs",
                        build_copy(json_get(record, "configs")), "result",
                        build_text_or_null(json_str(record, "result")), "byPerson",
                        build_copy(json_get(record, "byPerson")), "fewRequests",
                        build_copy(json_get(record, "fewRequests")), NULL);
}

/*
 * Check whether a release was promoted after its deadline. Its result is then Failed, but the
 * `next` release found its images in the primary.
 */
static bool was_late(const cJSON *release, const cJSON *next)
{
    const cJSON *after = json_get(release, "after");

    return strcmp(json_text(release, "result"), "Failed") == 0 && after &&
           json_get(release, "before") && !json_equal(after, json_get(release, "before")) &&
           json_equal(after, json_get(next, "before"));
}

static void add_releases(cJSON *row, const struct outlook *o)
{
    cJSON *release = build_release(o, o->record), *earlier = build_list(NULL);
    const cJSON *entry, *next = o->record;

    cJSON_ArrayForEach(entry, json_get(o->record, "earlier"))
    {
        cJSON *one = build_release(o, entry);

        if (one && was_late(entry, next))
            build_set(one, "late", build_bool(true));
        build_append(earlier, one);
        next = entry;
    }
    build_set(row, "release", release ? release : cJSON_CreateNull());
    build_set(row, "earlier", earlier);
}

static cJSON *build_timeline(const struct telling *tell)
{
    const struct outlook *o = tell->o;
    cJSON *list = build_list(NULL);

    for (size_t i = 0; i < o->events.count; i++) {
        const struct canary_event *t = &o->events.items[i];
        struct event_text r = tell->texts[i];
        bool plain =
            r.id == EVENT_RAW && (canary_event_is_aside(t) || strcmp(t->reason, "Why") == 0);
        cJSON *values = tell->values[i];
        bool keeps_first_pods = o->canary.spec.in_place && r.id == EVENT_TO_PRIMARY;
        int weight = keeps_first_pods ? -1 : event_text_weight(&o->canary.spec, &r);
        bool failed =
            event_holder(&r) == HOLDER_METRIC && r.index < o->canary.spec.analysis.metric_count;

        build_append(
            list, build_object("at", build_time(t->at_ms), "first", build_time(t->first_ms), "type",
                               build_str(t->warning ? "Warning" : "Normal"), "reason",
                               build_str(t->reason), "event",
                               build_text_or_null(plain ? NULL : event_name((enum event_id)r.id)),
                               "count", build_int(t->count), "weight",
                               weight >= 0 ? build_int(spec_share(&o->canary.spec, weight))
                                           : cJSON_CreateNull(),
                               "message", build_str(t->message), "metric",
                               failed ? build_str(o->canary.spec.analysis.metrics[r.index].name)
                                      : cJSON_CreateNull(),
                               "values", values ? values : cJSON_CreateNull(), NULL));
    }
    return list;
}

static cJSON *build_steps(const struct outlook *o)
{
    cJSON *list = build_list(NULL);

    for (size_t i = 0; o->next_ms > 0 && i < o->forecast.tick_count && i < STEPS_MAX; i++) {
        build_append(list, build_step(o, i));
        if (o->forecast.ticks[i].phase_after == PHASE_FAILED)
            break;
    }
    return list;
}

/* ---- actions ---- */

/*
 * The user who views the actions: a client for asking the load tester, and the user's permissions.
 */
struct actor {
    struct kube_client *kube;
    struct access_memory *rights; /* NULL = nothing is allowed */
    const char *silent_path;      /* of a load tester that has not answered, or NULL */
    struct gate_answer silence;   /* the result for each gate of that load tester */
    bool is_let_through;          /* the gate that the release waits for is open by now */
};

static bool may(const struct actor *who, const struct outlook *o, enum action a, uint32_t gate)
{
    struct access access = action_access(o, a, gate);

    return who->rights && access_may(who->rights, &access);
}

static void add_action(cJSON *list, const struct outlook *o, enum action a, bool allowed)
{
    /* A change after the failure gets its own release, unless its group blocks it. */
    const bool is_superseded = a == ACTION_RETRY && o->is_pending && !o->group;

    if (action_fits(o, a, 0) && !is_superseded)
        build_append(list, build_object("action", build_str(action_name(a)), "gate",
                                        cJSON_CreateNull(), "allowed", build_bool(allowed),
                                        "effect", build_str(action_effect(o, a, 0)), "step",
                                        a == ACTION_APPROVE ? build_int(o->status.canary_weight)
                                                            : NULL,
                                        NULL));
}

/*
 * Ask for the state of a gate. A load tester that has not answered is not asked about its other
 * gates, so that the waits do not add up.
 */
static struct gate_answer ask_briefly(const struct outlook *o, struct actor *who, uint32_t gate)
{
    const char *path = gate_path(o->arena, &o->canary.spec.analysis.hooks[gate], "state");
    struct gate_answer got;

    if (is_same_text(path, who->silent_path))
        return who->silence;
    got = gate_ask(o, who->kube, gate);
    if (got.is_silent) {
        who->silent_path = path;
        who->silence = got;
    }
    return got;
}

/*
 * Add a gate's actions to the list: close for an open gate, open for a closed gate, and both if its
 * state is unknown.
 */
static void add_gate(cJSON *list, const struct outlook *o, struct actor *who, uint32_t gate)
{
    const char *once = gate_once_for(o, gate);
    bool next = once && strcmp(once, "next") == 0;
    const char *const states[] = {
        NULL, "closed", next ? "open for the next release" : "open for this release", "open"};
    bool allowed = may(who, o, ACTION_OPEN, gate);
    enum gate_state listed = o->open_gates >> gate & 1 ? GATE_OPEN : GATE_UNKNOWN;
    const struct gate_answer got =
        allowed ? ask_briefly(o, who, gate) : (struct gate_answer){.state = listed};
    const enum gate_state state = got.state;
    const char *name = o->canary.spec.analysis.hooks[gate].name;

    who->is_let_through |= state >= GATE_OPEN_ONCE && gate == outlook_closed_gate(o);
    for (enum action a = ACTION_OPEN; a <= ACTION_CLOSE; a++) {
        bool needless = a == ACTION_OPEN ? state >= GATE_OPEN_ONCE : state == GATE_CLOSED;

        if (!needless)
            build_append(list, build_object("action", build_str(action_name(a)), "gate",
                                            build_str(name), "allowed", build_bool(allowed),
                                            "effect", build_str(action_effect(o, a, gate)), "state",
                                            build_text_or_null(states[state]), "once",
                                            build_text_or_null(once), "warning",
                                            build_text_or_null(got.warning), NULL));
    }
}

static cJSON *build_actions(const struct outlook *o, struct actor *who)
{
    bool allowed = may(who, o, ACTION_PROMOTE, 0); /* the same right for all of them */
    cJSON *list = build_list(NULL);

    for (unsigned a = 0; a < ACTION_OPEN && !o->is_rolling_back; a++)
        add_action(list, o, (enum action)a, allowed);
    for (uint32_t i = 0; i < o->canary.spec.analysis.hook_count && i < CHECKS_MAX; i++)
        if (action_fits(o, ACTION_OPEN, i) &&
            gate_by_name(o, o->canary.spec.analysis.hooks[i].name) == i)
            add_gate(list, o, who, i);
    return list;
}

/* ---- the Canary itself ---- */

/*
 * Return the Canary as YAML, with only its name, namespace, annotations and spec. Leave out
 * kubectl's last-applied-configuration, and Coalmine's state and command annotations.
 */
static const char *yaml_of(const struct outlook *o)
{
    const cJSON *metadata = json_get(o->object, "metadata");
    const cJSON *written =
        json_get(o->object, DEMO_WRITTEN) ? json_get(o->object, DEMO_WRITTEN) : o->object;
    cJSON *annotations = build_copy(json_at(written, "metadata", "annotations", NULL)), *bare;
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    json_remove(annotations, "kubectl.kubernetes.io/last-applied-configuration");
    json_remove(annotations, STATE_ANNOTATION);
    json_remove(annotations, COMMAND_ANNOTATION);
    if (json_is_empty(annotations)) {
        json_free(annotations);
        annotations = NULL;
    }
    bare = build_object(
        "apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"), "metadata",
        build_object("name", build_copy(json_get(metadata, "name")), "namespace",
                     build_copy(json_get(metadata, "namespace")), "annotations", annotations, NULL),
        "spec", build_copy(json_get(written, "spec")), NULL);
    yaml_write(&text, bare);
    copy = arena_strdup(o->arena, strbuf_str(&text));
    strbuf_release(&text);
    json_free(bare);
    return copy ? copy : "";
}

/*
 * Build the progress of the bake time or of a long step. Returns NULL if the release is in neither.
 */
static cJSON *build_stay(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    bool watch = pace_is_watching(spec, &o->status);
    int32_t checks = watch ? pace_watch_checks(spec) : pace_step_checks(spec, o->weight);

    if (o->status.phase != PHASE_PROGRESSING || (!watch && checks == 1))
        return NULL;
    return build_object("watch", build_bool(watch), "done",
                        build_int(o->status.iterations - (watch ? pace_watch_start(spec) : 0)),
                        "of", build_int(checks), NULL);
}

/*
 * Build the JSON for the current step's number and the remaining steps. Returns NULL unless a
 * release with weighted steps is under way and has not reached its promotion.
 */
static cJSON *build_progress(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    struct status at = {.phase = PHASE_PROGRESSING};
    int32_t taken = 0, count = 0;
    cJSON *remaining;

    if (!pace_has_weights(spec) || spec->skip_analysis || !phase_moves(o->status.phase) ||
        o->status.phase == PHASE_PROMOTING || o->status.phase == PHASE_FINALISING)
        return NULL;
    remaining = build_list(NULL);
    while (count < WEIGHT_TOTAL && (at.canary_weight = pace_next_weight(spec, at.canary_weight))) {
        count++;
        if (at.canary_weight <= o->status.canary_weight)
            taken++;
        else
            build_append(remaining,
                         build_object("weight", build_int(spec_share(spec, at.canary_weight)),
                                      "manual", build_bool(pace_is_at_manual_step(spec, &at)),
                                      NULL));
    }
    return build_object("step", build_int(taken), "of", build_int(count), "remaining", remaining,
                        NULL);
}

/*
 * Can further checks roll the release back? Not during its promotion, nor while a person or its
 * spec has stopped it.
 */
static bool checks_run(const struct outlook *o)
{
    const unsigned wait = o->waiting.what;

    return (phase_facts[o->status.phase] & F_ANALYSING) && !o->memory.paused &&
           !o->canary.spec.suspend && !o->invalid && !o->is_rolling_back && wait != FOR_UNPAUSE &&
           wait != FOR_REPLICAS && wait != FOR_TARGET && wait != FOR_SPEC && wait != FOR_WINDOW;
}

/* Build the command that ends a release whose checks have failed. Returns NULL if it is refused. */
static cJSON *build_abort_command(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    const bool is_sent = o->holder.kind == HOLDER_COMMAND && strcmp(o->holder.name, "abort") == 0;
    const bool has_failed =
        o->status.failed_checks > 0 || o->memory.unread_checks > 0 || checks_are_failing(o);

    if (!has_failed || is_sent || o->status.phase == PHASE_WAITING || o->is_rolling_back ||
        !action_fits(o, ACTION_ABORT, 0))
        return NULL;
    return build_strf("coalmine abort %s/%s", shell_word(spec->ns).text,
                      shell_word(spec->name).text);
}

/* Build all details but the actions. */
static cJSON *build_facts(const struct outlook *o, struct kube_client *kube)
{
    const struct spec *spec = &o->canary.spec;
    struct telling tell = {.o = o, .kube = kube};
    cJSON *row = build_row(o);

    build_set(row, "version", build_str(o->release));
    add_releases(row, o);
    if (!o->readable || !checks_read_events(&tell)) {
        build_set(row, "checks", build_list(NULL));
        build_set(row, "holder", build_holder(o));
        build_set(row, "timeline", build_list(NULL));
        build_set(row, "steps", build_list(NULL));
        build_set(row, "yaml", build_str(yaml_of(o)));
        return row;
    }
    build_set(row, "provider", build_str(spec->provider));
    build_set(row, "strategy", build_str(strategy_name(spec_strategy(spec))));
    build_set(row, "target", build_strf("%s %s", spec->target_kind_name, spec->target_name));
    if (spec->tester_header)
        build_set(row, "testers", build_strf("%s: %s", spec->tester_header, spec->tester_value));
    if (spec->in_place)
        build_set(row, "inPlace", build_bool(true));
    build_set(row, "intervalMs", build_int(spec->analysis.interval_ms));
    if (spec->analysis.iterations > 0)
        build_set(row, "iterations",
                  build_object("done", build_int(o->status.iterations), "of",
                               build_int(spec->analysis.iterations), NULL));
    if (!o->is_rolling_back) {
        build_set(row, "stay", build_stay(o));
        build_set(row, "progress", build_progress(o));
    }
    build_set(row, "why", build_text_or_null(o->failure));
    build_set(row, "checks", build_checks(&tell));
    build_set(row, "checksRun", build_bool(checks_run(o)));
    build_set(row, "checksFail", build_bool(checks_are_failing(o)));
    build_set(row, "abortCommand", build_abort_command(o));
    build_set(row, "course", build_course(o));
    build_set(row, "holder", build_holder(o));
    build_set(row, "timeline", build_timeline(&tell));
    build_set(row, "steps", build_steps(o));
    build_set(row, "yaml", build_str(yaml_of(o)));
    return row;
}

cJSON *detail_build(const struct outlook *o, struct kube_client *kube, struct access_memory *rights)
{
    struct actor who = {.kube = kube, .rights = rights};
    cJSON *actions = build_actions(o, &who), *detail;
    struct outlook now = *o;

    if (who.is_let_through)
        obstacles_name_open_gate(&now);
    detail = build_facts(&now, kube);
    build_set(detail, "actions", actions);
    return detail;
}

/*
 * Raise the share in `detail` to what the pods of an in-place release really serve. In an outage,
 * the new version gets more traffic than its step would give it.
 */
static void correct_share(cJSON *detail, const struct outlook *o, const cJSON *pods)
{
    const struct pod_split now = {.canary = json_int(json_get(pods, "canary"), "withUsers", 0),
                                  .primary = json_int(json_get(pods, "primary"), "withUsers", -1)};
    const int32_t weight = outlook_working_weight(o);

    if (!o->canary.spec.in_place || weight == 0 || now.canary <= 0 || now.primary < 0 ||
        pod_split_percent(now) <= spec_share(&o->canary.spec, weight))
        return;
    build_set(detail, "weight", build_int(pod_split_percent(now)));
    build_set(detail, "podShare", build_str(pod_split_words(o->arena, now)));
    build_set(detail, "audience", build_copy(json_get(detail, "podShare")));
}

void detail_add_pods(cJSON *detail, const struct outlook *o, const cJSON *pods)
{
    build_set(detail, "pods", pods ? build_copy(pods) : cJSON_CreateNull());
    build_set(detail, "serving", serving_build(o, pods));
    correct_share(detail, o, pods);
}
