/*
 * tools/loadtest/load_test.h — how much load the webhooks of a Canary make, by their commands, and
 * whether it reaches the new version. Every verb and the page ask here.
 */
#ifndef COALMINE_SCENARIO_LOAD_TEST_H
#define COALMINE_SCENARIO_LOAD_TEST_H

#include "tools/loadtest/called_hosts.h"

#define LOAD_ASSUMED_RPS 100 /* where an answer needs a load whose rate is not known */

enum load_kind {
    LOAD_NONE,      /* the webhook starts no load test */
    LOAD_UNKNOWN,   /* it does, but the command sets no rate */
    LOAD_CANARY,    /* all of it reaches the canary */
    LOAD_ROUTED,    /* it takes the users' route */
    LOAD_ELSEWHERE, /* it calls the primary, or another Service of the namespace */
    LOAD_ASTRAY,    /* it has a wrong call (called_hosts.h) */
};

struct load_test {
    enum load_kind kind;
    double rps;
    ms_t length_ms; /* after each check */
};

struct load_test load_test_of(struct callee to, const struct hook_spec *hook);
/* Does this command start a load generator? */
bool load_is_made_by(const char *cmd);
/*
 * Check whether the Canary's metrics need a load test. In blue/green, live traffic reaches the new
 * version only after the analysis.
 */
bool load_is_needed(const struct spec *spec);
/*
 * Check whether a pre-rollout webhook gives the first check of blue/green its requests. Its load
 * runs in the background, calls the canary and lasts an interval. A rollout webhook's load of a
 * known rate then takes over.
 */
bool load_feeds_first_check(struct callee to, const struct hook_spec *hook);
/* Check whether a load test is needed, and each one calls only a probe (is_probe_path). */
bool load_is_only_probes(const struct spec *spec, const char *const *probes);

/* All load tests of a Canary together. */
struct load {
    enum {
        LOAD_IS_KNOWN,    /* or none is needed */
        LOAD_HAS_NO_RATE, /* that of `hook` may reach the new version at any rate */
        LOAD_MISSES,      /* one is needed, and `hook` and all others are seen to go elsewhere */
        LOAD_IS_ABSENT,   /* one is needed, and no webhook is seen to make it */
    } reach;
    uint32_t hook;
    /*
     * A bit for each webhook whose call starts a load of a known rate, or feeds the first check. If
     * there is none, any other load is assumed to run as soon as the new version does.
     */
    uint64_t starters;
};
struct load load_of(struct callee to);
/* Return a remark on the load tests for the output of one release. It is "" or begins with "; ". */
const char *load_remark(const struct load *load);

#endif
