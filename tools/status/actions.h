/*
 * tools/status/actions.h — what a person can do to a rollout: which of it makes sense now, and what
 * it would do, in words that stand on the button.
 */
#ifndef COALMINE_STATUS_ACTIONS_H
#define COALMINE_STATUS_ACTIONS_H

#include "tools/status/access.h"
#include "tools/status/outlook.h"

enum action {
    ACTION_PROMOTE,
    ACTION_ABORT,
    ACTION_RETRY,
    ACTION_PAUSE,
    ACTION_RESUME,
    ACTION_APPROVE, /* a manual step */
    ACTION_OPEN,    /* a gate */
    ACTION_CLOSE,
    ACTION_COUNT
};
const char *action_name(enum action a); /* "promote" */
bool action_find(const char *name, enum action *ret_action);

/*
 * Check whether the action makes sense in the Canary's current state. `gate` is the index of the
 * webhook, for ACTION_OPEN and ACTION_CLOSE.
 */
bool action_fits(const struct outlook *o, enum action a, uint32_t gate);
/* Describe the Canary's state, to explain a refused action: "the release is Failed, and paused". */
const char *action_why_not(const struct outlook *o);
/* Return advice on what to do instead of a refused action, without a full stop. */
const char *action_instead(const struct outlook *o, enum action a);
/*
 * Describe what the action would do, such as "skips 3 checks: 30% → 100%". The text lives as long
 * as the outlook.
 */
const char *action_effect(const struct outlook *o, enum action a, uint32_t gate);
/* Return the RBAC permission that the action needs. */
struct access action_access(const struct outlook *o, enum action a, uint32_t gate);

/* Which release a gate lets through if it is opened once now: "this", "next", or NULL for none. */
const char *gate_once_for(const struct outlook *o, uint32_t gate);
/*
 * Find the webhook with this name. If several have it, prefer a gate, and above all one that can be
 * opened for the current release. Returns its index, or the number of webhooks.
 */
uint32_t gate_by_name(const struct outlook *o, const char *name);
/* The state of a gate. It is unknown with Flagger's load tester, which does not report it. */
enum gate_state { GATE_UNKNOWN, GATE_CLOSED, GATE_OPEN_ONCE, GATE_OPEN };
struct gate_answer {
    enum gate_state state;
    const char *warning; /* why an approval for one release may cover more, or NULL */
    bool is_silent;      /* the load tester has not answered */
};
/* Ask the load tester for the state of a gate, and wait a few seconds for the answer. */
struct gate_answer gate_ask(const struct outlook *o, struct kube_client *kube, uint32_t gate);
/* Ask whether the gate that blocks the release is open by now. Returns false if none blocks it. */
bool gate_has_opened(const struct outlook *o, struct kube_client *kube);
/* Describe all that opening or closing a gate does. A load tester keeps one gate for a Canary. */
const char *gate_effect(const struct outlook *o, uint32_t gate, bool open);
/*
 * Open or close a gate, as a POST to the load tester's /gate/open or /gate/close would inside the
 * cluster. With `once`, the gate opens for one release only. Returns 0 or -Exxx.
 * `user` sends the request, and `own` reads the load tester's key. So behind a login, an approver
 * needs no access to that key, with which they could run commands.
 */
int gate_turn(const struct outlook *o, struct kube_client *user, struct kube_client *own,
              uint32_t gate, enum action a, bool once, struct kube_error *reterr);

/* A gate that a load tester in the cluster keeps, reached through the API server. */
struct gate_place {
    const char *ns, *service; /* "http:flagger-loadtester:80" */
};
/*
 * Find the load tester's Service from the URL of a gate. Returns false if the webhook is no gate,
 * or if its URL leads elsewhere; such a gate must be opened in its own service.
 */
bool gate_find(struct arena *arena, const struct hook_spec *hook, struct gate_place *ret_place);
/*
 * Is the webhook a gate of a load tester whose URL has a token? The API server's proxy does not
 * pass credentials on, so the dashboard cannot open it.
 */
bool gate_has_token(struct arena *arena, const struct hook_spec *hook);
#define GATE_TOKEN_TEXT                                                                            \
    "its load tester needs a token, which the dashboard cannot send: post to /gate/open with "     \
    "that token from inside the cluster (docs/reference/load-tester.md)"
/*
 * Return the API server's proxy path to /gate/VERB of the webhook's load tester. Returns NULL if
 * the webhook is not a gate at a load tester in the cluster.
 */
const char *gate_path(struct arena *arena, const struct hook_spec *hook, const char *verb);

#endif
