/*
 * adapters/base/object_plan.h — what is to be written to a cluster, worked out before anything is.
 *
 * A builder reads objects through the plan, adds writes to it and performs none. The caller
 * performs them with plan_apply(): the operator against the API, the renderer and the tests on a
 * map.
 */
#ifndef COALMINE_BASE_OBJECT_PLAN_H
#define COALMINE_BASE_OBJECT_PLAN_H

#include <stdint.h>

#include "adapters/base/json.h"
#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"

/* Where a builder reads. The operator answers from its caches or the API, a test from a map. */
struct object_reader {
    void *self;
    /*
     * A copy of the object, which the caller frees. `ns` is "" for cluster-scoped kinds. Returns 0;
     * -ENOENT with the server's message (`virtualservices.networking.istio.io "x" not found`) when
     * it does not exist; any other -Exxx with the server's message.
     */
    int (*get)(void *self, const struct resource *resource, const char *ns, const char *name,
               cJSON **ret_object, struct strbuf *reterr_text);
};

enum write_verb { WRITE_POST, WRITE_PUT, WRITE_PATCH, WRITE_DELETE };
const char *write_verb_name(enum write_verb verb);

/* One request to make. PUT carries the resourceVersion of the object it was built from. */
struct object_write {
    enum write_verb verb;
    const struct resource *resource;
    char *ns; /* "" for cluster-scoped kinds */
    char *name;
    /* POST, PUT: the whole object; PATCH: a merge patch; DELETE: the DeleteOptions */
    cJSON *object;
    char *before, *after; /* a failure reads: before, the server's message, after */
    bool optional;        /* the operator goes on without it, if it lacks the right */
};

/* Session cookies as `name=value`; "" = none. They are status fields of the Canary. */
struct session_cookies {
    char *session, *previous, *primary;
};

/*
 * Perform the writes in order and stop at the first that fails; only when all have succeeded does
 * `error` count. The cookies are the status values after the call whatever happens to the writes.
 */
struct object_plan {
    struct object_write *writes;
    size_t count, cap;
    int code;            /* 0, or -Exxx with `error` set */
    struct strbuf error; /* the text Flagger would put into the event */
    struct session_cookies cookies;
    bool cookies_changed;
    struct strbuf log; /* warnings without effect on the outcome, one a line */
    struct strbuf event; /* to announce once all writes have landed */
    struct strbuf warning; /* the same, as a Warning */

    /* for the builder */
    const struct object_reader *reader;
    const char *ns;          /* of the Canary, and of the objects that have a namespace */
    struct strbuf prefix;    /* before every error text */
    struct strbuf api_error; /* the message of the last read that failed */
};

/* Clears the plan, whatever it held. `reader` and `ns` are borrowed until the last write is
 * added. */
void plan_open(struct object_plan *p, const struct object_reader *reader, const char *ns);
void plan_release(struct object_plan *p);

/* 0 and the object (the caller's), or -Exxx with the message in plan_api_error(). */
int plan_get(struct object_plan *p, const struct resource *r, const char *name, cJSON **ret_object);
int plan_get_in(struct object_plan *p, const struct resource *r, const char *ns, const char *name,
                cJSON **ret_object);
const char *plan_api_error(const struct object_plan *p);
/* Put `text` before every error text from here on. */
void plan_prefix(struct object_plan *p, const char *text);
/* End with an error text; returns `code`, which is negative. */
int plan_fail(struct object_plan *p, int code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Add a write. Takes over `object`. The format makes the text before the API's message. */
struct object_write *plan_write(struct object_plan *p, enum write_verb verb,
                                const struct resource *r, const char *name, cJSON *object,
                                const char *format, ...) __attribute__((format(printf, 6, 7)));
/* Change `live` by a merge patch, which is taken over. It is sent as an update, because the
 * operator may update all that it makes, and patch only workloads. */
struct object_write *plan_update(struct object_plan *p, const struct resource *r, const cJSON *live,
                                 cJSON *patch);
void plan_log(struct object_plan *p, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The reference that makes the Canary the controller of an object. */
cJSON *owner_references(const cJSON *canary);
/* The reference to the controller of an object, or NULL. */
const cJSON *controller_of(const cJSON *object);

/* Has an operator taken it up? One that was invalid from the start has only InSync, which says so. */
bool canary_is_begun(const cJSON *canary);
/* Does its status say that it has a primary and Services? */
bool canary_is_installed(const cJSON *canary);
/* Was this object made for a Canary, whichever? */
bool object_has_canary(const cJSON *object);
/* Something else is called like an object that is to be made. -EEXIST, with a text that says so. */
int plan_leave(struct object_plan *p, const struct resource *r, const char *name);

/* Where writes go. */
struct object_writer {
    void *self;
    /* 0, or -Exxx with the server's message. -EAGAIN: the object moved on since it was read (409
     * Conflict). */
    int (*write)(void *self, const struct object_write *write, struct strbuf *reterr_text);
};

/* The text of a write that failed with this message of the server. */
void write_error(const struct object_write *w, const char *message, struct strbuf *reterr_text);
/* Perform the plan. Returns 0, or -Exxx with the text that Flagger would put into the event. */
int plan_apply(const struct object_plan *p, const struct object_writer *writer,
               struct strbuf *reterr_text);

#endif
