/*
 * engine/tick/procedure.h — coroutines that suspend at each ask, and resume with its answer.
 *
 *     static flow_t stop_canary(struct tick *t)
 *     {
 *         RESUMABLE(t) {
 *             if (t->s->has_autoscaler)
 *                 MUST(ASK_SCALER_PAUSE);
 *             MUST(ASK_SCALE_ZERO);
 *         }
 *         return NEXT;
 *     }
 *
 * At an ask, each procedure on the way stores its line in rollout.calls and returns. With the
 * answer the tick is called again, and each procedure jumps back to its line. Three rules follow:
 *
 *   - A local variable does not survive an ask: those above RESUMABLE are computed again, and so
 *     are the arguments of a call. After an ask, use only locals that point into the rollout or
 *     come from the spec alone. Keep other values in the rollout.
 *   - Do not write a `switch` inside RESUMABLE, nor two of these macros in one line.
 *   - Call a procedure only through CALL, TRY or RETURN.
 *
 * scripts/procedures.pl checks these rules.
 */
#ifndef COALMINE_ENGINE_TICK_PROCEDURE_H
#define COALMINE_ENGINE_TICK_PROCEDURE_H

#include <assert.h>

#include "engine/engine.h"

/* What a procedure tells its caller. */
typedef int flow_t;
enum {
    NEXT,  /* it is done, and the tick goes on */
    END,   /* the tick ends here; only the wrap-up follows */
    ASKED, /* it waits for an answer */
};

/* The context of a tick from one answer to the next ask. Longer-lived state is in the rollout. */
struct tick {
    struct rollout *r;
    const struct spec *s;
    const struct answer *a; /* the answer to the last ask */
    struct step *out;
};

/* Complete the ask and give it a new id (engine/engine.c). */
void open_ask(struct tick *t, enum ask_kind kind);

static inline flow_t stop_at(struct tick *t, uint16_t line)
{
    struct calls *calls = &t->r->calls;

    assert(calls->depth < CALL_DEPTH_MAX);
    calls->lines[calls->depth++] = line;
    return ASKED;
}

/* The line at which this procedure has stopped, or 0 if it begins. */
static inline uint16_t resume_line(struct tick *t)
{
    struct calls *calls = &t->r->calls;
    uint16_t line;

    if (calls->depth == 0)
        return 0;
    line = calls->lines[--calls->depth];
    calls->lines[calls->depth] = 0;
    return line;
}

/* clang-format off */
#define RESUMABLE(t) switch (resume_line(t)) case 0:

/* Ask the driver. Afterwards t->a is its answer. */
#define ASK(kind) ASK_AT(kind, __LINE__)
#define ASK_AT(kind, line) do { open_ask(t, kind); return stop_at(t, line); case line:; } while (0)

/* Ask, and end the tick with an Event if the answer is an error. */
#define MUST(kind) do { ASK(kind); if (failed(t)) return end_with_error(t); } while (0)

/* Run a procedure. If it ends the tick, so does the caller. */
#define CALL(procedure) CALL_AT(procedure, __LINE__)
#define CALL_AT(procedure, line) do { \
        flow_t flow_; \
        while ((flow_ = (procedure)) == ASKED) { return stop_at(t, line); case line:; } \
        if (flow_ == END) return END; \
    } while (0)

/* Run a procedure, and go on however it ends. */
#define TRY(procedure) CALL((procedure) == ASKED ? ASKED : NEXT)

/* Run a procedure, and return what it returns. */
#define RETURN(procedure) do { CALL(procedure); return NEXT; } while (0)
/* clang-format on */

#endif
