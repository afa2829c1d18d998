/* The gates that a load tester keeps: where they are, what they open, and how they are turned. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/denial.h"
#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/base/words.h"
#include "adapters/hook/signature.h"
#include "adapters/operator/stored.h"
#include "tools/status/actions.h"

#define GATE_WAIT_MS 3000 /* the view of a release, with its Abort button, waits for its gates */
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-."

/*
 * Parse a gate's URL of the form `http://NAME.NAMESPACE[.svc…][:PORT]/gate/check`, as in the load
 * tester's documentation.
 */
bool gate_find(struct arena *arena, const struct hook_spec *hook, struct gate_place *ret_place)
{
    const char *scheme = strncmp(hook->url, "https://", 8) == 0 ? "https" : "http";
    const char *host = url_after_scheme(hook->url), *end, *dot, *ns_end, *port;
    int port_len;

    if (!host || (hook->type != HOOK_CONFIRM_ROLLOUT && hook->type != HOOK_CONFIRM_PROMOTION &&
                  hook->type != HOOK_CONFIRM_TRAFFIC_INCREASE))
        return false;
    end = host + strcspn(host, "/:");
    dot = memchr(host, '.', (size_t)(end - host));
    port = *end == ':' ? end + 1 : strcmp(scheme, "http") == 0 ? "80" : "443";
    port_len = (int)strcspn(port, "/");
    if (!dot || strcmp(end + strcspn(end, "/"), "/gate/check") != 0)
        return false;
    /* Both become part of a path at the API server, which gets the viewer's credentials. */
    if (dot == host || host + strspn(host, HOST_CHARACTERS) != end || port_len == 0 ||
        (int)strspn(port, "0123456789") != port_len)
        return false;
    ns_end = dot + 1 + strcspn(dot + 1, ".:/");
    if (ns_end == dot + 1 || (*ns_end == '.' && strncmp(ns_end, ".svc", 4) != 0) ||
        strspn(host, "0123456789.") == (size_t)(end - host))
        return false;
    ret_place->ns = arena_strndup(arena, dot + 1, (size_t)(ns_end - dot - 1));
    ret_place->service =
        arena_printf(arena, "%s:%.*s:%.*s", scheme, (int)(dot - host), host, port_len, port);
    return ret_place->ns && ret_place->service;
}

bool gate_has_token(struct arena *arena, const struct hook_spec *hook)
{
    const char *after = url_after_scheme(hook->url), *host = after ? after : "";
    const char *at = memchr(host, '@', strcspn(host, "/"));
    struct hook_spec plain = *hook;
    struct gate_place unused;

    if (at == NULL)
        return false;
    plain.url = arena_printf(arena, "%.*s%s", (int)(host - hook->url), hook->url, at + 1);
    return plain.url != NULL && gate_find(arena, &plain, &unused);
}

const char *gate_path(struct arena *arena, const struct hook_spec *hook, const char *verb)
{
    struct gate_place place = {0};

    if (!gate_find(arena, hook, &place))
        return NULL;
    return arena_printf(arena, "/api/v1/namespaces/%s/services/%s/proxy/gate/%s", place.ns,
                        place.service, verb);
}

static cJSON *gate_body(const struct outlook *o)
{
    const cJSON *metadata = json_get(o->object, "metadata");

    return build_object("name", build_str(json_text(metadata, "name")), "namespace",
                        build_str(json_text(metadata, "namespace")), NULL);
}

/*
 * Return which release a gate can be opened once for: "this", "next", or NULL for none. Webhooks
 * get the checksum of the release that started last, so the checksum for later gates is not known
 * until the release starts.
 */
const char *gate_once_for(const struct outlook *o, uint32_t gate)
{
    bool waits = outlook_awaits_start(o);

    if (o->canary.spec.analysis.hooks[gate].type == HOOK_CONFIRM_ROLLOUT)
        return waits ? "this" : "next";
    return phase_moves(o->status.phase) && !waits ? "this" : NULL;
}

uint32_t gate_by_name(const struct outlook *o, const char *name)
{
    const struct analysis_spec *an = &o->canary.spec.analysis;
    uint32_t found = an->hook_count;

    for (uint32_t i = 0; i < an->hook_count; i++) {
        if (strcmp(an->hooks[i].name, name) != 0)
            continue;
        if (action_fits(o, ACTION_OPEN, i) && is_same_text(gate_once_for(o, i), "this"))
            return i;
        if (!action_fits(o, ACTION_OPEN, found))
            found = i;
    }
    return found;
}

/*
 * Return when a release calls this gate, as the load tester's field `onlyAt` names it: "start" for
 * confirm-rollout, or else "analysis".
 */
static const char *gate_part(const struct outlook *o, uint32_t gate)
{
    return o->canary.spec.analysis.hooks[gate].type == HOOK_CONFIRM_ROLLOUT ? "start" : "analysis";
}

/*
 * Does the approval for one release in the load tester's `answer` let this gate pass? An approval
 * also covers a retry of the version that it names.
 */
