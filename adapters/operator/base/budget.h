/*
 * adapters/operator/base/budget.h — one budget for the large things that ticks hold: whole
 * ConfigMaps and Secrets, and the responses of metric servers.
 *
 * A tick claims bytes before it reads a config, and may have to wait for them. It waits only while
 * it holds nothing, so every tick finishes. Checks, aborts and rollbacks never wait. Their bytes
 * count all the same, and so make installations and promotions wait.
 *
 * An installed Canary also reads edited configs and looks after its copies. One such claim always
 * fits, because a revert or a repair would otherwise queue behind installations and promotions.
 */
#ifndef COALMINE_OPERATOR_BASE_BUDGET_H
#define COALMINE_OPERATOR_BASE_BUDGET_H

#include <stddef.h>

#include "adapters/http/task.h"

struct controller;
struct op_tick;

/* Bytes that a tick holds or waits for. A small claim is in no list. */
struct claim_of_bytes {
    const char *ns;
    size_t bytes;
    bool is_response;
    bool is_upkeep; /* for configs, but for neither an installation nor a promotion */
    struct claim_of_bytes *next;
};

struct budget {
    struct claim_of_bytes *held, *waiting;
    struct cond freed;
};

/* Claim room to read one config for its checksum. `size` is its last known size, or 0. */
void budget_claim_checksum(struct op_tick *t, size_t size);
/* Claim room to copy or edit all configs whose checksums the tick has read. */
void budget_claim_copies(struct op_tick *t);
/*
 * The same before a promotion, while the tick's second task looks after the pods. Returns false if
 * a command or a rollback has ended the wait. The tick has its room in both cases.
 */
[[nodiscard]] bool budget_claim_promotion(struct op_tick *t);
/* Give the tick's room for configs back. It need not have any. */
void budget_release_configs(struct op_tick *t);

/*
 * May a response grow to `len` bytes? A small one always may, and so may the only large one of its
 * namespace. No namespace can take another's room, so none delays another's rollback.
 */
[[nodiscard]] bool budget_grow_response(struct controller *o, struct claim_of_bytes *c, size_t len);
void budget_release(struct controller *o, struct claim_of_bytes *c);

/*
 * Do so many ticks wait, in all or in this namespace, that no tick should begin that may wait? For
 * an installed Canary, waiting installations and promotions do not count.
 */
bool budget_is_crowded(const struct controller *o, const char *ns, bool is_installed);

#endif
