/* Whom the hooks talk to, and what that one can answer: CM514 to CM519, CM521, CM522, CM524. */
#include <string.h>

#include "adapters/base/url.h"
#include "adapters/manifest/ports.h"
#include "adapters/yaml/node.h"
#include "tools/check/internal.h"
#include "tools/check/script_status.h"
#include "adapters/manifest/targets.h"
#include "adapters/metrics/queries/builtin.h"
#include "tools/loadtest/load_test.h"

struct call {
    const struct node *url, *name, *cmd, *script; /* cmd: of the load tester, script: of k6 */
    const struct node *hook;
    const char *type;                             /* "rollout" when empty */
    size_t index;
};
#define CALL_PATH(field) check_text(c, ".spec.analysis.webhooks[%zu]" field, call->index)

static const char *host_of(const char *url)
{
    const char *host = url_after_scheme(url);

    return host ? host : url;
}

static bool contains(const char *s, size_t len, const char *word)
{
    const char *at = strstr(s, word);

    return at && (size_t)(at - s) < len;
}

/* Check whether the URL's path, without its query and trailing slashes, equals `path`. */
static bool has_path(const char *url, const char *path)
{
    const char *at = host_of(url);
    size_t len;

    at += strcspn(at, "/?#");
    len = strcspn(at, "?#");
    while (len > 1 && at[len - 1] == '/')
        len--;
    return len == strlen(path) && memcmp(at, path, len) == 0;
}

static bool is_load_tester(const char *host, size_t len)
{
    return contains(host, len, "loadtester") || contains(host, len, "load-tester");
}

bool check_takes_tasks(const char *url)
{
    const char *host = host_of(url);

    return is_load_tester(host, strcspn(host, "/")) && (has_path(url, "/") || has_path(url, ""));
}

bool check_answers_at_once(const struct node *hook)
{
    const char *type = node_text(node_at(hook, "metadata", "type", NULL));

    return check_takes_tasks(node_text(node_get(hook, "url"))) &&
           (*type == 0 || strcmp(type, "cmd") == 0);
}

/* Is the URL this path of the load tester? The same path of another server may do anything. */
static bool is_tester_path(const char *url, const char *path)
{
    const char *host = host_of(url);
    size_t len = strcspn(host, "/");

    return (is_load_tester(host, len) || contains(host, len, "flagger")) && has_path(url, path);
}

/* Return the URL's path if it changes or shows a gate of the load tester, or else NULL. */
static const char *control_path(const char *url)
{
    static const char *const paths[] = {"/gate/open",     "/gate/close",    "/gate/state",
                                        "/gate/list",     "/rollback/open", "/rollback/close",
                                        "/rollback/state"};

    if (!strstr(url, "/gate/") && !strstr(url, "/rollback/"))
        return NULL;
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
        if (is_tester_path(url, paths[i]))
            return paths[i];
    return NULL;
}

int check_fixed_answer(const char *url)
{
    if (control_path(url))
        return 1;
    if (!strstr(url, "/gate/"))
        return 0;
    return is_tester_path(url, "/gate/approve") ? 1 : is_tester_path(url, "/gate/halt") ? -1 : 0;
}

/*
 * Build the hint to replace a webhook's fixed answer with the load tester's /gate/check. That gate
 * may stay closed for a long time, so the hint also names any alert and threshold that it needs.
 */
static const char *real_gate(struct check *c, const struct canary_view *v, const struct call *call)
{
    const char *advice = check_spends_failures(v, call->type) ? check_threshold_advice(c, v) : NULL;
    bool gate = strncmp(call->type, "confirm-", 8) == 0, told = !gate;

    for (uint32_t i = 0; i < v->said.spec.analysis.alert_count; i++)
        told = told || spec_alert_wanted(&v->said.spec, i, ALERT_WARN);
    return check_text(c, "use /gate/check, which /gate/open and /gate/close change%s%s",
                      told ? "" : "; with an alert of severity warn",
                      advice ? check_text(c, "; %s", advice) : "");
}

static void fixed_answer(struct check *c, const struct canary_view *v, const struct call *call)
{
    int answer = check_fixed_answer(node_text(call->url));

    if (answer == 0 || strcmp(call->type, "event") == 0 || control_path(node_text(call->url)))
        return;
    if (strcmp(call->type, "rollback") == 0)
        check_find(c, CM514, call->url, CALL_PATH(".url"), "use /rollback/check",
                   answer > 0 ? "/gate/approve says yes to everybody: every release is rolled back"
                              : "/gate/halt says no to everybody: nothing is ever rolled back");
    else
        check_find(c, CM514, call->url, CALL_PATH(".url"), real_gate(c, v, call),
                   answer > 0 ? "/gate/approve says yes to everybody: nobody is asked"
                              : "/gate/halt says no to everybody: no release gets past it");
}

