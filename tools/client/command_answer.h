/* tools/client/command_answer.h — waits for the operator's answer to a person's command. */
#ifndef COALMINE_CLIENT_COMMAND_ANSWER_H
#define COALMINE_CLIENT_COMMAND_ANSWER_H

#include "tools/args/args.h"
#include "adapters/base/arena.h"
#include "adapters/operator/operator.h"

struct command_answer {
    bool answered, refused;
    bool is_done;       /* it is known to be carried out */
    bool taken;         /* the operator has begun, however long the pods will take */
    bool rolls_back;    /* an abort has begun its rollback, which has not ended */
    bool has_failed;    /* the release is rolled back, or is rolling back */
    bool knows_pause, is_paused; /* the profile flagger-1.44 stores no pause */
    bool still_serves;  /* the failed version has kept traffic, because the primary is not ready */
    bool promotes;      /* a promotion has begun, and skips the rest of the analysis */
    bool is_replaced;   /* by another command */
    bool lacks_events;  /* the status says nothing about it, and Events cannot be listed */
    bool skips_events;  /* the status says nothing about it, and Events were not to be read */
    const char *images; /* of the release that the operator obeys it for; NULL = not known */
    const char *old_images; /* of the version before that release; NULL = not known */
    int share;              /* of the new version, in percent; -1 = no release with a share runs */
    const char *phase;  /* of the Canary at the last look; "" = not known */
    const char *group;  /* its group, or NULL */
    const char *said;   /* the operator's words, or why the Canary cannot be read; "" = none */
    bool is_unreadable; /* the user may not read the Canary */
};

/*
 * Read from --wait and --timeout how long to wait for an answer. Returns false after a usage error.
 */
bool command_patience(const struct args *args, int64_t *ret_ms);

/*
 * Return the newest Event that answers an earlier command, or NULL. The caller frees it. `name`
 * NULL means any Canary, and `ns` NULL any namespace.
 */
cJSON *command_last_answer(struct kube_client *kube, struct arena *arena, const char *ns,
                           const char *name);

/* Does an Event show that the operator has taken this command, which was sent at `sent_ms`? */
bool command_was_taken(struct kube_client *kube, struct arena *arena, const char *ns,
                       const char *name, const char *command, int64_t sent_ms);

struct command_sent {
    struct kube_client *kube;
    struct arena *arena;
    const char *ns, *name;
    const struct command_order *order;
    const cJSON *last_answer; /* from before the order was sent */
    bool skips_events;        /* read the answer only from the Canary */
};
/*
 * Wait up to `patience_ms` for the operator to answer the sent command. The result's texts are in
 * sent->arena.
 */
struct command_answer command_await(const struct command_sent *sent, int64_t patience_ms);

#endif
