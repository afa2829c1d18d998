/*
 * engine/versions.h — the history of production, which tells a revert from an ordinary deploy.
 *
 * rollout.release.versions is a stack with the primary's version on top. engine/tick/revert.c
 * writes it, and these functions read it. The member replaced_ms says what each version is:
 *
 *     0              the last version that succeeded. An urgent deploy has replaced the promotion
 *                    of each version above it.
 *     TAKEN_BACK_MS  a version that somebody has reverted. It is analysed if it comes again.
 *     a time         any other version. The time limit of a quick revert runs from then.
 *
 * A place is an index into the stack, or VERSIONS_MAX if there is no such version.
 */
#ifndef COALMINE_ENGINE_VERSIONS_H
#define COALMINE_ENGINE_VERSIONS_H

#include "engine/engine.h"

/*
 * The `target` of a version of which Coalmine 0.10 has stored only version_hash(). Its `configs`
 * are that hash. A return to such a version is a revert, but never a quick one.
 */
#define VERSION_HASH_ONLY (UINT64_C(1) << 32)
/* answer.stands_for names place 0 by this number, because 0 means no place there. */
#define STANDS_FOR_TOP VERSIONS_MAX

/* Must the driver give answer.images? The engine keeps the history if it gets them. */
static inline bool spec_keeps_versions(const struct spec *s)
{
    return deviates(s, RELEASE_RECORD) || s->quick_revert_ms > 0;
}

/* The hash that the keys `production` and `previous` of the release's record hold. Never 0. */
uint32_t version_hash(revision_t target, revision_t configs);
uint32_t version_place(const struct rollout *r, revision_t target, revision_t configs);
/* The place of the last version that succeeded, unless it was reverted. */
uint32_t version_last_good(const struct rollout *r);
/* May a return to the version at this place skip the analysis? */
bool version_is_recent(const struct rollout *r, const struct spec *s, uint32_t place);
/* The place that the release in `status` reverts production to. */
uint32_t version_reverted_to(const struct rollout *r, const struct spec *s,
                             const struct status *status);
/* Does the primary run a version whose promotion an urgent deploy has replaced? */
bool promotion_was_replaced(const struct rollout *r);
/* Has somebody reverted the last version that succeeded? Then it is no longer trusted. */
bool promoted_is_taken_back(const struct rollout *r);
/*
 * Like promoted_is_taken_back(), but also true if the current release is such a revert and no tick
 * has seen it on the primary yet.
 */
bool release_reverts_promoted(const struct rollout *r, const struct spec *s);

#endif
