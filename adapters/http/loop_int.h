/*
 * adapters/http/loop_int.h — what the loop and its HTTP clients share.
 *
 * Not for use outside adapters/http.
 */
#ifndef COALMINE_HTTP_LOOP_INT_H
#define COALMINE_HTTP_LOOP_INT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/http/loop.h"
#include "adapters/http/poller.h"

/* ---- loop.c: one watched descriptor ---- */

struct fd_watch;
/* `on_event` gets the events of poller.h. NULL, with errno, when it cannot be watched. */
struct fd_watch *loop_watch(struct loop *l, int fd, uint32_t events,
                            void (*on_event)(void *ctx, int fd, uint32_t events), void *ctx);
int loop_watch_change(struct loop *l, struct fd_watch *w, uint32_t events);
/* Before the descriptor is closed. */
void loop_watch_remove(struct loop *l, struct fd_watch *w);
int64_t loop_mono_ms(void *self);
struct loop_web *loop_web(const struct loop *l);

/* ---- loop_http.c: all HTTP clients of one loop ---- */

/* NULL when memory is out. */
struct loop_web *loop_web_new(struct loop *l, const struct loop_options *options);
/* No request may be under way. NULL is fine. */
void loop_web_free(struct loop_web *w);
/* When libcurl wants to be called next; INT64_MAX = never. */
int64_t loop_web_due_ms(const struct loop_web *w);
/* Call it where it wants to be called by now; whether it was. */
bool loop_web_act(struct loop_web *w);

#endif
