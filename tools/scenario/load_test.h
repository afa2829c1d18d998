/* tools/scenario/load_test.h — how much load the webhooks of a Canary make, by their commands. */
#ifndef COALMINE_SCENARIO_LOAD_TEST_H
#define COALMINE_SCENARIO_LOAD_TEST_H

#include "engine/spec.h"

enum load_kind {
    LOAD_NONE,      /* the webhook starts no load test */
    LOAD_UNKNOWN,   /* it does, but the command sets no rate */
    LOAD_CANARY,    /* all of it reaches the canary */
    LOAD_ROUTED,    /* it takes the users' route */
    LOAD_ELSEWHERE, /* it calls the primary, or another Service of the namespace */
};

struct load_test {
    enum load_kind kind;
    double rps;
    ms_t length_ms; /* after each check */
};

struct load_test load_test_of(const struct spec *spec, const struct hook_spec *hook);

#endif