static bool approval_applies(const struct outlook *o, uint32_t gate, const cJSON *answer)
{
    const char *once = gate_once_for(o, gate), *part = gate_part(o, gate);
    const char *revision = json_str(answer, "onlyRevision");
    char checksum[16];

    checksum_read(o->object, checksum);
    if (strcmp(json_text(answer, "onlyFor"), checksum) != 0 ||
        strcmp(json_str_or(answer, "onlyAt", part), part) != 0)
        return false;
    if (once == NULL && revision == NULL) /* an older load tester compares only the checksum */
        return o->status.phase == PHASE_FAILED;
    if (once == NULL)
        return o->status.phase != PHASE_SUCCEEDED && is_same_text(revision, o->release);
    return revision == NULL || (strcmp(once, "this") == 0 && strcmp(revision, o->release) == 0);
}

/*
 * Would an approval of this gate replace one that the running release, or the next one, still
 * needs? Only a load tester that keeps a single approval answers with that of the other part.
 */
static bool cancels_other_approval(const struct outlook *o, uint32_t gate, const cJSON *answer)
{
    const char *part = gate_part(o, gate);
    char checksum[16];

    checksum_read(o->object, checksum);
    return phase_moves(o->status.phase) && !outlook_awaits_start(o) &&
           strcmp(json_text(answer, "onlyFor"), checksum) == 0 &&
           strcmp(json_str_or(answer, "onlyAt", part), part) != 0;
}

/* Has the load tester itself answered 403, as it does for a namespace that it does not serve? */
static bool is_unserved(const struct kube_error *error)
{
    return error->code == 403 && error->vague && ends_with(error->message, "Forbidden");
}

struct gate_answer gate_ask(const struct outlook *o, struct kube_client *kube, uint32_t gate)
{
    const struct hook_spec *hook = &o->canary.spec.analysis.hooks[gate];
    const char *path = gate_path(o->arena, hook, "state");
    cJSON *body = gate_body(o), *answer = NULL;
    struct kube_client *hurried = kube_client_hurried(kube, GATE_WAIT_MS);
    struct gate_answer got = {.state = GATE_UNKNOWN};
    struct kube_error error = {0};

    build_set(body, "revision", build_str(o->release));
    build_set(body, "onlyAt", build_str(gate_part(o, gate)));
    if (path && kube_post_path(hurried ? hurried : kube, path, body, &answer, &error) == 0 &&
        cJSON_IsBool(json_get(answer, "open"))) {
        got.state = json_bool(answer, "open", false) ? GATE_OPEN : GATE_CLOSED;
        if (got.state == GATE_OPEN && json_str(answer, "onlyFor"))
            got.state = approval_applies(o, gate, answer) ? GATE_OPEN_ONCE : GATE_CLOSED;
        if (hook->type == HOOK_CONFIRM_ROLLOUT && !json_bool(answer, "comparesRevision", false))
            got.warning = "upgrade the load tester: with this older one, an approval for one "
                          "release can also start a later version";
        else if (cancels_other_approval(o, gate, answer))
            got.warning = "upgrade the load tester: with this older one, an approval for one "
                          "release cancels the approval that the other gate has";
    } else if (error.reason == KUBE_TRANSPORT || error.reason == KUBE_TIMEOUT ||
               error.reason == KUBE_SERVER) {
        got.is_silent = true;
        got.warning = "the load tester does not answer in time; if the gate does not open, check "
                      "that the load tester runs and that its NetworkPolicy admits the API server";
    } else if (is_unserved(&error)) {
        got.warning = DENIED_NAMESPACE;
    } else if (error.code == 401 && error.vague) {
        got.warning = DENIED_TOKEN;
    } else if (error.code == 401 || error.code == 403) {
        got.warning = arena_printf(o->arena, "the gate's state cannot be read: %s", error.message);
    } else {
        got.warning = "the load tester does not report its gates; if it is Flagger's, it opens "
                      "them for every release, so upgrade it to Coalmine's";
    }
    json_free(answer);
    json_free(body);
    kube_client_free(hurried);
    return got;
}

bool gate_has_opened(const struct outlook *o, struct kube_client *kube)
{
    const uint32_t gate = outlook_closed_gate(o);

    return action_fits(o, ACTION_OPEN, gate) && gate_ask(o, kube, gate).state >= GATE_OPEN_ONCE;
}

/*
 * Ask the load tester what a request must be signed with. The texts are in the outlook's arena, and
 * NULL if it wants no signature or does not answer.
 */
static struct challenge ask_for_challenge(const struct outlook *o, struct kube_client *kube,
                                          const struct hook_spec *hook)
{
    const char *path = gate_path(o->arena, hook, "state");
    cJSON *body = gate_body(o), *answer = NULL;
    struct challenge challenge = {0};
    struct kube_error error = {0};

    if (path && kube_post_path(kube, path, body, &answer, &error) == 0 &&
        json_str(answer, "secret"))
        challenge = (struct challenge){arena_strdup(o->arena, json_text(answer, "secret")),
                                       arena_strdup(o->arena, json_text(answer, "time"))};
    json_free(answer);
    json_free(body);
    return challenge;
}