/* Does this webhook close a gate that another one checks? Teams use up an approval in that way. */
static bool resets_gate(const struct canary_view *v, const char *url)
{
    const struct analysis_spec *an = &v->said.spec.analysis;

    for (uint32_t i = 0; i < an->hook_count; i++)
        if ((has_path(url, "/gate/close") && has_path(an->hooks[i].url, "/gate/check")) ||
            (has_path(url, "/rollback/close") && has_path(an->hooks[i].url, "/rollback/check")))
            return true;
    return false;
}

static void wrong_path(struct check *c, const struct canary_view *v, const struct call *call)
{
    const bool rolls_back = strcmp(call->type, "rollback") == 0;
    const char *url = node_text(call->url), *what;

    if (!rolls_back && (strncmp(call->type, "confirm-", 8) != 0 || resets_gate(v, url)))
        return;
    if (control_path(url))
        what = check_text(c, "%s says yes to everybody: %s", control_path(url),
                          rolls_back ? "every release is rolled back" : "no release waits here");
    else if (is_tester_path(url, rolls_back ? "/gate/check" : "/rollback/check"))
        what = rolls_back ? "/gate/check is for approvals: /gate/open rolls the release back"
                          : "/rollback/check is for rollbacks: /rollback/open approves the release";
    else
        return;
    check_find(c, CM524, call->url, CALL_PATH(".url"),
               rolls_back ? "use /rollback/check" : real_gate(c, v, call), "%s", what);
}

/* ---- chats ---- */

static bool is_chat(const char *url)
{
    static const char *const places[] = {"hooks.slack.com/",
                                         "discord.com/api/webhooks/",
                                         "discordapp.com/api/webhooks/",
                                         "outlook.office.com/webhook",
                                         "chat.googleapis.com/",
                                         "api.telegram.org/",
                                         "events.pagerduty.com/",
                                         "mattermost.",
                                         NULL};
    const char *host = host_of(url), *teams = strstr(host, ".webhook.office.com/");

    for (size_t i = 0; places[i]; i++)
        if (strncmp(host, places[i], strlen(places[i])) == 0)
            return true;
    return teams && strcspn(host, "/") > (size_t)(teams - host);
}

static void chat(struct check *c, const struct call *call)
{
    if (is_chat(node_text(call->url)))
        check_find(
            c, CM516, call->url, CALL_PATH(".url"),
            "name an AlertProvider under spec.analysis.alerts",
            strcmp(call->type, "event") == 0 || strcmp(call->type, "rollback") == 0
                ? "a chat service rejects the webhook's payload: no message arrives"
                : "a chat service rejects the webhook's payload: no message arrives, and the "
                  "hook fails");
}

/*
 * Check whether a word in `text` begins with one of `words`. Words that are part of the
 * application's name do not count.
 */
static bool speaks_of(const char *text, const char *const *words, const char *application)
{
    for (; *words; words++) {
        if (strstr(application, *words))
            continue;
        for (const char *at = text; (at = strstr(at, *words)) != NULL; at++)
            if (at == text || at[-1] < 'a' || at[-1] > 'z')
                return true;
    }
    return false;
}

/* Does a webhook's name or URL suggest that it sends notifications? */
static bool tells(const char *text, const char *application)
{
    static const char *const messages[] = {
        "notif", "slack",  "teams",    "discord",    "tell",     "inform", "announce",
        "mail",  "pager",  "opsgenie", "telegram",   "dingtalk", "feishu", "weixin",
        "sms",   "oncall", "send",     "mattermost", NULL};

    return speaks_of(text, messages, application);
}

static bool asks(const char *text)
{
    static const char *const questions[] = {"check",  "gate",  "switch", "kill",
                                            "should", "abort", NULL};

    return speaks_of(text, questions, "");
}

/* Check whether the webhook gives the load tester a task that it answers with yes in any case. */
static bool task_always_succeeds(const struct call *call)
{
    return check_answers_at_once(call->hook) ||
           (node_is(node_at(call->hook, "metadata", "type", NULL), "bash") &&
            script_status_of(node_text(call->cmd)) != SCRIPT_MAY_FAIL);
}

/*
 * Report a rollback hook that seems meant as a notification. Its receiver answers every message
 * with 200, which means "roll back".
 */
static void rollback(struct check *c, const struct canary_view *v, const struct call *call)
{
    const char *url = node_text(call->url);
    bool tester;

    if (strcmp(call->type, "rollback") != 0 || is_chat(url) || strstr(url, "/rollback/") ||
        check_fixed_answer(url) != 0)
        return;
    tester = check_takes_tasks(url) && (call->cmd == NULL || task_always_succeeds(call));
    if (tester || ((tells(node_text(call->name), v->target_name) || tells(url, v->target_name)) &&
                   !asks(node_text(call->name)) && !asks(url)))
        check_find(c, CM515, call->url, CALL_PATH(".url"),
                   "to tell somebody use type: event, or an alert",
                   "a rollback hook is asked whether to roll back, and 200 means yes: the first "
                   "answer ends the rollout");
}

