/*
 * engine/require.h — preconditions that only the sanitized and fuzzing builds check.
 *
 * An abort of the operator stops every Canary, so a release build does not evaluate them. Require
 * only what our own code guarantees. Stored state and answers come from outside, and may hold
 * anything.
 */
#ifndef COALMINE_ENGINE_REQUIRE_H
#define COALMINE_ENGINE_REQUIRE_H

#include <assert.h>

/* OSS-Fuzz brings its own flags, which define the second name. */
#if defined(COALMINE_PRECONDITIONS) || defined(FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION)
#define REQUIRE(condition) assert(condition)
#else
#define REQUIRE(condition) ((void)sizeof(condition))
#endif

#endif
