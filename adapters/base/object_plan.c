#include "adapters/base/object_plan.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

const char *write_verb_name(enum write_verb verb)
{
    switch (verb) {
    case WRITE_POST:
        return "POST";
    case WRITE_PUT:
        return "PUT";
    case WRITE_PATCH:
        return "PATCH";
    case WRITE_DELETE:
    default:
        return "DELETE";
    }
}

void plan_open(struct object_plan *p, const struct object_reader *reader, const char *ns)
{
    *p = (struct object_plan){.reader = reader, .ns = ns};
}

void plan_release(struct object_plan *p)
{
    for (size_t i = 0; i < p->count; i++) {
        free(p->writes[i].ns);
        free(p->writes[i].name);
        free(p->writes[i].before);
        free(p->writes[i].after);
        json_free(p->writes[i].object);
    }
    free(p->writes);
    strbuf_release(&p->error);
    strbuf_release(&p->log);
    strbuf_release(&p->event);
    strbuf_release(&p->warning);
    strbuf_release(&p->prefix);
    strbuf_release(&p->api_error);
    free(p->cookies.session);
    free(p->cookies.previous);
    free(p->cookies.primary);
    memset(p, 0, sizeof(*p));
}

int plan_get_in(struct object_plan *p, const struct resource *r, const char *ns, const char *name,
                cJSON **ret_object)
{
    int code;

    strbuf_clear(&p->api_error);
    code = p->reader->get(p->reader->self, r, r->cluster_scoped ? "" : ns, name, ret_object,
                          &p->api_error);
    if (code == 0 && !cJSON_IsObject(*ret_object)) {
        json_free(*ret_object);
        *ret_object = NULL;
        strbuf_addf(&p->api_error, "the answer for %s \"%s\" is not an object", r->plural, name);
        return -EBADMSG;
    }
    return code;
}

int plan_get(struct object_plan *p, const struct resource *r, const char *name, cJSON **ret_object)
{
    return plan_get_in(p, r, p->ns, name, ret_object);
}

const char *plan_api_error(const struct object_plan *p)
{
    return strbuf_str(&p->api_error);
}

void plan_prefix(struct object_plan *p, const char *text)
{
    strbuf_clear(&p->prefix);
    strbuf_adds(&p->prefix, text);
}

int plan_fail(struct object_plan *p, int code, const char *format, ...)
{
    va_list args;

    strbuf_clear(&p->error);
    strbuf_adds(&p->error, strbuf_str(&p->prefix));
    va_start(args, format);
    strbuf_addv(&p->error, format, args);
    va_end(args);
    p->code = code;
    return code;
}

struct object_write *plan_update(struct object_plan *p, const struct resource *r, const cJSON *live,
                                 cJSON *patch)
{
    const char *name = json_text(json_get(live, "metadata"), "name");
    cJSON *changed = json_merge_patch(json_copy(live), patch);

    json_free(patch);
    return plan_write(p, WRITE_PUT, r, name, changed, "updating %s %s.%s failed: ", r->kind, name,
                      p->ns);
}

void plan_log(struct object_plan *p, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    strbuf_addv(&p->log, format, args);
    va_end(args);
    strbuf_addc(&p->log, '\n');
}

static struct object_write *next_write(struct object_plan *p)
{
    if (p->count == p->cap) {
        p->cap = p->cap == 0 ? 4 : p->cap * 2;
        p->writes = realloc(p->writes, p->cap * sizeof(*p->writes));
        if (p->writes == NULL)
            abort(); /* as json_build.h does, for its reason */
    }
    return &p->writes[p->count++];
}

struct object_write *plan_write(struct object_plan *p, enum write_verb verb,
                                const struct resource *r, const char *name, cJSON *object,
                                const char *format, ...)
{
    struct object_write *w = next_write(p);
    struct strbuf before = STRBUF_INIT;
    va_list args;

    strbuf_adds(&before, strbuf_str(&p->prefix));
    va_start(args, format);
    strbuf_addv(&before, format, args);
    va_end(args);
    if (before.failed)
        abort();
    *w = (struct object_write){
        .verb = verb,
        .resource = r,
        .ns = build_dup(r->cluster_scoped ? "" : p->ns),
        .name = build_dup(name),
        .object = object,
        .before = strbuf_detach(&before),
    };
    return w;
}

cJSON *owner_references(const cJSON *canary)
{
    const cJSON *metadata = json_get(canary, "metadata");

    return build_list(build_object("apiVersion", build_str("flagger.app/v1beta1"), "kind",
                                   build_str("Canary"), "name",
                                   build_str(json_text(metadata, "name")), "uid",
                                   build_str(json_text(metadata, "uid")), "controller",
                                   build_bool(true), "blockOwnerDeletion", build_bool(true), NULL),
                      NULL);
}

const cJSON *controller_of(const cJSON *object)
{
    const cJSON *owner;

    cJSON_ArrayForEach(owner, json_at(object, "metadata", "ownerReferences", NULL))
    {
        if (json_bool(owner, "controller", false))
            return owner;
    }
    return NULL;
}

bool canary_is_begun(const cJSON *canary)
{
    const cJSON *status = json_get(canary, "status");

    return json_get(status, "conditions") != NULL &&
           (*json_text(status, "phase") != '\0' || condition_find(status, "InSync") == NULL);
}

bool canary_is_installed(const cJSON *canary)
{
    const char *phase = json_text(json_get(canary, "status"), "phase");

    return *phase && strcmp(phase, "Initializing") != 0;
}

bool object_has_canary(const cJSON *object)
{
    const cJSON *owners = json_at(object, "metadata", "ownerReferences", NULL);

    for (const cJSON *o = owners ? owners->child : NULL; o; o = o->next) {
        if (strcmp(json_text(o, "kind"), "Canary") == 0)
            return true;
    }
    return false;
}

int plan_leave(struct object_plan *p, const struct resource *r, const char *name)
{
    return plan_fail(p, -EEXIST,
                     "%s %s.%s is there, was not made for this Canary, and is left alone: one of "
                     "the two needs another name",
                     r->kind, name, p->ns);
}

void write_error(const struct object_write *w, const char *message, struct strbuf *reterr_text)
{
    strbuf_addf(reterr_text, "%s%s%s", w->before, message, w->after != NULL ? w->after : "");
}

int plan_apply(const struct object_plan *p, const struct object_writer *writer,
               struct strbuf *reterr_text)
{
    for (size_t i = 0; i < p->count; i++) {
        const struct object_write *w = &p->writes[i];
        struct strbuf message = STRBUF_INIT;
        int code = writer->write(writer->self, w, &message);

        if (code != 0)
            write_error(w, strbuf_str(&message), reterr_text);
        strbuf_release(&message);
        if (code != 0)
            return code;
    }
    if (p->code != 0)
        strbuf_adds(reterr_text, strbuf_str(&p->error));
    return p->code;
}