/* ---- the Services that requests are sent to ---- */

static struct callee callee_of(const struct canary_view *v)
{
    return (struct callee){&v->said, v->ns_given ? v->ns : NULL};
}

static void other_service(struct check *c, const struct canary_view *v, const struct call *call,
                          const struct node *text, const char *field)
{
    const struct wrong_call w = wrong_call_in(callee_of(v), node_text(text),
                                              text == call->url ? "" : node_text(call->url));
    const struct host *h = &w.host;
    const int port = (int)canary_port_to_call(&v->said.objects.service);
    const char *path;

    if (w.kind == CALL_IS_RIGHT)
        return;
    path = check_text(c, ".spec.analysis.webhooks[%zu]%s", call->index, field);
    if (w.kind == CALL_NO_PRIMARY)
        check_find(c, CM518, text, path,
                   check_text(c, "call %.60s-canary for the new version, or %.60s for both",
                              v->apex, v->apex),
                   "a release in place has no Service %.60s-primary", v->apex);
    else if (w.kind == CALL_NO_NAMESPACE)
        check_find(c, CM519, text, path,
                   check_text(c, "write %.*s.%.60s", (int)h->name_len, h->name, v->ns),
                   "'%.*s' is looked up in namespace %.*s, where the tester runs: there is no such "
                   "Service",
                   (int)h->name_len, h->name, (int)w.tester.ns_len, w.tester.ns);
    else if (w.kind == CALL_OTHER_PORT)
        check_find(c, CM518, text, path,
                   check_text(c, "write %.*s:%d", host_length(h), h->name, port),
                   "the Services of this Canary %s port %d, and not %d: nobody answers",
                   port == v->said.objects.service.port ? "have" : "are headless, so they lead to",
                   port, (int)w.port);
    else
        check_find(c, CM518, text, path,
                   check_text(c, "the Service of this Canary is %.60s%s%s%.60s", v->apex, w.suffix,
                              v->ns_given ? "." : "", v->ns_given ? v->ns : ""),
                   "'%.*s' is not a Service of this Canary: another version is tested, or none",
                   host_length(h), h->name);
}

/* Check whether any pre-rollout webhook names the Service of the new version. */
static bool tests_new_version(struct check *c, const struct canary_view *v)
{
    const struct analysis_spec *an = &v->said.spec.analysis;
    const char *service = check_text(c, "%s-canary", v->apex);

    for (uint32_t i = 0; i < an->hook_count; i++) {
        const struct hook_spec *hook = &an->hooks[i];

        if (hook->type != HOOK_PRE_ROLLOUT)
            continue;
        if (hook->url && host_may_be_named(hook->url, service))
            return true;
        for (uint32_t k = 0; k < hook->metadata_count; k++)
            if (hook->metadata[k].value && host_may_be_named(hook->metadata[k].value, service))
                return true;
    }
    return false;
}

/*
 * Check whether `text` calls the Service with this suffix without a scheme or port. That takes two
 * of three signs: curl or wget, the namespace, and a path.
 */
static bool fetches_service(struct check *c, const struct canary_view *v, const char *text,
                            const char *suffix)
{
    static const char separators[] = " \t\n\"'();|&";
    const bool fetches = strstr(text, "curl ") || strstr(text, "wget ");

    while (*(text += strspn(text, separators)) != '\0') {
        const int length = (int)strcspn(text, separators);
        const char *url = strncmp(text, v->apex, strlen(v->apex)) == 0
                              ? check_text(c, "://%.*s", length, text)
                              : "";
        struct host h;
        const char *end = host_next(url, &h);

        if (end && host_is_own(callee_of(v), &h, suffix) &&
            fetches + host_is_in(&h, v->ns) + (*end == '/') >= 2)
            return true;
        text += length;
    }
    return false;
}

/* Check whether `text` calls the Service with this suffix. */
static bool calls_service(struct check *c, const struct canary_view *v, const char *text,
                          const char *suffix)
{
    struct host h;

    for (const char *at = text; (at = host_next(at, &h)) != NULL;) {
        /* NAME:1 is an image, unless the Service has that port. */
        const bool is_bare = h.name[-1] != '/' && h.ns_len == 0;

        if (host_is_own(callee_of(v), &h, suffix) &&
            (!is_bare || host_port(text, &h, at) == canary_port_to_call(&v->said.objects.service)))
            return true;
    }
    return fetches_service(c, v, text, suffix);
}

