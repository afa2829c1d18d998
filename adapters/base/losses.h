/*
 * adapters/base/losses.h — what an application loses when a Canary takes it over.
 *
 * A new Canary stops for a loss only if the application serves without it. Every other loss gets an
 * alert, and the Canary is installed.
 */
#ifndef COALMINE_BASE_LOSSES_H
#define COALMINE_BASE_LOSSES_H

#include <stdbool.h>
#include <stddef.h>

enum loss_effect {
    LOSS_STOPS,  /* the objects prove the loss, and an ordinary edit prevents it */
    LOSS_ALERTS, /* the loss is likely, or production is unharmed */
    LOSS_UNKNOWN /* some objects could not be read; this gets no alert */
};

struct takeover_loss {
    enum loss_effect effect;
    const char *reason; /* of its Event, such as "PolicyLost" */
    char *text;         /* names the object and the edit */
};

/* {0} is an empty list. */
struct losses {
    struct takeover_loss *items;
    size_t count;
};

/* Add a loss, unless the list has the same text already. `reason` is not copied. */
void losses_add(struct losses *l, enum loss_effect effect, const char *reason, const char *format,
                ...) __attribute__((format(printf, 4, 5)));
void losses_add_all(struct losses *to, const struct losses *from);
/* Return the text of the first loss with LOSS_STOPS, or NULL. */
const char *losses_first_stop(const struct losses *l);
void losses_release(struct losses *l);

#endif
