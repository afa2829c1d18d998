/*
 * adapters/base/losses.h — what an application loses when a Canary takes it over.
 *
 * A new Canary stops for a loss only if the application serves without it. Every other loss gets an
 * alert, and the Canary is installed.
 */
#ifndef COALMINE_BASE_LOSSES_H
#define COALMINE_BASE_LOSSES_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>

#include "adapters/base/json.h"

enum loss_effect {
    LOSS_STOPS,    /* the objects prove the loss, and an ordinary edit prevents it */
    LOSS_ALERTS,   /* the loss is likely, or production is unharmed */
    LOSS_POSSIBLE, /* it depends on what the objects do not show; only a review reports it */
    LOSS_UNKNOWN   /* some objects could not be read; this gets no alert */
};

/* Names one of the user's objects. {0} is the Canary. */
struct loss_object {
    const char *kind, *ns, *name;
};
/* The result borrows from `object`. */
struct loss_object loss_object_of(const cJSON *object);

/* What a rule says about a loss, apart from the description. */
struct loss_report {
    enum loss_effect effect;
    const char *reason;        /* of its Event, such as "PolicyLost" */
    const char *rule;          /* the id under which `check` reports it, such as "CM737" */
    struct loss_object object; /* `check` reports it at the line of this object's `field` */
    const char *field;         /* such as ".spec.targetRefs[0].name"; NULL = the object's name */
    const char *edit;          /* what prevents the loss */
    const char *hint;          /* what `check` says in place of `edit`; may be NULL */
};

/* The list owns all texts of a loss, except `reason` and `rule`. */
struct takeover_loss {
    enum loss_effect effect;
    const char *reason;
    char *text;       /* the description and the edit, for an Event */
    const char *rule; /* NULL after losses_add(), and so are the following members */
    char *what, *hint;
    char *kind, *ns, *name, *field; /* as in struct loss_report */
};

/* {0} is an empty list. It holds each text once. */
struct losses {
    struct takeover_loss *items;
    size_t count;
    bool keeps_each_place; /* hold a text once for each object and field */
};

/* Add a loss that a rule has found. `format` describes it, and names the object. */
void losses_report(struct losses *l, const struct loss_report *report, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void losses_reportv(struct losses *l, const struct loss_report *report, const char *format,
                    va_list args) __attribute__((format(printf, 3, 0)));
/* Add a loss that has no place in the user's files, such as a missing permission. */
void losses_add(struct losses *l, enum loss_effect effect, const char *reason, const char *format,
                ...) __attribute__((format(printf, 4, 5)));
void losses_add_all(struct losses *to, const struct losses *from);
/* Return the text of the first loss with LOSS_STOPS, or NULL. */
const char *losses_first_stop(const struct losses *l);
void losses_release(struct losses *l);

#endif
