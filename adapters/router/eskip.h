/*
 * adapters/router/eskip.h — reads the predicates in Skipper's annotations, which are written in its
 * language eskip: `name: Method("POST") && Weight(5) -> filter() -> <backend>; …`.
 */
#ifndef COALMINE_ROUTER_ESKIP_H
#define COALMINE_ROUTER_ESKIP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A string argument without its quotes. `text` is NULL if there is none. */
struct eskip_string {
    const char *text;
    size_t len;
};

struct eskip_predicates {
    size_t len;                 /* of their text */
    int64_t rank;               /* their number, where Weight(N) counts as N, and a path as 0 */
    bool never;                 /* False() is among them */
    struct eskip_string path;   /* of Path() or PathSubtree() */
    struct eskip_string method; /* of Method() */
    struct eskip_string header, header_value; /* of the last Header() */
};

/* Read the list of predicates with which `text` begins. */
struct eskip_predicates eskip_read_predicates(const char *text);
/*
 * Return where the predicates of the next route in `*rest` begin, and move `*rest` behind that
 * route. Returns NULL if no route is left.
 */
const char *eskip_next_route(const char **rest);
/* Is it certain that no request meets both lists? Paths are not compared. */
bool eskip_exclude_each_other(const struct eskip_predicates *a, const struct eskip_predicates *b);

#endif
