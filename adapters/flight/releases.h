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

/* One release that was read from a flight record. It is valid only during the callback. */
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
/*
 * Find the recorded Canary and options from which a tick's spec `decoded` was made, or return NULL.
 */
const struct recorded_spec *release_spec(const struct recorded_release *release,
                                         const struct spec *decoded);
/* The callback that gets each release. Return false to stop reading. */
typedef bool releases_on_release(void *ctx, const struct recorded_release *release);

/*
 * Call `on_release` for each release in the chosen ticks, Canary by Canary and in order of time.
 * Other ticks with Events, such as an installation's, are passed too, with `is_release` false.
 * Returns 0, or -Exxx with the reason in `reterr`.
 */
int releases_read(struct sqlite3 *db, const struct replay_choice *choice,
                  releases_on_release *on_release, void *ctx, char *reterr, size_t reterr_size);
/*
 * Find a tick near the end of a long record, for replay_choice.first_tick. It is the `times`-th
 * tick from the end in which this Canary was at rest, or 0 if there are fewer. The first release
 * that is read from there may lack its beginning; later ones are whole.
 */
int64_t releases_near_end(struct sqlite3 *db, const char *ns, const char *name, int64_t times);
/*
 * Set `choice->first_tick` to shortly before the chosen Canary's last release, or before its last
 * release up to `at_ms` if that is not 0.
 */
void releases_skip_old(struct sqlite3 *db, struct replay_choice *choice, int64_t at_ms);

#endif
