/*
 * sim/world_parts.h — what the files of the world share. Internal.
 */
#ifndef COALMINE_SIM_WORLD_PARTS_H
#define COALMINE_SIM_WORLD_PARTS_H

#include <string.h>

#include "engine/text.h"
#include "sim/world.h"

/* Streams of random numbers of a rollout: the first of each kind. */
enum { STREAM_FAULTS = 1000, STREAM_HOOKS = 2000, STREAM_METRICS = 3000 };

/* The text of an answer is made in the world's buffer. */
static inline struct text text_begin(struct world *w)
{
    struct text t;

    text_init(&t, w->text, sizeof w->text);
    return t;
}

static inline void text_end(struct world *w, const struct text *t, struct answer *out)
{
    out->text = w->text;
    out->text_len = (uint32_t)(t->len < t->cap ? t->len : t->cap - 1);
}

static inline void answer_text(struct answer *out, const char *text)
{
    out->text = text;
    out->text_len = text ? (uint32_t)strlen(text) : 0;
}

/* ---- world_pods.c ---- */

/* The workload is to have `desired` pods of `revision`. */
void side_set(struct world *w, struct side *s, revision_t revision, int32_t desired);
/* It has had them for ever. */
void side_settle(struct world *w, struct side *s, revision_t revision, int32_t desired);
/* Does any of its pods serve? */
bool side_up(const struct world *w, const struct side *s);
/* ASK_PRIMARY_READY or ASK_CANARY_READY. */
void world_answer_ready(struct world *w, bool primary, struct answer *out);

/* ---- world_capacity.c ---- */

/* Request the pods for the canary's next step. */
void world_grow_ahead(struct world *w);
void world_answer_capacity(struct world *w, const struct ask *ask, struct answer *out);

/* ---- world_outside.c ---- */

/* Call a webhook: the answer, and how long it takes. */
ms_t world_answer_hook(struct world *w, const struct ask *ask, struct answer *out);
/* Ask a metric server. */
void world_answer_metric(struct world *w, const struct ask *ask, struct answer *out);
/* The words before the error of a built-in check. */
void world_prefix_builtin(struct world *w, const struct ask *ask, struct answer *out);

#endif