/* Return `path`, which leads to /gate/VERB, with the signature of `body`; or NULL with *reterr. */
static const char *with_signature(struct arena *arena, struct kube_client *kube,
                                  struct challenge challenge, const char *path, const char *verb,
                                  const cJSON *body, struct kube_error *reterr)
{
    char *text = json_print(body);
    const struct signed_request request = {"POST", arena_printf(arena, "/gate/%s", verb), text,
                                           text ? strlen(text) : 0};
    const char *why = "out of memory", *signature = NULL;

    if (text && request.path)
        signature = signature_for(arena, kube, challenge, &request, &why);
    free(text);
    if (signature)
        return arena_printf(arena, "%s?" SIGNATURE_PARAMETER "=%s", path, signature);
    reterr->reason = KUBE_FORBIDDEN;
    snprintf(reterr->message, sizeof reterr->message, "%s", why);
    return NULL;
}

int gate_turn(const struct outlook *o, struct kube_client *user, struct kube_client *own,
              uint32_t gate, enum action a, bool once, struct kube_error *reterr)
{
    const struct hook_spec *hook = &o->canary.spec.analysis.hooks[gate];
    const char *path = gate_path(o->arena, hook, action_name(a));
    const struct challenge challenge = ask_for_challenge(o, user, hook);
    cJSON *body = gate_body(o);
    char checksum[16];
    int rc;

    if (once) {
        checksum_read(o->object, checksum);
        build_set(body, "onlyFor", build_str(checksum));
        build_set(body, "onlyAt", build_str(gate_part(o, gate)));
        if (is_same_text(gate_once_for(o, gate), "this"))
            build_set(body, "onlyRevision", build_given(o->release));
    }
    if (path && challenge.secret)
        path = with_signature(o->arena, own, challenge, path, action_name(a), body, reterr);
    rc = path ? kube_post_path(user, path, body, NULL, reterr) : -EINVAL;
    if (rc != 0 && is_unserved(reterr))
        snprintf(reterr->message, sizeof reterr->message, DENIED_NAMESPACE);
    json_free(body);
    return rc;
}

/* ---- what a gate opens ---- */

/* Does the webhook `other` ask the same load tester as `gate`, which keeps one gate for both? */
static bool shares_gate(const struct outlook *o, uint32_t gate, const struct hook_spec *other)
{
    struct hook_spec as_gate = *other;

    as_gate.type = HOOK_CONFIRM_PROMOTION;
    return is_same_text(gate_path(o->arena, &o->canary.spec.analysis.hooks[gate], "check"),
                        gate_path(o->arena, &as_gate, "check"));
}

static const char *subject_of(const struct outlook *o, const struct hook_spec *hook)
{
    if (hook->type == HOOK_CONFIRM_ROLLOUT)
        return outlook_awaits_start(o) ? "the release" : "the next release";
    if (hook->type == HOOK_CONFIRM_TRAFFIC_INCREASE)
        return "more traffic";
    if (hook->type == HOOK_CONFIRM_PROMOTION)
        return "the promotion";
    return or_no_memory(arena_printf(o->arena, "webhook %s", hook->name));
}

enum { AT_START = 1, IN_ANALYSIS = 2 };

/* List what the load tester of `gate` holds back in these `parts` of a release; "" = nothing. */
static const char *list_subjects(const struct outlook *o, uint32_t gate, unsigned parts)
{
    const struct analysis_spec *an = &o->canary.spec.analysis;
    cJSON *subjects = build_list(NULL);
    const char *text = "";

    for (const struct hook_spec *hook = an->hooks; hook < an->hooks + an->hook_count; hook++) {
        if ((parts & (hook->type == HOOK_CONFIRM_ROLLOUT ? AT_START : IN_ANALYSIS)) &&
            shares_gate(o, gate, hook))
            build_append_once(subjects, build_str(subject_of(o, hook)));
    }
    for (const cJSON *s = subjects->child; s != NULL; s = s->next)
        text = or_no_memory(arena_printf(o->arena, "%s%s%s", text,
                                         !*text ? "" : s->next ? ", " : " and ", s->valuestring));
    json_free(subjects);
    return text;
}

const char *gate_effect(const struct outlook *o, uint32_t gate, bool open)
{
    const unsigned all = AT_START | IN_ANALYSIS;
    const unsigned own =
        o->canary.spec.analysis.hooks[gate].type == HOOK_CONFIRM_ROLLOUT ? AT_START : IN_ANALYSIS;
    const char *others = list_subjects(o, gate, all & ~own);

    if (!open || !*others || gate_once_for(o, gate) == NULL)
        return arena_printf(o->arena, "%s %s", open ? "approves" : "blocks",
                            list_subjects(o, gate, all));
    return arena_printf(o->arena, "approves %s; if opened for every release, also %s",
                        list_subjects(o, gate, own), others);
}
