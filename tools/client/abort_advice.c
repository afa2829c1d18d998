#include "tools/client/abort_advice.h"

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/manifest/targets.h"
#include "adapters/workload/replica_sets.h"
#include "adapters/workload/split_notes.h"
#include "tools/status/outlook.h"

#define PAGE "docs/operations/production-is-broken.md#when-the-operator-is-down"

struct advice {
    const struct command_sent *sent;
    const struct outlook *outlook;
    struct strbuf commands; /* empty if something could not be read */
};

/*
 * Get the object called `name` plus `suffix` from the Canary's namespace. Returns NULL on failure.
 * The caller frees the object.
 */
static cJSON *read_object(const struct advice *a, const struct resource *r, const char *name,
                          const char *suffix)
{
    const char *whole = arena_printf(a->sent->arena, "%s%s", name, suffix);
    struct kube_error unused;
    cJSON *object = NULL;

    if (whole != NULL)
        (void)kube_get(a->sent->kube, r, a->sent->ns, whole, &object, &unused);
    return object;
}

/* ---- one command ---- */

static void add_word(struct advice *a, const char *word)
{
    strbuf_addc(&a->commands, ' ');
    quote_shell(&a->commands, word ? word : "");
}

/* Begins a line such as: kubectl -n shop scale deployment/web-primary */
static void begin_command(struct advice *a, const char *verb, const char *kind, const char *name,
                          const char *suffix)
{
    strbuf_adds(&a->commands, "\n  kubectl -n");
    add_word(a, a->sent->ns);
    strbuf_addf(&a->commands, " %s", verb);
    add_word(a, arena_printf(a->sent->arena, "%s/%s%s", kind, name, suffix));
}

static void add_scale(struct advice *a, const char *suffix, int64_t replicas)
{
    begin_command(a, "scale", "deployment", a->outlook->canary.spec.target_name, suffix);
    strbuf_addf(&a->commands, " --replicas=%lld", (long long)replicas);
}

static void add_set_selector(struct advice *a, const char *suffix, const cJSON *selector)
{
    char separator = ' ';

    begin_command(a, "set selector", "service", a->outlook->canary.objects.apex, suffix);
    for (const cJSON *l = build_members(selector); l != NULL; l = l->next) {
        strbuf_addc(&a->commands, separator);
        quote_shell(&a->commands, l->string);
        strbuf_addc(&a->commands, '=');
        quote_shell(&a->commands, json_text(selector, l->string));
        separator = ',';
    }
}

/* ---- the modes ---- */

/*
 * Add the `kubectl rollout undo` command for an in-place release. It works without the operator,
 * because Coalmine's admission policies let Kubernetes roll back to the stable version.
 */
static void advise_in_place(struct advice *a, const char *name)
{
    cJSON *deployment = read_object(a, &RESOURCE_DEPLOYMENT, name, "");
    const char *hash =
        json_text(json_at(deployment, "metadata", "annotations", NULL), STABLE_ANNOTATION);
    const char *suffix = arena_printf(a->sent->arena, "-%s", hash);
    cJSON *stable = *hash && suffix ? read_object(a, &RESOURCE_REPLICASET, name, suffix) : NULL;
    const char *revision = json_str(json_at(stable, "metadata", "annotations", NULL),
                                    "deployment.kubernetes.io/revision");

    if (revision != NULL) {
        begin_command(a, "rollout undo", "deployment", name, "");
        strbuf_adds(&a->commands, " --to-revision=");
        quote_shell(&a->commands, revision);
    }
    json_free(stable);
    json_free(deployment);
}

/*
 * Add the rollback commands for replica-based steps. The primary was shrunk for the steps, so it
 * gets its pods back before it gets all traffic.
 */
static void advise_by_pods(struct advice *a, const cJSON *primary, const cJSON *selector)
{
    const struct spec *spec = &a->outlook->canary.spec;
    const int64_t total = split_notes_read(a->outlook->object, primary).split.total;
    const bool is_shrunk = total > json_int(json_get(primary, "spec"), "replicas", 1);

    if (is_shrunk)
        add_scale(a, "-primary", total);
    if (is_shrunk && selector != NULL) {
        begin_command(a, "rollout status", "deployment", spec->target_name, "-primary");
        strbuf_adds(&a->commands, " --timeout=1m");
    }
    if (selector != NULL)
        add_set_selector(a, "", selector);
    add_scale(a, "", 0);
}

/*
 * Add the rollback commands for copy mode. Every router sends the canary's share to the Service
 * NAME-canary, so only that Service's selector changes, and no route needs an edit.
 */
static void advise_copy(struct advice *a, const struct target_traits *kind)
{
    const struct canary *c = &a->outlook->canary;
    cJSON *primary = read_object(a, kind->resource, c->spec.target_name, "-primary");
    cJSON *service = read_object(a, &RESOURCE_SERVICE, c->objects.apex, "-primary");
    const cJSON *selector = json_at(service, "spec", "selector", NULL);
    const bool primary_serves = json_int(json_get(primary, "status"), kind->available, 0) > 0;
    /* The spec does not tell if its provider is the operator's default. */
    const bool by_pods =
        c->spec.weight_by_pods || split_notes_read(a->outlook->object, primary).split.noted;

    if (primary_serves && by_pods && (selector != NULL || c->spec.lacks_service))
        advise_by_pods(a, primary, selector);
    else if (primary_serves && selector != NULL)
        add_set_selector(a, "-canary", selector);
    json_free(service);
    json_free(primary);
}

static void add_advice(struct advice *a, struct strbuf *out)
{
    const struct outlook *o = a->outlook;
    const struct target_traits *kind = target_traits(o->canary.spec.target_kind);

    if (in_place_target(o->object) != NULL)
        advise_in_place(a, in_place_target(o->object));
    else if (o->readable && kind->has_template)
        advise_copy(a, kind);
    if (a->commands.len > 0)
        strbuf_addf(out, "If the operator is down, roll back with:%s\n", strbuf_str(&a->commands));
    else
        strbuf_adds(out, "If the operator is down, see " PAGE "\n");
}

void abort_advice_add(const struct command_sent *sent, struct strbuf *out)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = sent->order->now_ms};
    struct outlook o = {0};
    struct advice a = {.sent = sent, .outlook = &o, .commands = STRBUF_INIT};
    cJSON *canary = read_object(&a, &RESOURCE_CANARY, sent->name, "");

    if (canary != NULL && outlook_read(&o, &options, canary, NULL) == 0 &&
        (o.status.phase == PHASE_PROGRESSING || o.status.phase == PHASE_WAITING_PROMOTION))
        add_advice(&a, out);
    strbuf_release(&a.commands);
    outlook_release(&o);
    json_free(canary);
}
