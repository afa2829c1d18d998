/*
 * adapters/flight/releases.h — a flight record, release by release: the ticks of one Canary from a
 * new revision to what came of it.
 */
#ifndef COALMINE_FLIGHT_RELEASES_H
#define COALMINE_FLIGHT_RELEASES_H

#include "adapters/flight/release.h"
#include "adapters/flight/ticks.h"

/* The aside that names the versions of a release. Its answer is a part of the release record. */
#define CHANGE_ASK "{\"kind\":\"change\"}"

/* Borrowed for the call. */
struct recorded_release {
    const char *ns, *name;
    const struct release *ticks;
    const struct recording *record;
    enum ending ending;
    struct status end;     /* after its last tick */
    ms_t began_ms, at_ms;  /* its first and its last tick */
    int64_t first_tick, last_tick; /* and their numbers */
    ms_t waited_ms;        /* between them, by the waits that the engine has stored */
    const char *change;    /* "app:1 → app:2"; NULL = not recorded */
    struct pod_total pods; /* by pods, what its last share was taken of; 0 = not recorded */
    bool is_whole;         /* its beginning is in the record */
    bool is_release;       /* else an installation, a removal, or something said at rest */
};
/* How the process read the Canary that `decoded`, the spec of a tick, was made of. */
const struct recorded_spec *release_spec(const struct recorded_release *release,
                                         const struct spec *decoded);
/* Return false to end. */
typedef bool releases_on_release(void *ctx, const struct recorded_release *release);

/*
 * Tell of the releases in the chosen ticks, Canary after Canary, each in the order of time. Returns
 * as replay_verify.
 */
int releases_read(struct sqlite3 *db, const struct replay_choice *choice,
                  releases_on_release *on_release, void *ctx, char *reterr, size_t reterr_size);
/*
 * A place near the end of a long record, for replay_choice.first_tick: where this Canary was at
 * rest for the `times`-th time from the end; 0 = it was so less often. The first release that is
 * read from there may lack its beginning, those after it are whole.
 */
int64_t releases_near_end(struct sqlite3 *db, const char *ns, const char *name, int64_t times);
/* Let the choice of one Canary begin shortly before its last release, or the last up to `at_ms`. */
void releases_skip_old(struct sqlite3 *db, struct replay_choice *choice, int64_t at_ms);

#endif
