/*
 * adapters/base/json_build.h — building JSON whole, or not at all.
 *
 * json.h returns an error where memory is out, for a half-made answer can be dropped. These
 * functions end the process, as a kill would: what they build is written to a cluster, where a
 * half-built object must never arrive. All state is in the Canary, and the next process goes on
 * from there.
 */
#ifndef COALMINE_BASE_JSON_BUILD_H
#define COALMINE_BASE_JSON_BUILD_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"

/* `memory`, which was just allocated. */
void *or_abort(void *memory);
/* Members as name, value, …, NULL. A NULL value leaves its member out. Values are taken over. */
cJSON *build_object(const char *name, ...);
/* Items up to NULL, taken over. */
cJSON *build_list(cJSON *first, ...);
cJSON *build_str(const char *s);   /* NULL gives NULL */
cJSON *build_given(const char *s); /* and so does "" */
cJSON *build_strf(const char *format, ...) __attribute__((format(printf, 1, 2)));
cJSON *build_int(int64_t value);
cJSON *build_bool(bool value);
cJSON *build_copy(const cJSON *v); /* NULL gives NULL */
/* json_own: what was read, to be changed. NULL gives NULL. */
cJSON *build_own(cJSON *v);
/* Set or replace a member; a NULL value, or an `object` that is none, does nothing. Takes over
 * `value`. */
void build_set(cJSON *object, const char *name, cJSON *value);
/* The same, but an empty value removes the member. */
void build_set_or_remove(cJSON *object, const char *name, cJSON *value);
void build_append(cJSON *list, cJSON *item);
void build_append_once(cJSON *list, cJSON *item); /* unless an equal one is there */
/* The member `name` as an object; anything else that stands there is replaced by {}. */
cJSON *build_child(cJSON *object, const char *name);
/* The first member of an object, or NULL when `v` is none. */
const cJSON *build_members(const cJSON *v);
char *build_text(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* One after the other. */
char *build_join(const char *a, const char *b);
char *build_dup(const char *s);
/* The members of an object in order of their names; the list is the caller's to free(). NULL when
 * empty. */
const cJSON **build_sorted(const cJSON *object, size_t *ret_count);

/* Equal maps of strings; absent, null and {} are the same. */
bool maps_equal(const cJSON *a, const cJSON *b);
bool json_is_empty(const cJSON *v); /* absent, null, [] or {} */
size_t json_count(const cJSON *v);  /* entries of a list or map; 0 when absent */
bool json_list_holds(const cJSON *list, const char *text);
/* Member `name` as text; "" when absent. */
const char *json_text(const cJSON *v, const char *name);
/* The condition of this type in the status of a Kubernetes object, or NULL. */
cJSON *condition_find(const cJSON *status, const char *type);

#endif
