/*
 * adapters/operator/ask/losses.h — the search for what an application loses to its Canary.
 *
 * The same finders run before the first write of a new Canary, which they may stop, and after each
 * regular tick of an installed one. They only read. losses.c lists them.
 */
#ifndef COALMINE_OPERATOR_ASK_LOSSES_H
#define COALMINE_OPERATOR_ASK_LOSSES_H

#include "adapters/base/losses.h"
#include "adapters/operator/base/tick.h"

struct loss_search {
    struct op_tick *t;
    bool is_new;        /* the Canary has not taken the application over yet */
    bool is_incomplete; /* a kind is not listed yet, so the next tick may find more */
    bool awaits_list;   /* such a list is not overdue, so a new Canary waits without an alert */
    struct losses found;
};

/*
 * Return the watch of a kind, once it is listed. Returns NULL if the cluster lacks the kind, or if
 * the operator cannot list it; s->found then names the missing permission.
 */
struct feed *loss_search_feed(struct loss_search *s, const struct resource *kind);
/*
 * List the objects of a kind in `ns`, or everywhere if that is NULL. The caller frees the list. Any
 * change among them ends the Canary's rest.
 */
cJSON *loss_search_list(struct loss_search *s, const struct resource *kind, const char *ns);
/* Do the same outside of a search, for struct router_options. */
cJSON *cluster_list_optional(void *tick, const struct resource *kind, const char *ns);

/* Run all finders. The caller releases s->found. */
void loss_search_run(struct loss_search *s);
/* Does the application serve without this Canary? Only then may a loss stop it. */
bool application_serves_alone(struct op_tick *t);
/*
 * Fail `plan` with -EEXIST if a loss or a failing list stops this new Canary, or with -EBUSY while
 * a list may still come. Otherwise report its losses. From the creation of the primary until the
 * Service moves, only the lists count.
 */
int refuse_losses(struct op_tick *t, struct object_plan *plan);

/* routed_condition.c: Store the losses of a new Canary in the condition Routed, and alert. */
void routes_report_losses(struct op_tick *t, const struct losses *found);

#endif