static void old_version_tested(struct check *c, const struct canary_view *v,
                               const struct call *call, const struct node *text, const char *field)
{
    const struct spec *spec = &v->said.spec;
    const char *suffix;

    if (!text || strcmp(call->type, "pre-rollout") != 0 || spec->in_place || spec->is_worker ||
        v->skip_analysis || *v->apex == 0 || target_traits(spec->target_kind)->is_service)
        return;
    suffix = calls_service(c, v, node_text(text), "-primary") ? "-primary" : "";
    if (calls_service(c, v, node_text(text), suffix) && !tests_new_version(c, v))
        check_find(c, CM522, text,
                   check_text(c, ".spec.analysis.webhooks[%zu]%s", call->index, field),
                   check_text(c, "call %.60s-canary", v->apex),
                   "before the first step, %.60s%s leads only to the old version, so this webhook "
                   "passes a broken new one",
                   v->apex, suffix);
}

static void missing_load(struct check *c, const struct canary_view *v, const struct call *call)
{
    struct load load;

    if (!load_is_needed(&v->said.spec))
        return;
    load = load_of(callee_of(v));
    if (load.reach != LOAD_MISSES || load.hook != call->index ||
        load_test_of(callee_of(v), &v->said.spec.analysis.hooks[load.hook]).kind == LOAD_ASTRAY)
        return;
    check_find(c, CM521, call->cmd ? call->cmd : call->script,
               check_text(c, ".spec.analysis.webhooks[%zu].metadata.%s", call->index,
                          call->cmd ? "cmd" : "script"),
               check_text(c, "send the load to %.60s-canary", v->apex),
               "in blue/green, users and this load reach only the old version: the metrics of the "
               "new one have no value, and every release is rolled back");
}

/*
 * Check whether the built-in metrics read the counters of an ingress. Requests that bypass that
 * ingress do not count.
 */
static bool ingress_counts(const struct canary_view *v)
{
    static const char *const families[] = {"nginx",  "traefik", "skipper", "contour",
                                           "apisix", "gloo",    NULL};
    const struct builtin *named = v->said.spec.series;
    const char *family = builtin_name(named ? named : builtin_find(v->provider, BUILTIN_STRICT));

    for (size_t i = 0; families[i]; i++)
        if (strcmp(family, families[i]) == 0)
            return true;
    return false;
}

static bool any_builtin_metric(const struct canary_view *v)
{
    for (size_t i = 0; v->metrics && i < v->metrics->u.list.count; i++) {
        const struct node *name = node_get(v->metrics->u.list.items[i], "name");

        if (node_is(name, "request-success-rate") || node_is(name, "request-duration") ||
            (i < v->said.spec.analysis.metric_count && v->said.spec.analysis.metrics[i].series))
            return true;
    }
    return false;
}

static void past_the_ingress(struct check *c, const struct canary_view *v, const struct call *call)
{
    const char *at = node_text(call->cmd);
    struct host h;

    if (strcmp(call->type, "rollout") != 0 || !load_is_made_by(at) || !ingress_counts(v) ||
        !any_builtin_metric(v) || *v->apex == 0)
        return;
    while ((at = host_next(at, &h)) != NULL) {
        if (!host_is_own(callee_of(v), &h, "-canary") && !host_is_own(callee_of(v), &h, ""))
            continue;
        check_find(
            c, CM517, call->cmd, CALL_PATH(".metadata.cmd"),
            load_is_needed(&v->said.spec)
                ? "name the application's own series in coalmine.dev/series, because the ingress does not lead to the new version in blue/green"
                : "send the load to the ingress, with the host name of the service",
            "provider %s counts what passes the ingress, and this load does not: without "
            "other traffic the metrics have no value, and the checks fail",
            v->provider);
        return;
    }
}

void rules_calls(struct check *c, const struct canary_view *v)
{
    for (size_t i = 0; v->webhooks && i < v->webhooks->u.list.count; i++) {
        const struct node *n = v->webhooks->u.list.items[i];
        struct call one = {.hook = n, .index = i}, *call = &one;

        if (n->kind != NODE_MAP)
            continue;
        call->url = node_get(n, "url");
        call->name = node_get(n, "name");
        call->cmd = node_get(node_get(n, "metadata"), "cmd");
        call->script = node_get(node_get(n, "metadata"), "script");
        call->type = check_hook_type(n);
        fixed_answer(c, v, call);
        wrong_path(c, v, call);
        chat(c, call);
        rollback(c, v, call);
        other_service(c, v, call, call->url, ".url");
        other_service(c, v, call, call->cmd, ".metadata.cmd");
        other_service(c, v, call, call->script, ".metadata.script");
        old_version_tested(c, v, call, call->url, ".url");
        old_version_tested(c, v, call, call->cmd, ".metadata.cmd");
        old_version_tested(c, v, call, call->script, ".metadata.script");
        past_the_ingress(c, v, call);
        missing_load(c, v, call);
    }
}
