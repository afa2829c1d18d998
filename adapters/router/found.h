/*
 * adapters/router/found.h — objects that are not the Canary's alone: what stood there before it
 * came is given back when it goes, and the marks of other programs stay.
 *
 * Private to adapters/router. Two annotations carry what the next call has to know:
 * coalmine.dev/found   what an update took from an object that had been there before the Canary,
 *                      and checksums of spec.service and of kubectl's record at that time
 * coalmine.dev/given   what comes from the Canary, so that it can go (given.h)
 *
 * A Service that had no selector, or whose label a release has changed, is given back with the
 * target's selector. Without a checksum, a route keeps its current rules if its gateways, hosts,
 * paths or settings differ from the saved ones.
 */
#ifndef COALMINE_ROUTER_FOUND_H
#define COALMINE_ROUTER_FOUND_H

#include "adapters/router/build.h"
#include "adapters/router/given.h"

#define FOUND_ANNOTATION "coalmine.dev/found"

/* Note in `annotations` which of them and of `labels` the Canary asks for; nothing where it asks
 * for none. */
void given_note(const struct call *c, const cJSON *labels, cJSON *annotations);
/* Add what others wrote on the live object to the labels and annotations that it shall have. */
void marks_keep(const struct call *c, const cJSON *live, cJSON *labels, cJSON *annotations);
/* Record that this setting of the route comes from the Canary. call_annotations() writes that. */
void given_note_setting(struct call *c, const char *setting);
/*
 * If the record is all that `live` lacks of `labels` and `annotations`, return a copy of `live`
 * with that record. Otherwise return NULL.
 */
cJSON *given_record_alone(const cJSON *live, const cJSON *labels, const cJSON *annotations);

/* Has the operator left no note or mark on this object? So it is after it has been given back. */
bool found_has_no_marks(const cJSON *live);
/* Is this object still as somebody else made it? */
bool found_is_untouched(const struct call *c, const cJSON *live);

/*
 * Before an object is first written for this Canary: note in `annotations` the members of its spec
 * that change, and the values that its own labels and annotations lose; `marked`: to those of
 * spec.service.apex. Takes over `spec`; does nothing where the object is a Canary's own, or was
 * written before. A route is also protected from pruning.
 */
void found_note(const struct call *c, const cJSON *live, cJSON *spec, bool marked,
                cJSON *annotations);
/* The same for `object`, which takes the place of the live one and whose labels the Canary does not
 * set: the note alone is added. */
void found_note_alone(const struct call *c, const cJSON *live, cJSON *object);
/*
 * Before an edit of spec.service first changes the ports of the user's Service `live`, add them to
 * its note in `annotations`. A deletion restores them if that edit has been reverted.
 */
void found_note_ports(const struct call *c, const cJSON *live, cJSON *annotations);
/* The live object as it was found: `spec` merged where `merges`, else in the place of its own.
 * Takes over both. */
cJSON *found_restore(cJSON *live, cJSON *spec, bool merges);
/* What the note on an object says about its spec, the caller's; NULL where there is none. */
cJSON *found_spec(const cJSON *live);
/* The spec that kubectl last applied, the caller's; NULL if that was before the takeover. */
cJSON *found_applied_spec(const cJSON *live);

/* Has spec.service changed since the takeover? Flagger and Coalmine 0.10 did not note that. */
enum service_change { SERVICE_SAME, SERVICE_CHANGED, SERVICE_UNKNOWN };
enum service_change found_service_change(const struct call *c, const cJSON *live);

/* A setting of a route's rules, and whether the Canary names it. */
struct rule_setting {
    const char *name;
    bool is_named;
};
/*
 * Return the user's values of `settings`, which end with a NULL name, and record the others as the
 * Canary's. The values are those of the last rule in `list` of the live spec, in the normal form of
 * `rule`. A route that the Canary owns has none. The caller frees the result, which may be NULL.
 */
cJSON *found_settings(struct call *c, const cJSON *live, const char *list, const struct shape *rule,
                      const struct rule_setting *settings);

/* The finalize of a router with one object that may have been there before. */
int found_give_back(struct call *c, const struct resource *r, const char *name);

#endif
