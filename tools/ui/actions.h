/*
 * tools/ui/actions.h — what a person can do to a rollout: which of it makes sense now, and what
 * it would do, in words that stand on the button.
 */
#ifndef COALMINE_UI_ACTIONS_H
#define COALMINE_UI_ACTIONS_H

#include "tools/ui/access.h"
#include "tools/ui/outlook.h"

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

/* Does it make sense now? `gate` = index of the webhook, for ACTION_OPEN and ACTION_CLOSE. */
bool action_fits(const struct outlook *o, enum action a, uint32_t gate);
/* The state in which an action does not fit: "the release is Failed, and paused". */
const char *action_why_not(const struct outlook *o);
/* What works instead of a command that does not fit: a sentence without its full stop. */
const char *action_instead(const struct outlook *o, enum action a);
/* What it would do: "skips 3 checks: 30% → 100%". In the outlook's arena. */
const char *action_effect(const struct outlook *o, enum action a, uint32_t gate);
/* The right that it takes. */
struct access action_access(const struct outlook *o, enum action a, uint32_t gate);

/* Which release a gate lets through if it is opened once now: "this", "next", or NULL for none. */
const char *gate_once_for(const struct outlook *o, uint32_t gate);
/* What is known of a gate: Flagger's load tester does not tell. */
enum gate_state { GATE_UNKNOWN, GATE_CLOSED, GATE_OPEN_ONCE, GATE_OPEN };
/* Asks the load tester, and waits. */
enum gate_state gate_ask(const struct outlook *o, struct kube_client *kube, uint32_t gate);
/* Open or close it, as `curl -d '{"name": …, "namespace": …}' http://loadtester/gate/open` would
 * from inside. `once`: for the release at hand alone. 0 or -Exxx. */
int gate_turn(const struct outlook *o, struct kube_client *kube, uint32_t gate, enum action a,
              bool once, struct kube_error *reterr);

/* A gate that a load tester in the cluster keeps, reached through the API server. */
struct gate_place {
    const char *ns, *service; /* "http:flagger-loadtester:80" */
};
/* False when its URL leads elsewhere: such a gate is opened by whoever keeps it. */
bool gate_find(struct arena *arena, const struct hook_spec *hook, struct gate_place *ret_place);
/* The path of /gate/VERB in the API server's proxy; NULL where gate_find fails. */
const char *gate_path(struct arena *arena, const struct hook_spec *hook, const char *verb);

#endif
